import RoostCore
import RoostFrames
import RoostMessages
import RoostSimulator
import Testing

/// Each checker alone: it accepts a right history, and then reports one wrong step.
@Suite("Checks of what people get")
struct MessageCheckTests {
    private func expiry(on stage: Stage) -> ExpiryCheck {
        ExpiryCheck(scene: stage.scene, losses: stage.losses)
    }

    @Test func `a delivery must have no gap and the body that was sent`() throws {
        let stage = try Stage()
        let check = DeliveryCheck(scene: stage.scene, expiry: expiry(on: stage), durability: stage.durability)
        #expect(check.checkDelivery(stage.message(1), to: 1))
        stage.people[1].watermarks[stage.key] = 1
        #expect(check.checkDelivery(stage.message(2), to: 1))
        #expect(stage.broken == [])

        #expect(!check.checkDelivery(stage.message(3), to: 1))
        let changed = ServerFrame.Message(
            from: stage.alice, key: stage.key, number: 2, content: MessageContent(body: [1]), sentAt: 1)
        #expect(!check.checkDelivery(changed, to: 1))
        #expect(!check.checkDelivery(stage.message(1), to: 2))
        #expect(stage.broken == [.order, .delivery, .delivery])
    }

    @Test(arguments: [(1000, []), (999, [.expiry])] as [(UInt64, [Invariant])])
    func `a message must not expire before its lifetime is over`(milliseconds: UInt64, broken: [Invariant]) throws {
        let stage = try Stage("lifetime-seconds=1")
        let check: ExpiryCheck = expiry(on: stage)
        check.noteWritten(1, of: PersonStream(sender: 0, reader: 1))
        stage.journal.now = stage.journal.now + .milliseconds(milliseconds)
        var expired = NumberRuns()
        _ = expired.insert(try #require(NumberRuns.Run(from: 1, upTo: 1)))
        let receipt = StreamReceipt(reader: stage.bob, key: stage.key, deliveredUpTo: 0, readUpTo: 0, expired: expired)
        check.hearEnded(receipt, author: 0, stream: 0)
        #expect(stage.broken == broken)
    }

    @Test func `a receipt must be true, and must not come again after its confirmation`() throws {
        let stage = try Stage()
        let check = ReceiptCheck(scene: stage.scene)
        stage.people[1].watermarks[stage.key] = 2
        stage.people[1].seen[stage.key] = 1
        check.isTellingNothing = true
        check.check(stage.receipt(delivered: 2, read: 1), by: 1, shownTo: 0)
        #expect(stage.broken == [])

        check.check(stage.receipt(delivered: 3), by: 1, shownTo: 0)
        check.check(stage.receipt(delivered: 2, read: 2), by: 1, shownTo: 0)
        check.confirmed(stage.receipt(delivered: 2, read: 1), by: 0)
        check.check(stage.receipt(delivered: 2, read: 1), by: 1, shownTo: 0)
        #expect(stage.broken == [.watermark, .watermark, .receipts])
    }

    @Test func `nobody may see a hidden presence or an old typing notice`() throws {
        let stage = try Stage()
        let check = PresenceCheck(scene: stage.scene, groupOrder: GroupOrderCheck(scene: stage.scene))
        let typing = ServerFrame.Typing(from: stage.bob, isRecording: false, milliseconds: 1000)
        stage.people[0].watches = [1, 2]
        check.hearPresence(of: stage.bob, .online, person: 0)
        check.hearPresence(of: stage.carol, .unknown, person: 0)
        check.noteTyping(.typing(to: "alice", isRecording: false), by: 1)
        check.hearTyping(typing, person: 0)
        #expect(stage.broken == [])

        check.hearPresence(of: stage.carol, .online, person: 0)
        stage.journal.now = stage.journal.now + Limits.typingLifetime
        check.hearTyping(typing, person: 0)
        #expect(stage.broken == [.presence, .presence])
    }

    @Test func `an erased message must not arrive on a later connection`() throws {
        let stage = try Stage()
        let check = ConsentCheck(scene: stage.scene, durability: stage.durability)
        for node in 0..<2 { stage.sync(message: 1, on: node) }
        stage.durability.checkSent(by: 0, to: stage.bob, upTo: 1, at: 0)
        check.beginAttempt(.erase, .init(owner: 1, other: 0))
        check.confirm(.erase, .init(owner: 1, other: 0))
        check.checkUnwanted(stage.key, 1, to: 1, connection: 0)
        check.checkUnwanted(stage.key, 2, to: 1, connection: 1)
        #expect(stage.broken == [])

        check.checkUnwanted(stage.key, 1, to: 1, connection: 1)
        #expect(stage.broken == [.erased])
    }

    @Test(arguments: [([0, 1], []), ([0], [.groupOrder]), ([0, 1, 2], [.groupOrder])] as [([Int], [Invariant])])
    func `the members of a group get its sequence, and nobody else`(readers: [Int], broken: [Invariant]) throws {
        let stage = try Stage()
        let check = GroupOrderCheck(scene: stage.scene)
        let group = Address(group: GroupID(1))
        let key = StreamKey.ofGroup(group, since: 1)
        check.add(group, founders: [0, 1])
        let header = MessageHeader(
            kind: .groupEvent, origin: MessageOrigin(author: stage.alice, to: group, key: key, number: 1))
        let content = MessageContent(header, body: Array(#"{"version":1,"event":"created"}"#.utf8))
        let created = ServerFrame.Message(from: group, key: key, number: 1, content: content, sentAt: 1)
        for reader in readers { #expect(check.checkGroupDelivery(created, group: 0, to: reader, mayBeRewound: false)) }
        check.checkGroups()
        #expect(stage.broken == broken)
    }

    @Test func `in the end every message is stored, and its sender knows that`() throws {
        let stage = try Stage()
        let check = ProgressCheck(
            scene: stage.scene, durability: stage.durability, groupOrder: GroupOrderCheck(scene: stage.scene))
        stage.people[0].outbox[0].sentUpTo = 3
        stage.people[0].outbox[0].note(stage.receipt(delivered: 3, read: 3))
        stage.people[1].watermarks[stage.key] = 3
        check.checkStreams()
        #expect(check.isDone && stage.broken == [])

        stage.people[1].watermarks[stage.key] = 2
        check.checkStreams()
        #expect(!check.isDone && stage.broken == [.liveness])
    }

    @Test func `a hostile client must not see what people hide`() throws {
        let stage = try Stage()
        func fault(_ frame: ServerFrame) -> String? {
            HostileCheck.fault(in: frame, for: stage.tokens[0], among: stage.people)
        }
        #expect(fault(.presence(user: stage.bob, .online)) == nil)
        #expect(fault(.receipt(stage.receipt(delivered: 1))) == nil)
        #expect(fault(.presence(user: stage.carol, .online)) != nil)
        #expect(fault(.receipt(stage.receipt(delivered: 1, read: 1))) != nil)
    }

    @Test(arguments: [(true, []), (false, [.handles])] as [(Bool, [Invariant])])
    func `a handle goes to another account only after its owner has begun to change it`(
        isChanged: Bool, broken: [Invariant]
    ) throws {
        let stage = try Stage()
        let check = HandleCheck(journal: stage.journal)
        let takings: [(user: Int, email: String)] = [(0, "one"), (0, isChanged ? "two" : ""), (1, "one")]
        for (index, (user, email)) in takings.filter({ !$0.email.isEmpty }).enumerated() {
            let handle: Handle = try #require(Handle(email: "\(email)@example.org"))
            check.begin(
                HandleClaim(handle: handle, id: UniqueID(high: 0, low: UInt64(index))), by: stage.tokens[user].user)
            stage.journal.now = stage.journal.now + .seconds(1)
            check.end(index, isConfirmed: true, isAnswered: true)
        }
        #expect(stage.broken == broken)
    }
}
