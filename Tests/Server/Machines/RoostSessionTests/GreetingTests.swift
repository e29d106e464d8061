import RoostCore
import RoostFrames
import RoostSession
import Testing

/// The session from its first frame to its end.
@Suite struct GreetingTests {
    @Test func `hello, welcome, an empty backlog, drained`() {
        var session = Conversation()
        #expect(session.hears(.hello(.init(token: "t"))) == [.authenticate(token: "t")])
        #expect(!session.machine.isAuthenticated)
        #expect(
            session.authenticated() == [
                .frame(.welcome(.init(user: bob, device: 0xB0B, node: "n1", window: Limits.windowDefault))),
                .subscribe(window: Limits.windowDefault),
            ])
        #expect(session.machine.isAuthenticated)
        #expect(session.backlog([]) == [.frame(.drained)])
        #expect(session.backlog([]).isEmpty, "drained is sent only once")
    }

    @Test func `the token of the header works, but the one in hello has priority`() {
        var header = Conversation(bearerToken: "of the header")
        #expect(header.hears(.hello(.init())) == [.authenticate(token: "of the header")])
        var both = Conversation(bearerToken: "of the header")
        #expect(both.hears(.hello(.init(token: "of hello"))) == [.authenticate(token: "of hello")])
    }

    @Test(arguments: [(0, Limits.windowDefault), (-1, Limits.windowDefault), (7, 7), (100_000, Limits.windowMax)])
    func `the client gets the window it asks for, up to the limit`(asked: Int, granted: Int) {
        var session = Conversation(bearerToken: "t")
        _ = session.hears(.hello(.init(window: asked)))
        #expect(session.authenticated().last == .subscribe(window: granted))
        #expect(session.machine.window == granted)
    }

    @Test(arguments: [ClientFrame.ping(nonce: 1), .send(send(1)), .ack(fromAlice, upTo: 1)])
    func `a first frame other than hello ends the session`(first: ClientFrame) {
        var session = Conversation(bearerToken: "t")
        let answer = session.hears(first)
        #expect(refusals(answer) == [Refusal(code: .unauthenticated)])
        #expect(answer.last == .close(.unauthenticated))
        #expect(session.machine.isOver)
        #expect(session.hears(.hello(.init())).isEmpty, "nothing is sent after the end")
    }

    @Test func `a missing token ends the session`() {
        var session = Conversation()
        let answer = session.hears(.hello(.init()))
        #expect(refusals(answer) == [Refusal(code: .unauthenticated)])
        #expect(answer.last == .close(.unauthenticated))
    }

    @Test func `a wrong token ends the session with an error`() {
        var session = Conversation()
        _ = session.hears(.hello(.init(token: "wrong")))
        let answer = session.step { machine, _, actions in
            machine.refused(.init(.unauthenticated, "no such token"), into: &actions)
        }
        #expect(
            answer == [.frame(.error(.init(.unauthenticated, "no such token"))), .close(.unauthenticated)])
        #expect(session.authenticated().isEmpty, "a late answer changes nothing")
    }

    @Test func `hello must arrive before the deadline, and so must the owners' answer`() {
        var silent = Conversation()
        #expect(silent.waits(TimeSpan(nanoseconds: Limits.authenticationDeadline.nanoseconds - 1)).isEmpty)
        #expect(silent.waits(TimeSpan(nanoseconds: 1)) == [.close(.authenticationTimeout)])

        var unanswered = Conversation()
        #expect(unanswered.waits(.seconds(6)).isEmpty)
        _ = unanswered.hears(.hello(.init(token: "t")))
        #expect(unanswered.waits(.seconds(3)).isEmpty)
        #expect(unanswered.waits(.seconds(1)) == [.close(.authenticationTimeout)], "hello does not extend the deadline")
    }

    @Test func `frames before welcome are refused`() {
        var session = Conversation()
        _ = session.hears(.hello(.init(token: "t")))
        #expect(refusals(session.hears(.ping(nonce: 1))) == [Refusal(code: .badFrame)])
        #expect(session.authenticated().count == 2)
    }

    @Test func `a second hello and invalid bytes are refused, but the session continues`() {
        var session = Conversation.live()
        #expect(refusals(session.hears(.hello(.init(token: "t")))) == [Refusal(code: .badFrame)])
        let malformed = session.step { machine, now, actions in
            machine.receivedMalformed(.init(.badFrame, "what?"), now: now, into: &actions)
        }
        #expect(malformed == [.frame(.error(.init(.badFrame, "what?")))])
        #expect(session.hears(.ping(nonce: 42)) == [.frame(.pong(nonce: 42))])
    }

    @Test func `a silent client is disconnected, but control frames count as activity`() {
        var session = Conversation.live()
        #expect(session.waits(.seconds(74)).isEmpty)
        session.machine.receivedBytes(now: session.now)
        #expect(session.waits(.seconds(74)).isEmpty)
        #expect(session.hears(.ping(nonce: 1)) == [.frame(.pong(nonce: 1))])
        #expect(session.waits(.seconds(74)).isEmpty)
        #expect(session.waits(.seconds(1)) == [.close(.silent)])
        #expect(session.waits(.seconds(75)).isEmpty, "once")
    }

    @Test func `a stopping node says bye with a delay`() {
        var session = Conversation.live()
        let answer = session.step { machine, _, actions in
            machine.drain(reason: "stopping", reconnectAfterMilliseconds: 250, into: &actions)
        }
        #expect(
            answer == [
                .frame(.bye(reason: "stopping", reconnectAfterMilliseconds: 250)), .close(.goingAway),
            ])
        #expect(session.machine.isOver)
    }

    @Test func `a replaced session gets an error`() {
        var session = Conversation.live()
        let answer = session.step { machine, _, actions in
            machine.expel(.init(.sessionReplaced, "elsewhere"), into: &actions)
        }
        #expect(answer == [.frame(.error(.init(.sessionReplaced, "elsewhere"))), .close(.sessionReplaced)])
        #expect(session.pushed(1).isEmpty)
    }
}
