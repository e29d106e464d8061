import RoostConsensus
import RoostControl
import RoostCore
import RoostMembership
import RoostRing
import Testing

/// A majority of the voters is lost, and the remaining ones decide alone.
@Suite struct ControlRescueTests {
    /// A cluster in which all nodes know each other, and know that some are dead.
    private func cluster(members: Int, dead: [Int], seed: UInt64 = 5) throws -> ControlCluster {
        var cluster = ControlCluster(nodes: members, seed: seed)
        try cluster.begin(members: members)
        cluster.run(milliseconds: 8000)
        for index in dead { cluster.crash(index, restartAfterMilliseconds: nil) }
        let living = (0..<members).filter { !dead.contains($0) }
        let isKnown = cluster.run(secondsMax: 90) { cluster in
            living.allSatisfy { cluster.nodes[$0].machine.deadMembers.count == dead.count }
        }
        #expect(isKnown)
        return cluster
    }

    private func ids(_ cluster: ControlCluster, _ indices: [Int]) -> [NodeID] { indices.map { cluster.member($0).id } }

    @Test func `the last remaining voter decides a rescue alone`() throws {
        var cluster = try cluster(members: 3, dead: [1, 2])
        cluster.change(.acceptLoss(ids(cluster, [1, 2]), at: 1), on: 0, token: 1)
        cluster.run(milliseconds: 5000)
        guard case .made(let record) = cluster.answers[1] else {
            Issue.record("\(String(describing: cluster.answers[1]))")
            return
        }
        #expect(record.number == 2 && record.rescue.count == 1)
        #expect(record.members.map(\.name) == ["n0"] && record.voters == ids(cluster, [0]))
        #expect(cluster.violations == [])
        // The ring continues normally.
        cluster.change(.limit(bytesPerSecond: 7), on: 0, token: 2)
        cluster.run(milliseconds: 2000)
        #expect(cluster.latest?.number == 3)
        #expect(cluster.latest?.rescue == record.rescue)
    }

    @Test func `if no voter remains, the remaining member with the lowest id decides`() throws {
        var cluster = try cluster(members: 6, dead: [0, 1, 2, 3, 4])
        #expect(cluster.latest?.voters == ids(cluster, [0, 1, 2, 3, 4]))
        cluster.change(.acceptLoss(ids(cluster, [0, 1, 2, 3, 4]), at: 1), on: 5, token: 1)
        cluster.run(milliseconds: 5000)
        #expect(cluster.latest?.members.map(\.name) == ["n5"])
        #expect(cluster.violations == [])
    }

    @Test func `a rescue needs all remaining voters`() throws {
        // Of five voters, n0 and n1 remain, and one of them is unreachable without being given up.
        var cluster = try cluster(members: 6, dead: [1, 2, 3, 4])
        cluster.change(.acceptLoss(ids(cluster, [2, 3, 4]), at: 1), on: 0, token: 1)
        cluster.run(milliseconds: 35_000)
        #expect(
            cluster.answers[1] == .unavailable(answered: ids(cluster, [0]), silent: ids(cluster, [1, 2, 3, 4])))
        #expect(cluster.latest?.number == 1)
        cluster.comeBack(1)
        cluster.run(milliseconds: 5000)
        cluster.change(.acceptLoss(ids(cluster, [2, 3, 4]), at: 1), on: 5, token: 2)
        cluster.run(milliseconds: 5000)
        #expect(cluster.latest?.rescue.count == 1)
        #expect(cluster.latest?.voters == ids(cluster, [0, 1, 5]))
        #expect(cluster.violations == [])
    }

    /// Whether a node promises to take part in a rescue.
    private func promises(_ cluster: ControlCluster, _ index: Int, lost: [Int], epoch: Epoch = 2) -> Bool {
        var machine = cluster.nodes[index].machine
        var actions: [ControlAction] = []
        machine.received(
            .prepareRescue(token: 1, epoch: epoch, ballot: SingleControl.ballot(1), lost: ids(cluster, lost)),
            from: cluster.member(0).id, now: cluster.now, into: &actions)
        return actions.contains { if case .persistVote = $0 { true } else { false } }
    }

    @Test func `a voter promises a rescue only if it believes that all lost members are dead`() throws {
        var early = ControlCluster(nodes: 6, seed: 5)
        try early.begin(members: 6)
        early.run(milliseconds: 8000)
        #expect(!promises(early, 1, lost: [2, 3, 4]), "they are alive")
        let cluster = try cluster(members: 6, dead: [2, 3, 4])
        #expect(promises(cluster, 1, lost: [2, 3, 4]))
        #expect(!promises(cluster, 1, lost: [0, 2, 3, 4]), "n0 is alive")
        #expect(!promises(cluster, 1, lost: [3, 4]), "a majority remains")
        #expect(!promises(cluster, 5, lost: [2, 3, 4]), "n5 is not a voter, and there are voters left")
        #expect(!promises(cluster, 1, lost: [2, 3, 4], epoch: 1), "this epoch is decided")
    }

    @Test func `two operators who accept the same loss make one record`() throws {
        var cluster = try cluster(members: 6, dead: [2, 3, 4])
        cluster.change(.acceptLoss(ids(cluster, [2, 3, 4]), at: 1), on: 0, token: 1)
        cluster.change(.acceptLoss(ids(cluster, [2, 3, 4]), at: 1), on: 5, token: 2)
        let isDone = cluster.run(secondsMax: 60) { $0.answers.count == 2 && $0.hasConverged }
        #expect(isDone, "\(cluster.answers)")
        #expect(cluster.latest?.rescue.count == 1)
        #expect(cluster.memberNames == ["n0", "n1", "n5"])
        #expect(cluster.violations == [])
    }

    @Test func `lost members that return learn that they are removed, and stop`() throws {
        var cluster = try cluster(members: 3, dead: [1, 2])
        cluster.change(.acceptLoss(ids(cluster, [1, 2]), at: 1), on: 0, token: 1)
        cluster.run(milliseconds: 3000)
        cluster.comeBack(1)
        cluster.comeBack(2)
        let isOut = cluster.run(secondsMax: 60) { $0.nodes[1].isRemoved && $0.nodes[2].isRemoved }
        #expect(isOut)
        #expect(cluster.violations == [])
    }

    @Test func `a record that lost members had begun is finished before the rescue`() throws {
        let ring = try SingleControl.ring()
        let half = try ring.changed(.pause)
        let lost = [SingleControl.ids[1], SingleControl.ids[2]]
        let vote = EpochVote(
            epoch: 2,
            state: RegisterState(
                promised: SingleControl.ballot(3), accepted: SingleControl.ballot(3), value: half.encode())
        )
        var control = SingleControl(record: ring, vote: vote)
        _ = control.after { $0.start(now: $1, into: &$2) }
        for _ in 0..<1000 where control.machine.deadMembers.count < lost.count {
            control.now = max(control.now, control.machine.nextDeadline)
            _ = control.after { $0.timerFired(now: $1, into: &$2) }
        }
        #expect(control.machine.deadMembers == lost)
        var queue = control.after { $0.changeRequested(token: 1, .acceptLoss(lost, at: 1), now: $1, into: &$2) }
        var adopted: [EpochRecord] = []
        for _ in 0..<1000 where !queue.isEmpty || control.machine.record?.rescue.count == 0 {
            guard !queue.isEmpty else {
                control.now = max(control.now, control.machine.nextDeadline)
                queue = control.after { $0.timerFired(now: $1, into: &$2) }
                continue
            }
            switch queue.removeFirst() {
            case .persistVote(_, let token): queue += control.after { $0.votePersisted(token, now: $1, into: &$2) }
            case .persist(let record): queue += control.after { $0.persisted(record, now: $1, into: &$2) }
            case .adopt(let record): adopted.append(record)
            default: break
            }
        }
        #expect(adopted.first == half)
        #expect(adopted.last?.number == 3)
        #expect(adopted.last?.rescue.count == 1)
        #expect(adopted.last?.handoff.isPaused == true)
    }

    // MARK: Two chains

    /// Two chains of a cluster that start from the same record: one continued by the lost members, and the rescue.
    private func fork() throws -> (ring: EpochRecord, lost: EpochRecord, rescued: EpochRecord) {
        let ring = try SingleControl.ring()
        return (
            ring, try ring.changed(.pause).changed(.resume),
            try ring.changed(.acceptLoss([SingleControl.ids[1], SingleControl.ids[2]], at: 1))
        )
    }

    @Test func `a node on another chain than the rescue is outvoted`() throws {
        let (_, lost, rescued) = try fork()
        for number in [lost, try lost.changed(.pause)] {
            var control = SingleControl(index: 1, record: number)
            #expect(control.hearing(.ring(rescued.encode()), from: 0) == [.outvoted(rescued)])
        }
        let later = try rescued.changed(.pause).changed(.resume).changed(.pause)
        var control = SingleControl(index: 1, record: lost)
        #expect(control.hearing(.ring(later.encode()), from: 0) == [.outvoted(later)])
    }

    @Test func `a rescued node answers another chain with its own record`() throws {
        let (_, lost, rescued) = try fork()
        var control = SingleControl(record: rescued)
        #expect(
            control.hearing(.ring(lost.encode())) == [.send(SingleControl.ids[1], .ring(rescued.encode()))])
    }

    @Test func `a node behind the rescue adopts it`() throws {
        let (ring, _, rescued) = try fork()
        var control = SingleControl(index: 1, record: ring)
        #expect(control.hearing(.ring(rescued.encode()), from: 0) == [.persist(rescued)])
        #expect(control.after { $0.persisted(rescued, now: $1, into: &$2) } == [.removed(rescued)])
    }

    @Test func `if both sides gave up each other, one of them stops`() throws {
        let ring = try SingleControl.ring()
        let sides = [
            try ring.changed(.acceptLoss([SingleControl.ids[1], SingleControl.ids[2]], at: 1)),
            try ring.changed(.acceptLoss([SingleControl.ids[0], SingleControl.ids[2]], at: 1)),
        ]
        var outvoted = 0
        for (own, other) in [(0, 1), (1, 0)] {
            var control = SingleControl(index: own, record: sides[own])
            let received = control.hearing(.ring(sides[other].encode()), from: other)
            if received == [.outvoted(sides[other])] { outvoted += 1 }
        }
        #expect(outvoted == 1)
    }

    @Test func `the plan of an accepted loss names the lost members and who decides`() throws {
        let ring = try SingleControl.ring()
        let lost = [SingleControl.ids[1], SingleControl.ids[2]]
        let plan = try ChangePlan(.acceptLoss(lost, at: 1), of: ring, dead: lost)
        #expect(
            plan.warnings.contains(.lossAccepted(slots: ring.slots.count, empty: 0, lost: ["n1", "n2"])))
        #expect(plan.warnings.contains(.rescue(lost: ["n1", "n2"], deciders: ["n0"])))
    }
}
