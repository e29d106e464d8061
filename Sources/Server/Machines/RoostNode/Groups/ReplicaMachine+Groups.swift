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
    /// A group's latest member list accepted here, on disk or not.
    func list(of group: Address) -> Group? { lists[group] }

    /// A group's sequence as it is on disk here.
    private func order(of group: Address) -> GroupOrder? {
        registers[group.part(GroupOrder.part)].flatMap { GroupOrder(stored: $0.durable.value) }
    }

    /// The generation of that sequence. It shows whether a sequencer makes progress.
    func generation(of group: Address) -> UInt64 { order(of: group)?.generation ?? 0 }

    /// Queues all groups with pending work. Needed at startup and when owners or links change.
    mutating func noteUnsequencedGroups() {
        for group in groups.filter(hasPendingWork).sorted() { unsequencedGroups.append(group) }
    }

    /// Queues the groups that are only on disk, because all groups must tell their members of a rewind. If a restart
    /// interrupts that, the others do it at their next use.
    mutating func noteIdleGroups() {
        for rows in bundles.rowsBySlot {
            for row in rows where row.isIdle && row.whole.isGroup { unsequencedGroups.append(row.whole) }
        }
    }

    func isIdle(group: Address) -> Bool {
        lists[group] == nil && ring.map { isIdle(Whole(of: group, in: $0.slot(of: group))) } == true
    }

    /// Whether a group has nothing to do but to tell its members of a restore or a rewind.
    func awaitsOnlyRestoration(_ group: Address) -> Bool {
        guard let version = ring?.restoration?.groupVersion else { return false }
        guard let list = list(of: group) else { return isIdle(group: group) }
        let isDue: Bool = list.hasUnpublishedChanges ? list.version == version : isOutdated(group)
        return isDue && queue(of: group).messages == 0
    }

    /// Whether a group's sequence is from before a rewind.
    private func isOutdated(_ group: Address) -> Bool {
        ring?.rewind?.outdates(order(of: group) ?? GroupOrder()) == true
    }

    /// Whether a group has new messages or member changes.
    var hasUnsequencedGroups: Bool { !unsequencedGroups.isEmpty }

    /// Removes and returns the groups with new messages or member changes.
    mutating func takeUnsequencedGroups() -> [Address] {
        exchange(&unsequencedGroups, with: []).elements
    }

    /// Whether a batch's sender may write to the group, as far as this replica knows. A gateway that has read a newer
    /// member list is believed, because that list was decided. One with an older list may not know that the sender was
    /// removed since.
    func isIn(_ batch: ReplicaRequest.Replicate) -> Bool {
        guard let version = batch.listVersion else { return !batch.recipient.isGroup }
        guard let group = list(of: batch.recipient), group.version >= version else { return true }
        return group.contains(batch.sender)
    }

    /// Whether a group has anything to sequence, as far as this replica knows.
    func hasPendingWork(_ group: Address) -> Bool {
        guard let list = list(of: group) else { return false }
        if list.hasUnpublishedChanges || isOutdated(group) { return true }
        let waiting = entries[group]?.mailbox.streams.values.contains { stream in
            !stream.pending.isEmpty && list.contains(stream.sender)
        }
        if waiting == true { return true }
        return order(of: group).map { !$0.window.isEmpty } ?? false
    }

    /// Applies a new member list. A group's mailbox has one virtual device: the sequencer.
    mutating func takeGroup(_ key: Address, of slot: Slot, _ value: [UInt8]) {
        guard let group = Group(stored: value), let id = key.group else { return }
        lists[key] = group
        let index = enter(key, of: slot)
        entries.values[index].mailbox.setDevices([id.asDevice], areFixed: true, freed: &freed)
        if group.hasUnpublishedChanges || isOutdated(key) { unsequencedGroups.append(key) }
    }

    /// Messages from non-members in group mailboxes. They are never delivered.
    var strayMessages: Int {
        groups.reduce(0) { count, group in
            guard let list = list(of: group), let mailbox = entries[group]?.mailbox else { return count }
            let strays = mailbox.streams.values.filter { stream in
                !list.members.contains { $0.address == stream.sender }
            }
            return count + strays.reduce(0) { $0 + $1.pending.count }
        }
    }

    // MARK: Collecting

    /// Reports the waiting messages in a group's mailbox, once all of them are on disk. After the answer, this replica
    /// must accept nothing from people who are not on the sequencer's member list, so that list must be on its disk
    /// first. It compares hashes, not versions: two changes may have competed for a version, and the losing one may be
    /// here.
    mutating func collect(
        _ collect: ReplicaRequest.Collect, _ request: ReplicaRequest, from gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        guard let list = registers[collect.group]?.durable.value, SHA256.hash64(list) == collect.listHash else {
            return reply(.behind, token: collect.token, to: gateway, into: &actions)
        }
        // A sole owner logs the numbers behind their messages, so one sync does for both.
        if ring?.owners(of: request.slot).count == 1 {
            return sendWaiting(collect, withUnlogged: true, to: gateway, into: &actions)
        }
        guard hasUnlogged(collect.group) else { return sendWaiting(collect, to: gateway, into: &actions) }
        let append = newToken()
        appends[append] = .collect(collect, slot: request.slot, version: request.version, gateway: gateway)
        actions.append(.append([], isDurable: true, token: append))
    }

    private func hasUnlogged(_ group: Address) -> Bool {
        entries[group]?.mailbox.streams.values.contains { stream in
            stream.pending.contains { $0.location == nil }
        } ?? false
    }

    /// Answers with the waiting messages. Streams without any are only included if the sequencer asks for them. To know
    /// that a message is finished, the answer of one owner is enough, and a majority contains an owner that knows.
    /// Lost numbers count as finished.
    func sendWaiting(
        _ collect: ReplicaRequest.Collect, withUnlogged: Bool = false, to gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        var reported: [GatewayReply.Waiting] = []
        if let mailbox = entries[collect.group]?.mailbox, let id = collect.group.group?.asDevice {
            let asked = Set(collect.keys)
            for (key, stream) in mailbox.streams.elements where !stream.pending.isEmpty || asked.contains(key) {
                reported.append(
                    .init(
                        key: key, author: stream.sender, watermark: stream.lastLost(after: stream.watermark(of: id)),
                        numbers: stream.pending.filter { withUnlogged || $0.location != nil }.map(\.number)))
            }
        }
        reported.sort { $0.key < $1.key }
        reply(.collected(reported), token: collect.token, to: gateway, into: &actions)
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
        var records: [ReplicaRecord] = []
        for stream in finish.streams {
            _ = entries.values[index].mailbox.acknowledge(
                stream.key, from: stream.author, by: .device(id), upTo: stream.upTo, freed: &freed)
            let known = entries.values[index].mailbox.streams[stream.key]?.watermark(of: id) ?? stream.upTo
            records.append(
                .watermark(
                    .init(user: finish.group, by: .device(id), key: stream.key, sender: stream.author, upTo: known)))
        }
        let token = newToken()
        appends[token] = .finish(
            records, slot: request.slot, version: request.version, gateway: gateway, token: finish.token)
        actions.append(.append(records.map { $0.logRecord(slot: request.slot) }, isDurable: true, token: token))
    }
}
