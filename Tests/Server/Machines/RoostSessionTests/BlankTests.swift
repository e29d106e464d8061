import RoostCore
import RoostFrames
import RoostServerCore
import RoostSession
import Testing

/// Messages of a group that were for other members than bob.
@Suite struct BlankTests {
    private let group = Address(group: 7)
    private let key = StreamKey(device: 7, stream: 1)
    private var session = Conversation.live(window: 8)

    private mutating func push(
        _ number: StreamNumber, _ body: [UInt8] = DividedBody.blank, lostFrom: StreamNumber = 0
    ) -> [ServerFrame.Message] {
        let message = ServerFrame.Message(
            from: group, key: key, number: number, content: MessageContent(MessageHeader(kind: .control), body: body),
            lostFrom: lostFrom, sentAt: wallTime)
        let actions = session.step { machine, now, actions in
            machine.pushed(message, watermark: 0, now: now, into: &actions)
        }
        return actions.compactMap { if case .frame(.message(let shown)) = $0 { shown } else { nil } }
    }

    @Test mutating func `blanks before a message are skipped without a loss, and its ack covers them`() {
        let shown = push(1) + push(2) + push(3, [3])
        #expect(shown.map(\.number) == [3])
        #expect(shown.first?.lostFrom == 0)
        _ = session.acks(3, key)
        #expect(session.machine.outstanding.messages == 0)
        #expect(!session.machine.hasGap)
    }

    @Test mutating func `the last blank arrives if nothing follows it`() {
        _ = push(1) + push(2)
        let early = session.timesOut()
        #expect(early.isEmpty && session.machine.hasGap)
        session.now = session.now + SessionMachine.blankTimeout
        let late = session.timesOut()
        #expect(released(late) == [2])
    }

    @Test mutating func `skipped blanks never fill the window`() {
        var shown: [StreamNumber] = []
        for number in StreamNumber(1)...8 { shown += push(number).map(\.number) }
        #expect(shown == [4, 8])
    }

    @Test mutating func `a blank that tells of a loss is not skipped`() {
        let shown = push(1) + push(3, lostFrom: 2)
        #expect(shown.map(\.lostFrom) == [2])
    }

    @Test mutating func `the last blank of a backlog arrives at once`() {
        session = Conversation.subscribing()
        _ = session.backlog([.init(key: key, sender: group, watermark: 0, top: 2)])
        let shown = push(1) + push(2)
        #expect(shown.map(\.number) == [2])
    }

    @Test mutating func `a malformed divided body is refused`() {
        let content = MessageContent(MessageHeader(kind: .control), body: DividedBody.marker + [1])
        let answer = session.hears(.send(.init(to: group.text, stream: 1, number: 1, content: content)))
        #expect(refusals(answer) == [Refusal(code: .badFrame, number: 1)])
    }
}
