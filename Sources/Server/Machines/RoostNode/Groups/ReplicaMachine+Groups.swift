import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// Groups on the replica side: the group mailboxes that this replica holds.
extension ReplicaMachine {
    /// Shows whether a sequencer makes progress.
    func generation(of group: Address) -> UInt64 { accounts.generation(of: group) }

    func hasPendingWork(_ group: Address) -> Bool {
        accounts.hasPendingWork(group, rewind: ring?.rewind) || accounts.hasBacklog(group)
    }

    func hasOnlyBacklog(_ group: Address) -> Bool { accounts.hasOnlyBacklog(group, rewind: ring?.rewind) }

    /// Queues all groups with pending work. Needed at startup and when owners or links change.
    mutating func noteUnsequencedGroups() {
        for group in accounts.groups.filter(hasPendingWork).sorted() { unsequencedGroups.append(group) }
    }

    /// Queues the groups that are only on disk, because all groups must tell their members of a rewind. If a restart
    /// interrupts that, the others do it at their next use.
    mutating func noteIdleGroups() {
        for row in bundles.rowsBySlot.joined() where row.isIdle && row.whole.isGroup {
            unsequencedGroups.append(row.whole)
        }
    }

    /// Whether a group has pending work, or is only on disk.
    func mayHaveWork(_ group: Address) -> Bool { hasPendingWork(group) || isIdle(group: group) }

    private func isIdle(group: Address) -> Bool {
        accounts.list(of: group) == nil && ring.map { bundles.isIdle(Whole(of: group, in: $0.slot(of: group))) } == true
    }

    /// Whether a group has nothing to do but to tell its members of a restore or a rewind.
    func awaitsOnlyRestoration(_ group: Address) -> Bool {
        guard let version = ring?.restoration?.groupVersion else { return false }
        guard let list = accounts.list(of: group) else { return isIdle(group: group) }
        let isDue: Bool =
            list.hasUnpublishedChanges ? list.version == version : accounts.isOutdated(group, by: ring?.rewind)
        return isDue && queue(of: group).messages == 0
    }

    /// Whether a group has new messages or member changes.
    var hasUnsequencedGroups: Bool { !unsequencedGroups.isEmpty }

    /// Removes and returns the groups with new messages or member changes.
    mutating func takeUnsequencedGroups() -> [Address] { exchange(&unsequencedGroups, with: []).elements }

    // MARK: Collecting

    /// Reports the waiting messages in a group's mailbox, once all of them are on disk. After the answer, this replica
    /// must accept nothing from people who are not on the sequencer's member list, so that list must be on its disk
    /// first. It compares hashes, not versions: two changes may have competed for a version, and the losing one may be
    /// here.
    mutating func collect(
        _ collect: ReplicaRequest.Collect, _ request: ReplicaRequest, from gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        guard let list = accounts.register(collect.group)?.durable.value, SHA256.hash64(list) == collect.listHash else {
            return actions.reply(.behind, token: collect.token, to: gateway)
        }
        // A sole owner logs the numbers behind their messages, so one sync does for both.
        let isSole: Bool = ring?.owners(of: request.slot).count == 1
        guard !isSole, accounts.hasUnlogged(collect.group) else {
            let waiting: [GatewayReply.Waiting] = accounts.waiting(for: collect, in: ring, withUnlogged: isSole)
            return actions.reply(.collected(waiting), token: collect.token, to: gateway)
        }
        let purpose = AppendPurpose.collect(collect, slot: request.slot, version: request.version, gateway: gateway)
        log.append([], for: purpose, into: &actions)
    }

    // MARK: Finishing

    /// Notes finished messages of a group's mailbox. Always logged, even if it was known before: the answer must hold
    /// for what is on disk.
    mutating func finish(
        _ finish: ReplicaRequest.Finish, _ request: ReplicaRequest, from gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        guard let id = finish.group.group?.asDevice else { return }
        let index = enter(finish.group, of: request.slot)
        let records: [ReplicaRecord] = finish.streams.map { stream in
            accounts[index].pass(stream.key, from: stream.author, by: .device(id), upTo: stream.upTo, freed: &freed)
        }
        let answer = GatewayReply(token: finish.token, kind: .finished)
        keep(records, of: request.slot, answer: answer, to: gateway, into: &actions)
    }
}
