import RoostCore
import RoostFrames
import RoostSession
import Testing

/// bob sends messages to carol.
@Suite struct SendingTests {
    @Test func `the first message opens the stream, the next ones join it, and one sent covers all`() {
        var session = Conversation.live()
        #expect(
            session.hears(.send(.init(id: 5, to: "carol", stream: 9, number: 1, body: Array("a".utf8)))) == [
                .frame(.accepted(id: 5, to: carol, stream: 9, number: 1)), .open(toCarol),
            ])
        #expect(session.sends(2, "b").isEmpty)
        #expect(session.opened(top: 0) == [.replicate(toCarol, [outbound(1, "a"), outbound(2, "b")])])
        #expect(session.batchSent() == [sentToCarol(2)])
        #expect(session.sends(3) == [.replicate(toCarol, [outbound(3)])], "an open stream needs no question")
    }

    @Test func `one batch is in progress, and the next takes all messages that arrived meanwhile`() {
        var session = Conversation.sending()
        #expect(session.sends(2) == [.replicate(toCarol, [outbound(2)])])
        #expect(session.sends(3).isEmpty)
        #expect(session.sends(4).isEmpty)
        #expect(
            session.batchSent() == [
                sentToCarol(2), .replicate(toCarol, [outbound(3), outbound(4)]),
            ])
    }

    @Test func `all messages of one read go into one batch`() {
        var session = Conversation.sending()
        #expect(
            session.hears([.send(send(2)), .send(send(3)), .send(send(4))]) == [
                .replicate(toCarol, [outbound(2), outbound(3), outbound(4)])
            ])
    }

    @Test func `a query is asked after the messages that were sent before it`() {
        var session = Conversation.sending()
        #expect(
            session.hears([.send(send(2)), .query(id: 4, to: "carol", stream: 9)]) == [
                .replicate(toCarol, [outbound(2)]), .query(id: 4, toCarol),
            ])
    }

    @Test func `streams do not wait for each other`() {
        var session = Conversation.sending()
        _ = session.sends(2)
        let other = OutboundKey(to: alice, stream: 9)
        #expect(
            session.hears(.send(.init(to: "alice", stream: 9, number: 1, body: []))) == [.open(other)])
        #expect(
            session.opened(other, top: 0) == [
                .replicate(other, [outbound(1, "")])
            ])
    }

    @Test func `a number that skips others on an open stream is refused with the expected one`() {
        var session = Conversation.sending()
        #expect(
            refusals(session.sends(3)) == [Refusal(code: .sequenceGap, number: 3, expected: 2)])
        #expect(session.sends(2) == [.replicate(toCarol, [outbound(2)])], "the stream continues")
    }

    @Test func `a new stream that does not continue at the owners' number is refused, message by message`() {
        var session = Conversation.live()
        _ = session.sends(5)
        _ = session.sends(6)
        #expect(
            refusals(session.opened(top: 3)) == [
                Refusal(code: .sequenceGap, number: 5, expected: 4), .givenUp(6, because: 5),
            ])
        #expect(session.sends(4) == [.open(toCarol)], "the stream can restart at the expected number")
    }

    @Test func `a session continues the numbers of an earlier one`() {
        var session = Conversation.live()
        _ = session.sends(8)
        #expect(session.opened(top: 7) == [.replicate(toCarol, [outbound(8)])])
    }

    @Test func `without a majority every message gets an error, and a retry restarts the stream`() {
        var session = Conversation.sending()
        _ = session.sends(2, "b")
        _ = session.sends(3, "c")
        #expect(
            refusals(session.fails(.unavailable)) == [
                Refusal(code: .unavailable, number: 2), .givenUp(3, because: 2),
            ])
        #expect(session.batchSent().isEmpty, "a late answer for the failed batch does not cause `sent`")
        #expect(session.sends(2, "b", isRetry: true) == [.open(toCarol)])
        _ = session.sends(3, "c", isRetry: true)
        #expect(
            session.opened(top: 1) == [
                .replicate(toCarol, [outbound(2, "b", isRetry: true), outbound(3, "c", isRetry: true)])
            ])
        #expect(session.batchSent() == [sentToCarol(3)])
    }

    @Test func `messages behind a failure are refused until the stream restarts from the lowest`() {
        var session = Conversation.sending()
        _ = session.sends(2, "b")
        _ = session.fails(.overloaded, at: 2)
        // A minority may hold 2 by now and report it, which would make 3 look sent.
        #expect(refusals(session.sends(3)) == [.givenUp(3, because: 2)])
        #expect(session.sends(2, "b", isRetry: true) == [.open(toCarol)])
        #expect(session.sends(3).isEmpty)
        #expect(
            session.opened(top: 2) == [.replicate(toCarol, [outbound(2, "b", isRetry: true), outbound(3)])])
    }

    @Test func `a stream that could not be opened waits for its lowest number too`() {
        var session = Conversation.live()
        _ = session.sends(5)
        _ = session.sends(6)
        _ = session.fails(.unavailable)
        #expect(refusals(session.sends(7)) == [.givenUp(7, because: 5)])
        #expect(session.sends(4) == [.open(toCarol)], "a lower number restarts it too")
    }

    @Test func `a failed retry of a sent message does not block the next ones`() {
        var session = Conversation.sending()
        _ = session.sends(2)
        _ = session.batchSent()
        _ = session.sends(2, isRetry: true)
        _ = session.fails(.unavailable)
        #expect(session.sends(3) == [.open(toCarol)], "2 is sent and is never repeated")
        _ = session.fails(.unavailable)
        #expect(refusals(session.sends(4)) == [.givenUp(4, because: 3)])
        #expect(session.sends(3, isRetry: true) == [.open(toCarol)])
    }

    @Test func `failed streams make room for others if there is no idle one`() {
        var session = Conversation.live()
        for stream in 1...UInt64(Limits.openStreamsMax + 1) {
            let key = OutboundKey(to: carol, stream: StreamID(stream))
            #expect(
                session.hears(.send(.init(to: "carol", stream: StreamID(stream), number: 1, body: []))) == [.open(key)])
            _ = session.fails(.unavailable, key: key)
        }
        let first = OutboundKey(to: carol, stream: 1)
        #expect(
            session.hears(.send(.init(to: "carol", stream: 1, number: 2, body: []))) == [.open(first)], "forgotten")
    }

    @Test func `one message of a refused batch gets the reason, the others its number`() {
        var session = Conversation.live()
        for number in 1...3 as ClosedRange<StreamNumber> { _ = session.sends(number) }
        _ = session.opened(top: 0)
        _ = session.sends(4)
        #expect(
            refusals(session.fails(.sequenceReused, at: 2)) == [
                Refusal(code: .sequenceReused, number: 2), .givenUp(1, because: 2), .givenUp(3, because: 2),
                .givenUp(4, because: 2),
            ])
    }

    @Test func `messages behind a refused one are refused too until it is sent again`() {
        var session = Conversation.sending()
        let long = String(repeating: "x", count: Limits.bodyBytesMax + 1)
        #expect(refusals(session.sends(2, long)) == [Refusal(code: .bodyTooLarge, number: 2)])
        #expect(refusals(session.sends(3)) == [.givenUp(3, because: 2)])
        #expect(refusals(session.sends(4, long)) == [.givenUp(4, because: 2)], "one cause, one reason")
        #expect(session.sends(2) == [.replicate(toCarol, [outbound(2)])])
        _ = session.batchSent()
        #expect(session.sends(3) == [.replicate(toCarol, [outbound(3)])])
    }

    @Test func `a refused retry blocks nothing once the first try is sent`() {
        var session = Conversation.sending()
        _ = session.sends(2)
        let long = String(repeating: "x", count: Limits.bodyBytesMax + 1)
        #expect(refusals(session.sends(2, long)) == [Refusal(code: .bodyTooLarge, number: 2)])
        _ = session.batchSent()
        #expect(session.sends(3) == [.replicate(toCarol, [outbound(3)])])
    }

    @Test func `the first message of a stream can be the refused one`() {
        var session = Conversation.live()
        let long = String(repeating: "x", count: Limits.bodyBytesMax + 1)
        _ = session.sends(1, long)
        #expect(refusals(session.sends(2)) == [.givenUp(2, because: 1)])
        #expect(session.sends(1) == [.open(toCarol)])
    }

    @Test func `all messages of a batch have the same time, which the sender is told`() {
        var session = Conversation.live()
        let frames: [(ClientFrame, WallTime)] = [
            (.send(send(1)), wallTime), (.send(send(2)), wallTime + .milliseconds(700)),
        ]
        for (frame, wall) in frames {
            _ = session.step { machine, now, actions in
                machine.received(frame, now: now, wallTime: wall, into: &actions)
            }
        }
        guard case .replicate(_, let batch) = session.opened(top: 0).last else {
            Issue.record("nothing was sent")
            return
        }
        #expect(batch.map(\.sentAt) == [wallTime + .milliseconds(700), wallTime + .milliseconds(700)])
        let sent = ServerFrame.sent(to: carol, stream: 9, upTo: 2, sentAt: wallTime + .milliseconds(700))
        #expect(session.batchSent() == [.frame(sent)])
    }

    @Test func `sent has no time if owners knew the message before, because readers may have an earlier one`() {
        var session = Conversation.live()
        _ = session.sends(2, isRetry: true)
        _ = session.opened(top: 2)
        #expect(session.batchSent() == [.frame(.sent(to: carol, stream: 9, upTo: 2))])
    }

    @Test func `if no message can be stored, the lowest one gets the reason`() {
        var session = Conversation.live()
        _ = session.sends(1)
        _ = session.sends(2)
        #expect(
            refusals(session.fails(.unknownUser)) == [
                Refusal(code: .unknownUser, number: 1), .givenUp(2, because: 1),
            ])
    }

    @Test func `a number that owners know may be another message unless it is marked as a retry`() {
        var session = Conversation.sending()
        #expect(session.sends(1, "another") == [.replicate(toCarol, [outbound(1, "another", isRetry: false)])])
        _ = session.sends(2)
        _ = session.sends(2, "another")
        #expect(session.batchSent().last == .replicate(toCarol, [outbound(2)]))
        #expect(session.batchSent().last == .replicate(toCarol, [outbound(2, "another", isRetry: false)]))

        var later = Conversation.live()
        _ = later.sends(7)
        _ = later.sends(8)
        #expect(later.opened(top: 7) == [.replicate(toCarol, [outbound(7, isRetry: false), outbound(8)])])
    }

    @Test func `a repeated number on an open stream goes into a separate batch`() {
        var session = Conversation.sending()
        _ = session.sends(2, "b")
        _ = session.sends(3, "c")
        _ = session.sends(2, "b", isRetry: true)
        #expect(session.batchSent().last == .replicate(toCarol, [outbound(3, "c")]))
        #expect(session.batchSent().last == .replicate(toCarol, [outbound(2, "b", isRetry: true)]))
    }

    @Test func `a session never uses the streams of the nodes`() {
        var machine = SessionMachine(
            nodeName: "n1", bearerToken: "t", ownStream: StreamID(StreamKey.clientStreamEnd.rawValue - 1), now: .zero)
        var actions: [SessionAction] = []
        func hear(_ frame: ClientFrame) { machine.received(frame, now: .zero, wallTime: 1, into: &actions) }
        hear(.hello(.init()))
        machine.authenticated(user: bob, device: 1, into: &actions)
        for to in ["carol", "alice"] { hear(.send(.init(to: to, stream: 0, number: 0, body: []))) }
        let opened = actions.compactMap { action -> StreamID? in
            guard case .open(let key) = action else { return nil }
            return key.stream
        }
        #expect(opened == [StreamID(StreamKey.clientStreamEnd.rawValue - 1), 1])
    }

    @Test func `a stream without a number and a number without a stream are refused`() {
        var session = Conversation.live()
        #expect(
            refusals(session.hears(.send(.init(to: "carol", stream: 0, number: 3, body: []))))
                == [Refusal(code: .badNumber, number: 3)])
        #expect(
            refusals(session.hears(.send(.init(to: "carol", stream: 3, number: 0, body: []))))
                == [Refusal(code: .badNumber)])
    }

    @Test func `an invalid name and a long body are refused`() {
        var session = Conversation.live()
        #expect(
            refusals(session.hears(.send(.init(to: "Carol!", stream: 1, number: 1, body: []))))
                == [Refusal(code: .badUserName, number: 1)])
        let long = [UInt8](repeating: 0, count: Limits.bodyBytesMax + 1)
        #expect(
            refusals(session.hears(.send(.init(to: "carol", stream: 1, number: 1, body: long))))
                == [Refusal(code: .bodyTooLarge, number: 1)])
        #expect(
            session.hears(.send(.init(to: "carol", stream: 1, number: 1, body: Array(long.dropLast()))))
                == [.open(OutboundKey(to: carol, stream: 1))])
    }

    @Test func `the number of unsent messages is limited, and sent makes room`() {
        var session = Conversation.live()
        let limit = StreamNumber(clamping: Limits.unsentMessagesMax)
        for number in 1...limit { #expect(refusals(session.sends(number)).isEmpty) }
        #expect(refusals(session.sends(limit.next)) == [Refusal(code: .tooManyUnsent, number: limit.next)])
        _ = session.opened(top: 0)
        _ = session.batchSent()
        #expect(refusals(session.sends(limit.next)).isEmpty)
    }

    @Test func `the size of unsent messages is limited, and a failure makes room`() {
        var session = Conversation.live()
        let body = String(repeating: "x", count: Limits.bodyBytesMax)
        let fitting = StreamNumber(clamping: Limits.unsentBytesMax / (Limits.bodyBytesMax + 1))
        for number in 1...fitting { #expect(refusals(session.sends(number, body)).isEmpty) }
        #expect(refusals(session.sends(fitting.next, body)) == [Refusal(code: .tooManyUnsent, number: fitting.next)])
        _ = session.opened(top: 0)
        #expect(session.fails(.unavailable).count == Int(fitting.rawValue))
        #expect(session.sends(1, body) == [.open(toCarol)])
        for number in 2...fitting { #expect(refusals(session.sends(number, body)).isEmpty) }
    }

    @Test func `the size of a batch is limited`() {
        var session = Conversation.live()
        let body = String(repeating: "x", count: Limits.bodyBytesMax)
        for number in 1...6 as ClosedRange<StreamNumber> { _ = session.sends(number, body) }
        #expect(session.opened(top: 0) == [.replicate(toCarol, (1...3).map { outbound($0, body) })])
        #expect(session.batchSent().last == .replicate(toCarol, (4...6).map { outbound($0, body) }))
    }

    @Test func `the state of a stream is requested from the owners and reported`() {
        var session = Conversation.live()
        #expect(
            session.hears(.query(id: 3, to: "carol", stream: 9)) == [.query(id: 3, toCarol)])
        let state = ServerFrame.StreamState(
            id: 3, to: carol, stream: 9, heldUpTo: 5, deliveredUpTo: 4, readUpTo: 2)
        #expect(
            session.step { machine, _, actions in machine.stateKnown(state, into: &actions) }
                == [.frame(.state(state))])
        #expect(refusals(session.hears(.query(id: 3, to: "?", stream: 9))) == [Refusal(code: .badUserName)])
    }
}

/// bob's client does not number its messages: the gateway does, in a stream for this connection.
@Suite struct UnnumberedSendingTests {
    private func say(_ text: String, id: UInt64 = 0, to: String = "carol") -> ClientFrame {
        .send(.init(id: id, to: to, stream: 0, number: 0, body: Array(text.utf8)))
    }

    @Test func `the gateway numbers from 1 and reports the numbers`() {
        var session = Conversation.live()
        let own = OutboundKey(to: carol, stream: ownStream)
        #expect(
            session.hears(say("a", id: 1)) == [
                .frame(.accepted(id: 1, to: carol, stream: ownStream, number: 1)), .open(own),
            ])
        #expect(
            session.hears(say("b", id: 2)) == [.frame(.accepted(id: 2, to: carol, stream: ownStream, number: 2))])
        #expect(session.opened(own, top: 0) == [.replicate(own, [outbound(1, "a"), outbound(2, "b")])])
    }

    @Test func `after a failure the gateway uses a new stream: owners may hold the old numbers with other bodies`() {
        var session = Conversation.live()
        let own = OutboundKey(to: carol, stream: ownStream)
        _ = session.hears(say("a"))
        _ = session.opened(own, top: 0)
        #expect(session.fails(.unavailable, key: own).count == 1)
        let opened = session.hears(say("b"))
        guard case .open(let fresh) = opened.last else {
            Issue.record("no stream was opened: \(opened)")
            return
        }
        #expect(fresh.to == carol)
        #expect(fresh != own)
        #expect(session.opened(fresh, top: 0) == [.replicate(fresh, [outbound(1, "b")])])
    }

    @Test func `after a loss of the recipient's owners the stream is opened again`() {
        var session = Conversation.sending(top: 4)
        session.machine.forgetPlaces { $0 == alice }
        guard case .replicate = session.sends(6).first else {
            Issue.record("another user's loss does not affect this stream")
            return
        }
        _ = session.batchSent()
        session.machine.forgetPlaces { $0 == carol }
        #expect(session.sends(7) == [.open(toCarol)])
        #expect(
            refusals(session.opened(top: 2)) == [Refusal(code: .sequenceGap, number: 7, expected: 3)],
            "they only know 2: later messages are lost")
    }

    @Test func `a stream that was forgotten to make room does not restart at 1`() {
        var session = Conversation.live()
        var seen: Set<OutboundKey> = []
        func speak(to: String) {
            for action in session.hears(say("x", to: to)) {
                guard case .open(let key) = action else { continue }
                let isNew = seen.insert(key).inserted
                #expect(isNew, "\(key) was started twice")
                _ = session.opened(key, top: 0)
                _ = session.batchSent(key)
            }
        }
        speak(to: "carol")
        for index in 0..<Limits.openStreamsMax { speak(to: "u\(index)") }
        speak(to: "carol")
        #expect(seen.count == Limits.openStreamsMax + 2)
    }
}
