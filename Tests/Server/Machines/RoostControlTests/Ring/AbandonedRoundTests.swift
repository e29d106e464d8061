import RoostConsensus
import RoostControl
import RoostCore
import RoostRing
import Testing

/// A record that voters have accepted, and whose proposer is gone.
@Suite struct AbandonedRoundTests {
    private func accepted(_ record: EpochRecord) -> EpochVote {
        let ballot = SingleControl.ballot(2)
        return EpochVote(epoch: 2, state: RegisterState(promised: ballot, accepted: ballot, value: record.encode()))
    }

    private func proposes(_ control: inout SingleControl, afterSeconds seconds: UInt64) -> Bool {
        control.now = control.now + .seconds(seconds)
        return control.after { $0.timerFired(now: $1, into: &$2) }.contains {
            if case .send(_, .prepareEpoch) = $0 { true } else { false }
        }
    }

    private func started(_ record: EpochRecord, vote: EpochVote) -> SingleControl {
        var control = SingleControl(record: record, vote: vote)
        _ = control.after { $0.start(now: $1, into: &$2) }
        return control
    }

    @Test(arguments: [3, 5], 1...UInt64(4))
    func `a change that only a lost node knew as decided reaches the others`(members: Int, seed: UInt64) throws {
        var cluster = ControlCluster(nodes: members, seed: seed)
        try cluster.begin(members: members)
        cluster.run(milliseconds: 3000)
        cluster.change(.pause, on: 0, token: 1)
        // The node that decides sends the record once it is on its disk. Those messages get lost.
        for _ in 0..<1000 where cluster.answers[1] == nil {
            if cluster.isWritingRing(0) { cluster.faults.lossPercent = 100 }
            cluster.run(milliseconds: 1)
        }
        let decided = try #require(cluster.decided[2])
        #expect(cluster.answers[1] == .made(decided))
        cluster.crash(0, restartAfterMilliseconds: nil)
        cluster.faults.lossPercent = 0
        cluster.run(milliseconds: 1000)
        #expect(cluster.nodes.dropFirst().allSatisfy { $0.machine.record?.number == 1 })

        let hasSpread = cluster.run(secondsMax: 60) { $0.nodes.allSatisfy { $0.machine.record == decided } }
        #expect(hasSpread)
        #expect(cluster.violations == [])
    }

    @Test func `a restarted voter completes the round, but leaves the proposer time`() throws {
        let ring = try SingleControl.ring()
        var control = started(ring, vote: accepted(try ring.changed(.pause)))
        #expect(!proposes(&control, afterSeconds: 4))
        _ = control.hearing(.prepareEpoch(token: 9, epoch: 2, ballot: SingleControl.ballot(3)))
        #expect(!proposes(&control, afterSeconds: 4))
        #expect(proposes(&control, afterSeconds: 4))
    }

    @Test func `a promise alone, or a vote on a decided epoch, begins no round`() throws {
        let ring = try SingleControl.ring()
        let next = try ring.changed(.pause)
        var promised = started(ring, vote: EpochVote(epoch: 2, state: RegisterState(promised: SingleControl.ballot(2))))
        #expect(!proposes(&promised, afterSeconds: 20))
        var informed = started(ring, vote: accepted(next))
        _ = informed.hearing(.ring(next.encode()))
        _ = informed.after { $0.persisted(next, now: $1, into: &$2) }
        #expect(!proposes(&informed, afterSeconds: 20))
    }

    @Test func `no voter completes a rescue by itself`() throws {
        let ring = try SingleControl.ring()
        var control = started(
            ring, vote: accepted(try ring.changed(.acceptLoss(Array(SingleControl.ids[1...2]), at: 1))))
        #expect(!proposes(&control, afterSeconds: 20))
    }
}
