import RoostControl
import RoostCore
import RoostMembership
import RoostRing
import Testing

/// Operators' requests by node name, their plans, and whether a node may stop.
@Suite struct OperatorRequestTests {
    /// A cluster of four members that all know each other, and a waiting node.
    private func cluster() throws -> ControlCluster {
        var cluster = ControlCluster(nodes: 5, seed: 11)
        try cluster.begin(members: 4)
        cluster.run(milliseconds: 8000)
        return cluster
    }

    private func ids(_ cluster: ControlCluster) -> [NodeID] { cluster.nodes.map(\.description.id) }

    @Test func `a request for a first ring with too few nodes says how many there are`() {
        var alone = SingleControl(record: nil)
        _ = alone.after { $0.start(now: $1, into: &$2) }
        let asked = alone.after {
            $0.initRequested(
                token: 5, expected: 3, slotCount: .standard, timeout: .seconds(2), now: $1, into: &$2)
        }
        #expect(asked.isEmpty)
        alone.now = alone.now + .seconds(2)
        let answers = alone.after { $0.timerFired(now: $1, into: &$2) }
        #expect(answers.contains(.initAnswer(token: 5, .tooFewNodes(found: 1, expected: 3))))
    }

    @Test func `an operator's request by node name becomes a ring change or a clear refusal`() throws {
        let cluster = try cluster()
        let machine = cluster.nodes[1].machine
        let ids = ids(cluster)
        #expect(try machine.change(for: .add("n4")) == .add(cluster.member(4)))
        #expect(try machine.change(for: .remove("n2")) == .remove(ids[2]))
        #expect(try machine.change(for: .replace("n2", with: "n4")) == .replace(ids[2], with: cluster.member(4)))
        #expect(try machine.change(for: .limit(bytesPerSecond: 7)) == .limit(bytesPerSecond: 7))
        #expect(throws: RingRequestError.alreadyMember("n2")) { try machine.change(for: .add("n2")) }
        #expect(throws: RingRequestError.unknownNode("n9")) { try machine.change(for: .add("n9")) }
        #expect(throws: RingRequestError.notAMember("n4")) { try machine.change(for: .remove("n4")) }
        #expect(throws: RingRequestError.isAlive("n2")) { try machine.change(for: .forget("n2")) }
        #expect(throws: RingRequestError.isAlive("n2")) { try machine.change(for: .acceptLoss(["n2"], at: 1)) }
        #expect(throws: RingRequestError.noRing) { try cluster.nodes[4].machine.change(for: .pause) }
    }

    @Test func `a dead node can be forgotten, but not removed or added`() throws {
        var cluster = try cluster()
        cluster.crash(2, restartAfterMilliseconds: nil)
        cluster.crash(4, restartAfterMilliseconds: nil)
        let isDead = cluster.run(secondsMax: 60) { cluster in
            cluster.nodes[1].machine.members.count { $0.status == .dead } == 2
        }
        #expect(isDead)
        let machine = cluster.nodes[1].machine
        let ids = ids(cluster)
        #expect(machine.deadMembers == [ids[2]])
        #expect(try machine.change(for: .forget("n2")) == .remove(ids[2]))
        #expect(try machine.change(for: .acceptLoss(["n2"], at: 1)) == .acceptLoss([ids[2]], at: 1))
        #expect(throws: RingRequestError.isDead("n2")) { try machine.change(for: .remove("n2")) }
        #expect(throws: RingRequestError.isDead("n4")) { try machine.change(for: .add("n4")) }
    }

    @Test func `a leaving node can be kept, and one that has left cannot`() throws {
        var cluster = try cluster()
        cluster.change(.remove(ids(cluster)[3]), on: 0, token: 1)
        cluster.run(milliseconds: 500)
        #expect(try cluster.nodes[1].machine.change(for: .add("n3")) != .pause)
        let isGone = cluster.run(secondsMax: 120) { $0.hasConverged && $0.nodes[3].isRemoved }
        #expect(isGone)
        #expect(throws: RingRequestError.self) { try cluster.nodes[1].machine.change(for: .add("n3")) }
    }

    private let slots = SlotCount.standard.value

    @Test func `a plan shows shares, moves and risks`() throws {
        let members = (0..<3).map { member($0, zone: "a") }
        let record = try EpochRecord.first(clusterID: UniqueID(high: 1, low: 1), members: members)
        let plan = try ChangePlan(.add(member(3, zone: "b")), of: record, dead: [])
        #expect(plan.epoch == 1)
        #expect(plan.shares.map(\.name) == ["n0", "n1", "n2", "n3"])
        #expect(plan.shares.map(\.before) == [slots, slots, slots, 0])
        #expect(plan.shares.reduce(0) { $0 + $1.after } == 3 * slots)
        #expect(plan.replicasToMove == plan.shares[3].after)
        #expect(plan.warnings == [.sharedZone(slots: slots)])

        let leaving = try ChangePlan(.remove(members[0].id), of: record, dead: [])
        #expect(leaving.warnings == [.fewCopies(2)])
        #expect(leaving.shares.map(\.after) == [0, slots, slots])

        let lost = try ChangePlan(.remove(members[0].id), of: record, dead: [members[0].id, members[2].id])
        #expect(lost.warnings == [.fewCopies(2), .noMajority(slots: slots, dead: ["n0", "n2"])])
        #expect(throws: RingChangeError.nothingToAbort) { try ChangePlan(.abort, of: record, dead: []) }
    }

    @Test func `a plan warns if islands become fewer, unless that is its aim`() throws {
        let members = (0..<6).map { member($0, zone: "a") }
        let record = try EpochRecord.first(clusterID: UniqueID(high: 1, low: 1), members: members, slotCount: .least)
            .changed(.islands(2))
        #expect(try ChangePlan(.remove(members[0].id), of: record, dead: []).warnings == [.fewerIslands(1)])
        #expect(try ChangePlan(.islands(1), of: record, dead: []).warnings.isEmpty)
    }

    @Test func `a node may stop if its slots keep a majority`() throws {
        let members = (0..<4).map { member($0, zone: "z") }
        let ring = RingTable(
            try EpochRecord.first(clusterID: UniqueID(high: 1, low: 1), members: Array(members[..<3])))
        let well = StopSafety(of: members[0].id, in: ring, dead: [])
        #expect(well.isSafe && well.slots == slots)
        let oneAway = StopSafety(of: members[0].id, in: ring, dead: [members[1].id])
        #expect(!oneAway.isSafe && oneAway.slotsLost == slots && oneAway.slotsLostAlready == 0)
        let twoAway = StopSafety(of: members[0].id, in: ring, dead: [members[1].id, members[2].id])
        #expect(!twoAway.isSafe && twoAway.slotsLostAlready == slots)
        #expect(StopSafety(of: members[3].id, in: ring, dead: []).slots == 0)
    }

    private func member(_ index: Int, zone: String) -> Member {
        Member(
            id: NodeID(high: 7, low: UInt64(index) + 1), name: "n\(index)", zone: zone, address: "n\(index):1",
            clientAddress: "c\(index):1")
    }
}
