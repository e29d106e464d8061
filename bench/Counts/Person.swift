import RoostCore
import RoostDevice
import RoostFrames

/// Somebody who reads most messages. Like the load generator, it has the library's session without its encryption: it
/// fetches no keys, and asks for no stream's position.
final class Person {
    let account: SeededAccount
    /// Those whose presence it watches.
    var watched: [Address] = []
    private(set) var socket: PacedNodes.Socket?
    /// The messages of people that it has shown.
    private(set) var received: Int = 0
    private let nodes: PacedNodes
    private let home: Int
    private var session: ClientSession
    private var random: SeededRandom
    private var output: [ClientFrame] = []
    private var unread: [(key: StreamKey, from: Address, upTo: StreamNumber)] = []
    private var readAt: Instant = .distantFuture

    init(_ account: SeededAccount, at home: Int, of nodes: PacedNodes, seed: UInt64) {
        (self.account, self.home, self.nodes) = (account, home, nodes)
        (session, random) = (ClientSession(state: .init(), seed: seed), SeededRandom(seed: seed))
    }

    var isOnline: Bool { session.isOnline }

    func connect() -> PacedNodes.Socket {
        let opened: PacedNodes.Socket = nodes.open(at: home, token: account.token)
        socket = opened
        step { $0.connected(now: $1, into: &$2) }
        return opened
    }

    func leave() {
        if let socket = socket.take() { nodes.close(socket) }
        step { $0.disconnected(.broken(reason: "away"), now: $1, into: &$2) }
    }

    func type(to chat: Address) { step { $0.type(to: chat, now: $1, into: &$2) } }

    func write(to chat: Address) { step { _ = $0.compose(to: chat, body: Operation.body, now: $1, into: &$2) } }

    func receive(_ frames: [ServerFrame]) {
        step { session, now, actions in
            for frame in frames { session.received(frame, now: now, into: &actions) }
            session.readCycleEnded(into: &actions)
        }
    }

    /// Runs the timers that are due.
    func wake() {
        if nodes.now >= session.nextDeadline { step { $0.wake(now: $1, into: &$2) } }
        guard nodes.now >= readAt else { return }
        readAt = .distantFuture
        let marks = exchange(&unread, with: [])
        step { session, _, actions in
            for (key, from, upTo) in marks { session.markRead(from: from, key, upTo: upTo, into: &actions) }
        }
    }

    private func step(_ event: (inout ClientSession, Instant, inout [ClientSession.Action]) -> Void) {
        var actions: [ClientSession.Action] = []
        event(&session, nodes.now, &actions)
        for action in actions { perform(action) }
        let frames: [ClientFrame] = exchange(&output, with: [])
        if let socket, !frames.isEmpty { nodes.receive(frames, on: socket) }
    }

    private func perform(_ action: ClientSession.Action) {
        switch action {
        case .write(let frame): output.append(frame)
        case .show(let message) where message.content.header.kind == .plain:
            received += 1
            guard message.content.header.origin?.author != account.address, random.below(10) < 7 else { return }
            unread.removeAll { $0.key == message.key && $0.from == message.from }
            unread.append((message.key, message.from, message.number))
            if readAt == .distantFuture { readAt = nodes.now + .milliseconds(UInt64(200 + random.below(1800))) }
        case .drained:
            let watched: [Address] = watched
            step { session, _, actions in session.watch(watched, into: &actions) }
        case .refused, .note, .abort, .stop: preconditionFailure("\(account.address) has met \(action)")
        default: break
        }
    }
}
