import RoostCore
import RoostFrames
import RoostServerCore
import RoostSession

/// A session under test and its clock. Each call is one event and returns the resulting actions.
struct Conversation {
    var machine: SessionMachine
    var now = Instant.zero + .seconds(100)

    init(bearerToken: String? = nil, changeWindows: ChangeWindows = .standard) {
        machine = SessionMachine(
            nodeName: "n1", bearerToken: bearerToken, ownStream: ownStream, changeWindows: changeWindows, now: now)
    }

    /// A session welcomed as bob, with an empty backlog.
    static func live(window: Int = 0, changeWindows: ChangeWindows = .standard) -> Conversation {
        var session = Conversation.subscribing(window: window, changeWindows: changeWindows)
        _ = session.backlog([])
        return session
    }

    /// A session welcomed as bob; the owners have not answered yet.
    static func subscribing(window: Int = 0, changeWindows: ChangeWindows = .standard) -> Conversation {
        var session = Conversation(bearerToken: "t", changeWindows: changeWindows)
        _ = session.hears(.hello(.init(window: window)))
        _ = session.authenticated()
        return session
    }

    /// A live session whose stream to carol is open at number `top`.
    static func sending(top: StreamNumber = 0) -> Conversation {
        var session = Conversation.live()
        _ = session.sends(top.next)
        _ = session.opened(top: top)
        _ = session.batchSent()
        return session
    }

    mutating func hears(_ frame: ClientFrame) -> [SessionAction] {
        hears([frame])
    }

    /// Handles several frames from one read.
    mutating func hears(_ frames: [ClientFrame]) -> [SessionAction] {
        step { machine, now, actions in
            for frame in frames { machine.received(frame, now: now, wallTime: wallTime, into: &actions) }
            machine.readEnded(into: &actions)
        }
    }

    mutating func sends(_ number: StreamNumber, _ body: String = "x", isRetry: Bool = false) -> [SessionAction] {
        hears(.send(send(number, body, isRetry: isRetry)))
    }

    mutating func authenticated() -> [SessionAction] {
        step { machine, _, actions in machine.authenticated(user: bob, device: 0xB0B, into: &actions) }
    }

    mutating func backlog(_ streams: [BacklogStream]) -> [SessionAction] {
        step { machine, now, actions in machine.backlogKnown(streams, now: now, into: &actions) }
    }

    mutating func opened(_ key: OutboundKey = toCarol, top: StreamNumber, keys: UInt32 = 0) -> [SessionAction] {
        step { machine, _, actions in machine.streamOpened(key, top: top, keys: keys, into: &actions) }
    }

    mutating func batchSent(_ key: OutboundKey = toCarol) -> [SessionAction] {
        step { machine, _, actions in machine.batchSent(key, into: &actions) }
    }

    mutating func fails(
        _ code: ErrorCode, _ text: String = "no", key: OutboundKey = toCarol, at number: StreamNumber? = nil
    ) -> [SessionAction] {
        step { machine, _, actions in machine.streamFailed(key, .init(code, text), at: number, into: &actions) }
    }

    mutating func pushed(
        _ number: StreamNumber, key: StreamKey = fromAlice, lostFrom: StreamNumber = 0, watermark: StreamNumber = 0
    ) -> [SessionAction] {
        step { machine, now, actions in
            machine.pushed(message(number, key, lostFrom: lostFrom), watermark: watermark, now: now, into: &actions)
        }
    }

    mutating func announced(_ number: StreamNumber, watermark: StreamNumber = 0) -> [SessionAction] {
        machine.announced(fromAlice, from: alice, number: number, watermark: watermark)
        return []
    }

    mutating func fetched(_ numbers: [StreamNumber], key: StreamKey = fromAlice, watermark: StreamNumber = 0)
        -> [SessionAction]
    {
        step { machine, now, actions in
            machine.fetched(key, numbers.map { message($0, key) }, watermark: watermark, now: now, into: &actions)
        }
    }

    mutating func acks(_ upTo: StreamNumber, _ key: StreamKey = fromAlice) -> [SessionAction] {
        hears(.ack(key, upTo: upTo))
    }

    mutating func waits(_ span: TimeSpan) -> [SessionAction] {
        now = now + span
        return step { machine, now, actions in machine.tick(now: now, into: &actions) }
    }

    /// Waits as long as the pushing replica may take, then looks for gaps.
    mutating func timesOut() -> [SessionAction] {
        now = now + SessionMachine.gapTimeout
        return step { machine, now, actions in machine.repairGaps(now: now, into: &actions) }
    }

    mutating func step(
        _ event: (inout SessionMachine, Instant, inout [SessionAction]) -> Void
    ) -> [SessionAction] {
        var actions: [SessionAction] = []
        event(&machine, now, &actions)
        return actions
    }
}
