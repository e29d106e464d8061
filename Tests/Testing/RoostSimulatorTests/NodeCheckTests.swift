import RoostConsensus
import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSimulator
import Testing

/// Each checker alone: it accepts a right history, and then reports one wrong step.
@Suite("Checks of what nodes do")
struct NodeCheckTests {
    @Test func `a sent message must be on the disks of a majority`() throws {
        let stage = try Stage()
        for node in 0..<2 { stage.sync(message: 1, on: node) }
        stage.durability.checkSent(by: 0, to: stage.bob, upTo: 1, at: 0)
        #expect(stage.broken == [])

        stage.sync(message: 2, on: 0)
        stage.durability.checkSent(by: 0, to: stage.bob, upTo: 2, at: 0)
        #expect(stage.broken == [.sentDurable])
    }

    @Test func `no mark of a replica may pass what the device has stored`() throws {
        let stage = try Stage()
        let check = WatermarkCheck(scene: stage.scene)
        func log(upTo: StreamNumber) {
            for reader in [StreamReader.device(stage.tokens[1].device), .deleted] {
                check.checkWatermark(
                    .init(user: stage.bob, by: reader, key: stage.key, sender: stage.alice, upTo: upTo), on: 0)
            }
        }
        stage.people[1].watermarks[stage.key] = 2
        log(upTo: 2)
        #expect(stage.broken == [])

        log(upTo: 3)
        #expect(stage.broken == [.watermark, .dropped])
    }

    @Test func `a node confirms only what is on its own disk`() throws {
        let stage = try Stage()
        let check = SyncCheck(scene: stage.scene)
        let ballot = Ballot(round: 1, proposer: stage.nodes[0].member.id)
        let request = ReplicaRequest(
            slot: Slot(0), version: 1, kind: .acceptRegister(token: 1, key: stage.bob, ballot: ballot, value: [1]))
        let reply = GatewayReply(token: 1, kind: .registerAccepted(ballot))
        stage.sync(.register(key: stage.bob, RegisterState(promised: ballot, accepted: ballot, value: [1])), on: 0)
        check.checkSynced(reply, to: request, by: 0)
        #expect(stage.broken == [])

        check.checkSynced(reply, to: request, by: 1)
        #expect(stage.broken == [.syncBeforeAnswer])
    }

    @Test func `frames and windows must stay within their limits`() throws {
        let stage = try Stage()
        let check = WireCheck(journal: stage.journal)
        for excess in 0...1 {
            #expect(stage.broken == [])
            check.checkFrameLimit(Limits.peerFrameBytesMax + excess, from: 0)
            stage.people[0].inFlight = Limits.windowDefault + excess
            check.checkWindow(of: stage.people[0])
        }
        #expect(stage.broken == [.limits, .limits])
    }

    @Test func `a name must be created in one region only`() throws {
        let stage = try Stage("regions=2")
        let check = HomeCheck(scene: stage.scene)
        let account: LogRecord = ReplicaRecord.register(key: stage.bob, RegisterState(value: [1]))
            .logRecord(slot: Slot(0))
        for node in [0, 2] { check.checkHomes([account], on: node) { _, _ in Issue.record("nobody moves") } }
        #expect(stage.broken == [])

        check.checkHomes([account], on: 1) { _, _ in Issue.record("nobody moves") }
        #expect(stage.broken == [.names])
    }

    @Test func `in the end every running member uses the current ring`() throws {
        let stage = try Stage()
        let check = CopiesCheck(nodes: stage.nodes)
        for node in stage.nodes { (node.isUp, node.table) = (true, stage.rings[0]) }
        #expect(check.unfinishedRing == nil && check.unequalCopies == nil)

        stage.nodes[1].table = nil
        #expect(check.unfinishedRing == "n1 uses epoch 0 instead of 1")
    }

    @Test(arguments: [(3, nil), (2, "bystander-2 is lost, and no node has reported that")] as [(Int, String?)])
    func `an account that no owner has after damage must be reported`(kept: Int, complaint: String?) throws {
        let stage = try Stage("ruins=1")
        let check = DamageCheck(scene: stage.scene, losses: stage.losses, durability: stage.durability)
        for index in 0..<kept {
            let user = Address(try #require(UserName("bystander-\(index)")))
            stage.sync(.register(key: user, RegisterState(value: [1])), on: index)
        }
        stage.durability.leavePromises()
        #expect(check.hiddenLoss == complaint)
    }
}
