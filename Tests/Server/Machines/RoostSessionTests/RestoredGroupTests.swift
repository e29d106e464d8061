import RoostCore
import RoostFrames
import RoostServerCore
import RoostSession
import Testing

/// bob's group was restored in another region, so he has its messages on several streams.
@Suite struct RestoredGroupTests {
    private let group = Address(group: GroupID(7))
    private let old = StreamKey(device: 7, stream: 1)
    private let new = StreamKey(device: 7, stream: 9)
    private var session = Conversation(bearerToken: "t")

    init() {
        _ = session.hears(.hello(.init(window: 0)))
        let lost = LostTime(backupAt: 1, restoredAt: 2, generation: 1)
        _ = session.step { $0.authenticated(user: bob, device: 0xB0B, lostTimes: [lost], into: &$2) }
    }

    @Test(arguments: [false, true]) mutating func `the old stream comes first`(isLate: Bool) {
        begin(isLate ? [:] : [old: 1])
        session.machine.announced(old, from: group, number: 1, watermark: 0)
        #expect([new, old, new].map { push(1, $0) } == [[], [1], [1]])
    }

    @Test mutating func `the old stream comes first if an owner reports it after the new one`() {
        begin([new: 2])
        session.machine.backlogGrew([.init(key: old, sender: group, watermark: 0, top: 1)])
        #expect([new, old, new].map { push(1, $0) } == [[], [1], [1]])
    }

    @Test mutating func `a stream that waits holds the next one`() {
        begin([old: 1])
        let third = StreamKey(device: 7, stream: 12)
        #expect([third, new, old, third, new, third].map { push(1, $0) } == [[], [], [1], [], [1], [1]])
    }

    @Test mutating func `the new stream waits until a gap in the old one is closed, and drained does not`() {
        begin([old: 3, new: 1])
        #expect(findGap(before: [text(3, old)]) == [.frame(.drained)])
        #expect(session.timesOut() == [.fetch(new, from: 1, count: Limits.windowDefault)])
        #expect(fetch([text(1, new)], of: new) == [])

        #expect(session.timesOut() == [.fetch(old, from: 1, count: Limits.windowDefault)])
        let closed = text(3, old, lostFrom: 1)
        let next = SessionAction.fetch(new, from: 1, count: Limits.windowDefault - 3)
        #expect(fetch([closed], of: old) == [.frame(.message(closed)), next])
        #expect(released(fetch([text(1, new)], of: new)) == [1])
    }

    @Test(arguments: [false, true])
    mutating func `each later message of the new stream makes the old one's gap new again`(isPushed: Bool) {
        begin([old: 3, new: 1])
        _ = findGap(before: [text(3, old)])
        _ = session.timesOut()
        _ = fetch([text(1, new)], of: new)
        _ = findGap(before: [text(3, old)])
        if isPushed { _ = push(2, new) } else { session.machine.announced(new, from: group, number: 2, watermark: 0) }
        #expect(session.timesOut() == [.fetch(old, from: 1, count: Limits.windowDefault)])
    }

    @Test mutating func `the new stream does not wait for an end of the old one that no owner has`() {
        begin([old: 3])
        #expect(findGap(before: []) == [.frame(.drained)])
        #expect(push(1, new) == [1])
    }

    @Test mutating func `the new stream does not wait for what the device has stored before`() {
        begin([old: 3])
        session.machine.announced(old, from: group, number: 3, watermark: 3)
        #expect(push(1, new) == [1])
    }

    private func text(_ number: StreamNumber, _ key: StreamKey, lostFrom: StreamNumber = 0) -> ServerFrame.Message {
        .init(from: group, key: key, number: number, body: [1], lostFrom: lostFrom, sentAt: 1)
    }

    private mutating func begin(_ tops: KeyValuePairs<StreamKey, StreamNumber>) {
        _ = session.backlog(tops.map { .init(key: $0.key, sender: group, watermark: 0, top: $0.value) })
    }

    private mutating func push(_ number: StreamNumber, _ key: StreamKey) -> [StreamNumber] {
        let message = text(number, key)
        let actions = session.step { $0.pushed(message, watermark: 0, now: $1, into: &$2) }
        return released(actions.filter { $0 != .frame(.drained) })
    }

    private mutating func fetch(_ messages: [ServerFrame.Message], of key: StreamKey) -> [SessionAction] {
        session.step { $0.fetched(key, messages, watermark: 0, now: $1, into: &$2) }
    }

    /// All owners answer a fetch of the old stream without its first message.
    private mutating func findGap(before messages: [ServerFrame.Message]) -> [SessionAction] {
        #expect(session.timesOut() == [.fetch(old, from: 1, count: Limits.windowDefault)])
        return fetch(messages, of: old)
            + session.step { [old] in $0.gapIsUnfillable(old, isFollowed: !messages.isEmpty, into: &$2) }
    }
}
