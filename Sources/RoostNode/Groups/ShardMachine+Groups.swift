import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostRing
import RoostSession

/// Sequencing groups: which groups this shard works on, and when. The steps of a round are in
/// `ShardMachine+Sequencing` and `ShardMachine+FanOut`.
///
/// Correctness does not depend on timing, nor on a single active node. Any number of owners may work on the same group:
/// the register with the sequence decides, and all other steps may be repeated.
extension ShardMachine {
    /// How often overdue steps are checked.
    static let groupTickInterval = TimeSpan.milliseconds(100)

    /// Handles new work that the replica has found, and answers from registers.
    mutating func sequenceGroups(now: Instant, into actions: inout [ShardAction]) {
        while !gateway.registers.sequencerAnswers.isEmpty {
            let (group, round, answer) = gateway.registers.sequencerAnswers.removeFirst()
            registerAnswered(group, round: round, answer, now: now, into: &actions)
        }
        guard !replica.unsequencedGroups.isEmpty, ring != nil else { return }
        let unsequencedGroups = replica.unsequencedGroups
        replica.unsequencedGroups = []
        for group in unsequencedGroups { startSequencing(group, now: now, into: &actions) }
    }

    /// Queues all groups with pending work. Needed at startup and when owners or links change.
    mutating func noteUnsequencedGroups() {
        for group in replica.groups.sorted() where replica.hasPendingWork(group) {
            replica.unsequencedGroups.append(group)
        }
    }

    /// How many reachable owners come before this node in line for a group; `nil` if this node is not an owner.
    private func rank(in group: Address) -> Int? {
        guard let ring else { return nil }
        let owners = ring.owners(of: ring.slot(of: group)).current
        guard let place = owners.firstIndex(of: node) else { return nil }
        return owners[..<place].count { !gateway.unreachable.contains($0) }
    }

    private mutating func startSequencing(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let rank = rank(in: group) else {
            groupSequencers.removeValue(forKey: group)
            return
        }
        guard var sequencer = groupSequencers[group] else {
            guard replica.hasPendingWork(group) else { return }
            groupSequencers[group] = GroupSequencer(step: .waiting(until: now))
            if rank == 0 {
                beginRound(group, now: now, into: &actions)
            } else {
                groupSequencers[group]?.generationSeen = replica.order(of: group)?.generation ?? 0
                groupSequencers[group]?.step = .waiting(until: now + GroupSequencer.takeoverDelay * UInt64(rank))
            }
            return
        }
        sequencer.hasNewWork = true
        groupSequencers[group] = sequencer
        if rank == 0, !sequencer.isBusy { beginRound(group, now: now, into: &actions) }
    }

    /// Checks every group in progress.
    mutating func tickGroups(now: Instant, into actions: inout [ShardAction]) {
        for group in Array(groupSequencers.keys) {
            guard let sequencer = groupSequencers[group] else { continue }
            if case .waiting(let until) = sequencer.step {
                if now >= until { lookAgain(group, now: now, into: &actions) }
            } else if now >= sequencer.deadline {
                giveUpRound(group, now: now)
            } else if now >= sequencer.retryAt {
                retryStep(group, now: now, into: &actions)
            }
        }
    }

    private mutating func lookAgain(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let rank = rank(in: group), replica.hasPendingWork(group) || groupSequencers[group]?.hasNewWork == true
        else {
            groupSequencers.removeValue(forKey: group)
            return
        }
        let generation = replica.order(of: group)?.generation ?? 0
        if rank > 0, generation != groupSequencers[group]?.generationSeen {
            // Another owner is making progress.
            groupSequencers[group]?.generationSeen = generation
            groupSequencers[group]?.hasNewWork = false
            groupSequencers[group]?.step = .waiting(until: now + GroupSequencer.takeoverDelay * UInt64(rank))
            return
        }
        beginRound(group, now: now, into: &actions)
    }

    /// Gives up a failed round. The next one begins after a pause.
    mutating func giveUpRound(_ group: Address, now: Instant) {
        guard var sequencer = groupSequencers[group] else { return }
        sequencer.generationSeen = replica.order(of: group)?.generation ?? 0
        sequencer.step = .waiting(until: now + sequencer.pause)
        sequencer.pause = min(sequencer.pause * 2, GroupSequencer.pauseMax)
        sequencer.fanOuts = []
        sequencer.bodies = [:]
        groupSequencers[group] = sequencer
    }

    /// Restarts requests for slots whose owners have changed.
    mutating func adoptRingForGroups(from old: RingTable?, to ring: RingTable, now: Instant) {
        for group in Array(groupSequencers.keys) {
            let slot = ring.slot(of: group)
            if rank(in: group) == nil {
                groupSequencers.removeValue(forKey: group)
            } else if old?.version(of: slot) != ring.version(of: slot), groupSequencers[group]?.isBusy == true {
                groupSequencers[group]?.step = .waiting(until: now)
            } else if var sequencer = groupSequencers[group], !sequencer.fanOuts.isEmpty {
                for index in sequencer.fanOuts.indices {
                    sequencer.fanOuts[index].adopt(ring, token: gateway.newToken())
                }
                sequencer.retryAt = now
                groupSequencers[group] = sequencer
            }
        }
        noteUnsequencedGroups()
    }
}
