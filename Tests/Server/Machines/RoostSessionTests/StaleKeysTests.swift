import RoostCore
import RoostFrames
import RoostSession
import Testing

/// bob encrypts messages to carol for the device chains that he knows.
@Suite struct StaleKeysTests {
    private func send(_ number: StreamNumber, own: UInt32 = 2, other: UInt32 = 4) -> ClientFrame {
        .send(
            .init(
                to: "carol", stream: toCarol.stream, number: number, content: MessageContent(body: Array("x".utf8)),
                seen: SeenKeys(own: own, other: other)))
    }

    @Test func `the owners' answer refuses the first message of a stream, and those behind it`() {
        var session = Conversation.live()
        #expect(session.hears(send(1)) == [.open(toCarol)])
        #expect(session.hears(send(2)).isEmpty)
        #expect(
            refusals(session.opened(top: 0, keys: 5)) == [
                Refusal(code: .staleKeys, number: 1), .givenUp(2, because: 1),
            ])
        #expect(session.hears(send(1, other: 5)) == [.open(toCarol)])
        #expect(session.opened(top: 0, keys: 5) == [.replicate(toCarol, [outbound(1)])])
    }

    @Test func `a client that finds no longer chain is told of it once`() {
        var session = Conversation.live()
        _ = session.hears(send(1))
        #expect(refusals(session.opened(top: 0, keys: 5)) == [Refusal(code: .staleKeys, number: 1)])
        #expect(session.hears(send(1)) == [.open(toCarol)])
        #expect(session.opened(top: 0, keys: 5) == [.replicate(toCarol, [outbound(1)])])
        _ = session.batchSent()
        #expect(session.hears(send(2)) == [.replicate(toCarol, [outbound(2)])])
    }

    @Test func `a chain that the client knows better than the owners is fine`() {
        var session = Conversation.live()
        _ = session.hears(send(1))
        #expect(session.opened(top: 0, keys: 3) == [.replicate(toCarol, [outbound(1)])])
    }

    @Test func `a new entry in the own chain refuses one message, whose number stays free`() {
        var session = Conversation.sending()
        session.machine.ownKeysChanged(to: 3)
        #expect(refusals(session.hears(send(2))) == [Refusal(code: .staleKeys, number: 2)])
        #expect(refusals(session.hears(send(3))) == [.givenUp(3, because: 2)])
        #expect(session.hears(send(2, own: 3)) == [.replicate(toCarol, [outbound(2)])])
    }

    @Test func `messages that do not name their chains are not compared`() {
        var session = Conversation.live()
        session.machine.ownKeysChanged(to: 3)
        #expect(session.sends(1) == [.open(toCarol)])
        #expect(session.opened(top: 0, keys: 5) == [.replicate(toCarol, [outbound(1)])])
    }
}
