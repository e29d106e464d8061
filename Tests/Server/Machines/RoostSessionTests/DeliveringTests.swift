import RoostCore
import RoostFrames
import RoostServerCore
import RoostSession
import Testing

/// Messages from alice are delivered to bob.
@Suite struct DeliveringTests {
    @Test func `pushed messages are released in order as they arrive`() {
        var session = Conversation.live()
        #expect(session.pushed(1) == [.frame(.message(message(1)))])
        #expect(released(session.pushed(2)) == [2])
        #expect(session.pushed(2).isEmpty, "the same push from another replica is not delivered twice")
        #expect(session.pushed(1).isEmpty)
        #expect(
            session.acks(2) == [.acknowledge(fromAlice, upTo: 2, sender: alice)])
        #expect(session.acks(2).isEmpty, "a repeated ack is ignored")
        #expect(session.acks(1).isEmpty)
        #expect(!session.machine.hasGap)
    }

    @Test func `nothing is released before the backlog is known`() {
        var session = Conversation.subscribing()
        #expect(session.pushed(1).isEmpty)
        #expect(session.backlog([pending(top: 1)]).isEmpty, "not drained: 1 waits")
        #expect(session.timesOut() == [.fetch(fromAlice, from: 1, count: Limits.windowDefault)])
        let answer = session.fetched([1])
        #expect(answer == [.frame(.message(message(1))), .frame(.drained)])
    }

    @Test func `a message without its predecessor waits, and the gap is fetched after a while`() {
        var session = Conversation.live()
        _ = session.pushed(1)
        #expect(session.pushed(3).isEmpty)
        #expect(session.machine.hasGap)
        #expect(
            session.step { machine, now, actions in machine.repairGaps(now: now, into: &actions) }.isEmpty,
            "the pushing replica gets some time")
        #expect(session.timesOut() == [.fetch(fromAlice, from: 2, count: Limits.windowDefault - 1)])
        #expect(session.timesOut().isEmpty, "one fetch at a time")
        #expect(released(session.fetched([2, 3])) == [2, 3])
        #expect(!session.machine.hasGap)
    }

    @Test func `a missing message may still arrive by itself, and then the next ones are released`() {
        var session = Conversation.live()
        _ = session.pushed(2)
        #expect(released(session.pushed(1)) == [1])
        #expect(session.machine.hasGap, "2 was not kept: the mailbox is the buffer")
        #expect(session.timesOut() == [.fetch(fromAlice, from: 2, count: Limits.windowDefault - 1)])
        #expect(released(session.fetched([2])) == [2])
    }

    @Test(arguments: [false, true])
    func `a flood on another stream postpones a fetch by seconds at most`(floodLags: Bool) {
        var session = Conversation.live()
        let flood = StreamKey(device: 7, stream: 9)
        if floodLags { _ = session.pushed(1000, key: flood) }
        _ = session.announced(1)
        var fetches: [[SessionAction]] = []
        for number in StreamNumber(1)...30 {
            session.now = session.now + .milliseconds(100)
            _ = session.pushed(number, key: flood)
            _ = session.acks(number, flood)
            fetches.append(session.step { machine, now, actions in machine.repairGaps(now: now, into: &actions) })
        }
        #expect(fetches.prefix(10).joined().isEmpty, "the pushing replica gets some time")
        #expect(Array(fetches.joined()) == [.fetch(fromAlice, from: 1, count: Limits.windowDefault)])
    }

    @Test func `a number that is only announced is fetched`() {
        var session = Conversation.live()
        #expect(session.announced(1).isEmpty)
        #expect(session.timesOut() == [.fetch(fromAlice, from: 1, count: Limits.windowDefault)])
        #expect(released(session.fetched([1])) == [1])
    }

    @Test func `a fetch with a gap releases the messages before it and tries again`() {
        var session = Conversation.live()
        _ = session.announced(4)
        _ = session.timesOut()
        let answer = session.fetched([1, 2, 4])
        #expect(released(Array(answer.prefix(2))) == [1, 2])
        #expect(answer.dropFirst(2) == [.fetch(fromAlice, from: 3, count: Limits.windowDefault - 2)])
        #expect(
            session.fetched([]).isEmpty, "no owner has 3: it was never `sent`, and is fetched again only after a pause")
        #expect(session.machine.hasGap)
        #expect(session.timesOut().isEmpty, "the pause grows after a fetch without a result")
        #expect(session.timesOut() == [.fetch(fromAlice, from: 3, count: Limits.windowDefault - 2)])
        #expect(released(session.pushed(3)) == [3], "the sender has sent it again")
    }

    @Test func `a gap that no owner can fill does not delay the gaps of other streams`() {
        var session = Conversation.live()
        _ = session.announced(2)
        for _ in 0..<100 where !session.timesOut().isEmpty { _ = session.fetched([]) }
        _ = session.pushed(2, key: fromDave)
        #expect(session.timesOut() == [.fetch(fromDave, from: 1, count: Limits.windowDefault)])
    }

    @Test func `a device's earlier stream is fetched whole before its later one, and others get their turns`() {
        var session = Conversation.subscribing()
        let later = StreamKey(device: fromAlice.device, stream: 99)
        _ = session.backlog([fromAlice, later, fromDave].map { .init(key: $0, sender: alice, watermark: 0, top: 2) })
        _ = session.timesOut()
        #expect(session.fetched([1]).last == .fetch(fromDave, from: 1, count: Limits.windowDefault - 1))
        for number in StreamNumber(1)...2 { _ = session.pushed(number, key: fromDave) }
        session.machine.fetchFailed(fromDave, now: session.now)
        #expect(session.timesOut() == [.fetch(fromAlice, from: 2, count: Limits.windowDefault - 3)])
    }

    @Test(arguments: [false, true]) func `a new stream waits for a restored backlog, and no longer`(isFilled: Bool) {
        var session = Conversation(bearerToken: "t")
        _ = session.hears(.hello(.init(window: 0)))
        _ = session.step { $0.authenticated(user: bob, device: 0xB0B, restoredAt: 1, into: &$2) }
        let later = StreamKey(device: fromAlice.device, stream: 99)
        _ = session.backlog([.init(key: fromAlice, sender: alice, watermark: 0, top: 1)])
        #expect(session.pushed(1, key: later).isEmpty)
        _ = session.timesOut()
        _ = session.fetched([])
        #expect(session.timesOut() == [.fetch(later, from: 1, count: Limits.windowDefault)])
        #expect(session.fetched([1], key: later).isEmpty)

        _ = isFilled ? session.pushed(1) : session.step { $0.gapIsUnfillable(fromAlice, isFollowed: true, into: &$2) }
        #expect(session.timesOut() == [.fetch(later, from: 1, count: Limits.windowDefault - (isFilled ? 1 : 0))])
        _ = session.fetched([1], key: later)
        #expect(session.machine.releasedUpTo(later) == 1)
    }

    @Test func `a fetch without a majority is repeated`() {
        var session = Conversation.live()
        _ = session.announced(1)
        _ = session.timesOut()
        session.machine.fetchFailed(fromAlice, now: session.now)
        #expect(session.timesOut() == [.fetch(fromAlice, from: 1, count: Limits.windowDefault)])
    }

    @Test func `an unexpected answer to a fetch releases nothing`() {
        var session = Conversation.live()
        #expect(session.fetched([1]).isEmpty)
    }

    @Test func `a full window drops messages, and an ack makes room to fetch them`() {
        var session = Conversation.live(window: 2)
        #expect(released(session.pushed(1)) == [1])
        #expect(released(session.pushed(2)) == [2])
        #expect(session.pushed(3).isEmpty)
        #expect(session.timesOut().isEmpty, "the window has no room")
        #expect(
            session.acks(1) == [
                .acknowledge(fromAlice, upTo: 1, sender: alice), .fetch(fromAlice, from: 3, count: 1),
            ])
        #expect(released(session.fetched([3])) == [3])
        #expect(session.pushed(4).isEmpty, "the window is full again")
    }

    @Test func `the window applies to all streams together`() {
        var session = Conversation.live(window: 2)
        _ = session.pushed(1)
        #expect(released(session.pushed(1, key: fromDave)) == [1])
        #expect(session.pushed(2).isEmpty)
        #expect(session.pushed(2, key: fromDave).isEmpty)
    }

    @Test func `a fetch releases only as many messages as the window allows`() {
        var session = Conversation.live(window: 2)
        _ = session.announced(5)
        _ = session.timesOut()
        #expect(released(session.fetched([1, 2, 3])) == [1, 2])
    }

    @Test func `a full socket gets no messages, and missed ones are fetched when it has room again`() {
        var session = Conversation.live()
        session.machine.stalled()
        #expect(session.pushed(1).isEmpty)
        #expect(session.timesOut().isEmpty, "nothing is fetched for a full socket")
        let resumed = session.step { machine, now, actions in machine.resumed(now: now, into: &actions) }
        #expect(resumed == [.fetch(fromAlice, from: 1, count: Limits.windowDefault)])
        #expect(released(session.fetched([1])) == [1])
    }

    @Test func `large messages fill the window as well`() {
        var session = Conversation.live()
        let body = [UInt8](repeating: 7, count: Limits.bodyBytesMax)
        for number in 1...4 as ClosedRange<StreamNumber> {
            let long = ServerFrame.Message(
                from: alice, key: fromAlice, number: number, body: body, sentAt: wallTime)
            let actions = session.step { machine, now, actions in
                machine.pushed(long, watermark: 0, now: now, into: &actions)
            }
            #expect(released(actions) == [number])
        }
        _ = session.announced(9)
        #expect(session.timesOut().isEmpty)
        #expect(
            session.acks(1) == [
                .acknowledge(fromAlice, upTo: 1, sender: alice),
                .fetch(fromAlice, from: 5, count: Limits.windowDefault - 3),
            ])
    }

    @Test(arguments: [2, 0, StreamNumber(unchecked: .max)])
    func `an ack of an undelivered message is refused`(upTo: StreamNumber) {
        var session = Conversation.live()
        _ = session.pushed(1)
        #expect(refusals(session.acks(upTo)) == [Refusal(code: .badAck, number: upTo)])
        #expect(session.acks(1) == [.acknowledge(fromAlice, upTo: 1, sender: alice)])
    }

    @Test func `an ack of an unknown stream is refused`() {
        var session = Conversation.live()
        _ = session.pushed(1)
        #expect(refusals(session.acks(1, fromDave)) == [Refusal(code: .badAck, number: 1)])
    }

    @Test func `releasing a message does not acknowledge it`() {
        var session = Conversation.live()
        for number in 1...3 as ClosedRange<StreamNumber> { _ = session.pushed(number) }
        #expect(session.acks(2) == [.acknowledge(fromAlice, upTo: 2, sender: alice)])
        #expect(session.machine.resumePoints.map(\.released) == [3])
        _ = session.acks(3)
        #expect(session.machine.resumePoints.isEmpty)
    }

    @Test func `a higher watermark moves the stream forward: the device has stored the messages`() {
        var session = Conversation.live(window: 1)
        _ = session.pushed(1)
        _ = session.announced(4, watermark: 3)
        #expect(session.timesOut().isEmpty, "the released messages are still on their way and use the window")
        #expect(session.acks(1) == [.fetch(fromAlice, from: 4, count: 1)], "the owners know that already")
    }

    @Test func `messages stored in an earlier connection are not delivered again`() {
        var session = Conversation.live()
        #expect(session.pushed(5, watermark: 5).isEmpty)
        #expect(released(session.pushed(6, watermark: 5)) == [6])
        #expect(refusals(session.acks(7)) == [Refusal(code: .badAck, number: 7)])
    }
}

/// bob reconnects while messages are waiting.
@Suite struct BacklogTests {
    @Test func `the backlog starts after the watermark, and drained follows all of it`() {
        var session = Conversation.subscribing()
        #expect(session.backlog([pending(watermark: 4, top: 6), pending(fromDave, top: 1)]).isEmpty)
        #expect(released(session.pushed(5, watermark: 4)) == [5])
        #expect(released(session.pushed(6, watermark: 4)) == [6])
        #expect(session.pushed(1, key: fromDave) == [.frame(.message(message(1, fromDave))), .frame(.drained)])
        #expect(released(session.pushed(7, watermark: 4)) == [7], "drained comes once")
    }

    @Test func `new messages do not delay drained`() {
        var session = Conversation.subscribing()
        _ = session.backlog([pending(top: 1)])
        _ = session.announced(2)
        #expect(session.pushed(1) == [.frame(.message(message(1))), .frame(.drained)])
    }

    @Test func `an empty backlog is drained at once`() {
        var session = Conversation.subscribing()
        #expect(session.backlog([pending(watermark: 6, top: 6)]) == [.frame(.drained)])
        #expect(refusals(session.acks(6)).isEmpty, "a lost ack can be repeated")
    }

    @Test func `a backlog larger than the window arrives in parts`() {
        var session = Conversation.subscribing(window: 2)
        _ = session.backlog([pending(top: 5)])
        #expect(session.timesOut() == [.fetch(fromAlice, from: 1, count: 2)])
        #expect(released(session.fetched([1, 2])) == [1, 2])
        #expect(session.acks(2) == [.acknowledge(fromAlice, upTo: 2, sender: alice)])
        #expect(session.timesOut() == [.fetch(fromAlice, from: 3, count: 2)])
        #expect(released(session.fetched([3, 4])) == [3, 4])
        #expect(session.acks(4) == [.acknowledge(fromAlice, upTo: 4, sender: alice)])
        #expect(session.timesOut() == [.fetch(fromAlice, from: 5, count: 2)])
        #expect(session.fetched([5]) == [.frame(.message(message(5))), .frame(.drained)])
    }

    @Test func `an owner that returns late may report more messages`() {
        var session = Conversation.live()
        _ = session.step { machine, _, _ in machine.backlogGrew([pending(top: 1)]) }
        #expect(session.timesOut() == [.fetch(fromAlice, from: 1, count: Limits.windowDefault)])
    }
}

/// Messages whose predecessors are lost for good.
@Suite struct LostBeforeTests {
    @Test func `a message is released if all numbers directly before it are lost`() {
        var session = Conversation.live()
        _ = session.pushed(1)
        #expect(session.pushed(5, lostFrom: 3).isEmpty, "2 may still come")
        #expect(released(session.pushed(2)) == [2])
        #expect(session.pushed(5, lostFrom: 3) == [.frame(.message(message(5, lostFrom: 3)))])
        #expect(released(session.pushed(6)) == [6])
        #expect(session.pushed(5, lostFrom: 3).isEmpty, "the same push from another replica is not delivered twice")
    }

    @Test func `stored messages are not reported as lost`() {
        var session = Conversation.live()
        #expect(
            session.pushed(5, lostFrom: 1, watermark: 3) == [.frame(.message(message(5, lostFrom: 4)))])
        #expect(session.pushed(6, lostFrom: 6) == [.frame(.message(message(6)))])
    }

    @Test func `a fetch skips lost numbers`() {
        var session = Conversation.live()
        _ = session.announced(9)
        _ = session.timesOut()
        let frames = [message(4, lostFrom: 1), message(7), message(9, lostFrom: 8)]
        let answer = session.step { machine, now, actions in
            machine.fetched(fromAlice, frames, watermark: 0, now: now, into: &actions)
        }
        #expect(
            answer == [
                .frame(.message(message(4, lostFrom: 1))),
                .fetch(fromAlice, from: 5, count: Limits.windowDefault - 4),
            ])
    }

    @Test func `lost numbers use the window until they are acknowledged`() {
        var session = Conversation.live(window: 4)
        #expect(released(session.pushed(5, lostFrom: 1)) == [5])
        #expect(session.pushed(6).isEmpty)
        #expect(session.acks(5).contains(.acknowledge(fromAlice, upTo: 5, sender: alice)))
        #expect(released(session.pushed(6) + session.pushed(7)) == [6, 7])
        #expect(session.acks(7) == [.acknowledge(fromAlice, upTo: 7, sender: alice)])
    }

    @Test func `after a loss the backlog is requested again, and lost messages are not waited for`() {
        var session = Conversation.subscribing()
        #expect(session.backlog([pending(top: 3)]).isEmpty)
        #expect(released(session.pushed(1)) == [1])
        #expect(session.timesOut() == [.fetch(fromAlice, from: 2, count: Limits.windowDefault - 1)])
        session.machine.forgetBacklog()
        #expect(!session.machine.hasGap)
        #expect(session.pushed(2).isEmpty, "not before the remaining owners have answered")
        #expect(session.backlog([pending(top: 2)]).isEmpty)
        #expect(session.timesOut() == [.fetch(fromAlice, from: 2, count: Limits.windowDefault - 1)])
        #expect(session.fetched([2]) == [.frame(.message(message(2))), .frame(.drained)])
    }
}

/// How far others have received and read bob's messages, and how far bob has read theirs.
@Suite struct ReceiptTests {
    @Test func `receipts are passed on to the client`() {
        var session = Conversation.live()
        #expect(
            session.step { machine, _, actions in
                machine.receipt(Self.receipt, into: &actions)
            } == [.frame(.receipt(Self.receipt))])
    }

    private static let receipt = StreamReceipt(
        reader: carol, key: StreamKey(device: 7, stream: 9), deliveredUpTo: 3, readUpTo: 1)

    @Test func `confirmed receipts are passed on within a size and a rate limit`() {
        var session = Conversation.live()
        func code(_ actions: [SessionAction]) -> ErrorCode? {
            guard case .frame(.error(let error)) = actions.first, actions.count == 1 else { return nil }
            return error.code
        }
        #expect(session.hears(.receiptsKnown([Self.receipt])) == [.receiptsKnown([Self.receipt])])
        #expect(session.hears(.receiptsKnown([])).isEmpty)
        let many = Array(repeating: Self.receipt, count: Limits.receiptsKnownMax + 1)
        #expect(code(session.hears(.receiptsKnown(many))) == .badFrame)
        #expect(session.hears(.receiptsKnown(Array(many.dropLast()))).count == 1)
        let flood = (0..<Limits.receiptsKnownRate.burst).map { _ in session.hears(.receiptsKnown([Self.receipt])) }
        #expect(flood.last.flatMap(code) == .rateLimited)
    }

    @Test func `a read of a message delivered here is reported, others are checked first`() {
        var session = Conversation.live()
        _ = session.pushed(1)
        #expect(
            session.hears(.read(from: "alice", fromAlice, upTo: 1)) == [
                .read(fromAlice, upTo: 1, sender: alice)
            ])
        #expect(
            session.hears(.read(from: "dave", fromDave, upTo: 8)) == [
                .checkRead(fromDave, upTo: 8, sender: name("dave"))
            ])
        #expect(
            refusals(
                session.step { machine, _, actions in machine.readRefused(fromDave, upTo: 8, into: &actions) })
                == [Refusal(code: .badAck, number: 8)])
    }

    @Test func `a read beyond the delivered messages is checked, because an owner may be behind`() {
        var session = Conversation.live()
        _ = session.pushed(1)
        #expect(
            session.hears(.read(from: "alice", fromAlice, upTo: 2)) == [
                .checkRead(fromAlice, upTo: 2, sender: alice)
            ])
    }

    @Test func `questions about earlier connections have a rate limit`() {
        var session = Conversation.live()
        let frames: [ClientFrame] = [
            .read(from: "dave", fromDave, upTo: 1), .query(id: 1, to: "dave", stream: 1),
        ]
        let flood = (0..<Limits.questionRate.burst).map { session.hears(frames[Int($0 % 2)]) }
        #expect(flood.allSatisfy { refusals($0).isEmpty })
        #expect(refusals(session.hears(frames[0])) == [Refusal(code: .rateLimited, number: 1)])
        #expect(refusals(session.hears(frames[1])) == [Refusal(code: .rateLimited)])
    }

    @Test(arguments: [("alice", 0), ("carol", 1)])
    func `a read of a message that never arrived is refused`(from: String, upTo: StreamNumber) {
        var session = Conversation.live()
        _ = session.pushed(1)
        #expect(
            refusals(session.hears(.read(from: from, fromAlice, upTo: upTo)))
                == [Refusal(code: .badAck, number: upTo)])
    }

    @Test func `a read with an invalid name is refused`() {
        var session = Conversation.live()
        #expect(
            refusals(session.hears(.read(from: "?", fromAlice, upTo: 1))) == [Refusal(code: .badUserName)])
    }
}
