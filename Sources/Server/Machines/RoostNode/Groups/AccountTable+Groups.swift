import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// What an owner knows of a group: its member list, its sequence and its mailbox.
extension AccountTable {
    /// A group's sequence as it is on disk here.
    func order(of group: Address) -> GroupOrder? {
        self.register(group.part(.order)).flatMap { GroupOrder(stored: $0.durable.value) }
    }

    /// Whether a group's sequence is from before a rewind.
    func isOutdated(_ group: Address, by rewind: Restoration?) -> Bool {
        rewind?.outdates(order(of: group) ?? GroupOrder()) == true
    }

    /// Whether a batch's sender may write to the group, as far as this replica knows. A gateway that has read a newer
    /// member list is believed, because that list was decided. One with an older list may not know that the sender was
    /// removed since.
    func isIn(_ batch: ReplicaRequest.Replicate) -> Bool {
        guard let version = batch.listVersion else { return !batch.recipient.isGroup }
        guard let group = self.list(of: batch.recipient), group.version >= version else { return true }
        return group.contains(batch.sender)
    }

    /// Whether a group has anything to sequence, as far as this replica knows.
    func hasPendingWork(_ group: Address, rewind: Restoration?) -> Bool {
        guard let list = self.list(of: group), !isFenced(group) else { return false }
        if list.hasUnpublishedChanges || isOutdated(group, by: rewind) { return true }
        let waiting = self[group]?.mailbox.streams.values.contains { stream in
            !stream.pending.isEmpty && list.contains(stream.sender)
        }
        if waiting == true { return true }
        return order(of: group).map { !$0.window.isEmpty } ?? false
    }

    /// Whether a group's mailbox keeps numbers for members who were cut off. Behind a fence, they are no work here.
    func hasBacklog(_ group: Address) -> Bool {
        let key: StreamKey = .ofBacklog(of: group)
        return stream(key, of: group).map { $0.top > $0.watermark(of: key.device) && !isFenced(group) } ?? false
    }

    func hasOnlyBacklog(_ group: Address, rewind: Restoration?) -> Bool {
        hasBacklog(group) && !hasPendingWork(group, rewind: rewind)
    }

    /// Changes whenever a sequencer closes numbers or works on the backlog.
    func generation(of group: Address) -> UInt64 {
        let ofOrder: UInt64 = order(of: group)?.generation ?? 0
        return hasBacklog(group) ? ofOrder &+ (register(group.part(.backlog))?.durable.accepted.round ?? 0) : ofOrder
    }

    /// Messages from non-members in group mailboxes. They are never delivered.
    var strayMessages: Int {
        groups.reduce(0) { count, group in
            guard let list = self.list(of: group), let mailbox = self[group]?.mailbox else { return count }
            let strays = mailbox.streams.values.filter { stream in
                stream.sender.kind != .part && !list.members.contains { $0.address == stream.sender }
            }
            return count + strays.reduce(0) { $0 + $1.pending.count }
        }
    }

    /// Removes a message that the log refused: it was never stored.
    mutating func withdraw(_ head: ReplicaRecord.FanOutHead) {
        for recipient in head.recipients {
            withdraw(.ofGroup(head.group, since: recipient.since), number: head.number, from: recipient.member)
        }
    }

    func hasUnlogged(_ group: Address) -> Bool {
        self[group]?.mailbox.streams.values.contains { stream in
            stream.pending.contains { $0.location == nil }
        } ?? false
    }

    /// The waiting messages. Streams without any are only included if the sequencer asks for them. To know
    /// that a message is finished, the answer of one owner is enough, and a majority contains an owner that knows.
    /// Lost numbers count as finished. Of the backlog, only the first number is reported. The streams of a device
    /// are in the order of sending.
    func waiting(for collect: ReplicaRequest.Collect, in ring: RingTable?, withUnlogged: Bool = false) -> [GatewayReply
        .Waiting]
    {
        let withHashes: Bool = ring?.clusterVersion ?? 0 >= EpochRecord.waitingHashesVersion
        var reported: [GatewayReply.Waiting] = []
        if let mailbox = self[collect.group]?.mailbox, let id = collect.group.group?.asDevice {
            let asked = Set(collect.keys)
            for (key, stream) in mailbox.streams.elements {
                if key.device == id, hasBacklog(collect.group) {
                    let first: [StreamNumber] = stream.pending.prefix(1).map(\.number)
                    reported.append(
                        .init(key: key, author: stream.sender, watermark: stream.watermark(of: id), numbers: first))
                    continue
                }
                guard !stream.pending.isEmpty || asked.contains(key) else { continue }
                let held: [PendingMessage] = stream.pending.filter { withUnlogged || $0.location != nil }
                reported.append(
                    .init(
                        key: key, author: stream.sender, watermark: stream.lastLost(after: stream.watermark(of: id)),
                        numbers: held.map(\.number), hashes: withHashes ? held.map(\.bodyHash) : []))
            }
        }
        func time(_ key: StreamKey) -> WallTime {
            self[collect.group]?.mailbox.streams[key]?.pending.first?.sentAt ?? 0
        }
        return reported.sorted {
            $0.key.device == $1.key.device ? (time($0.key), $0.key) < (time($1.key), $1.key) : $0.key < $1.key
        }
    }

    /// The progress of all members, according to the member list and the receipts known here. Members who joined later
    /// have missed nothing from before, unless no two members are left from that time: an author's own receipt proves
    /// nothing. An ended membership counts until its end is published, so that authors get the event before their ticks
    /// rise.
    func progress(ofMembersOf group: Address, restoration: Restoration?) -> GroupProgress {
        let known = self[group]?.mailbox.receipts.entries ?? [:]
        var delivered: [StreamNumber] = []
        var read: [StreamNumber] = []
        var lost: [NumberRuns] = []
        var floors: [StreamNumber] = []
        var positions = MemberPositions()
        let members: [Group.Member] = self.list(of: group)?.members ?? []
        let renewal: GroupVersion? = MemberPositions.renewal(of: members) ?? restoration?.groupVersion
        if renewal != nil {
            for (key, entry) in known { positions.note(entry.progress, of: key.reader, on: key.stream.stream) }
        }
        for member in members where member.firstNumber > 0 {
            let key = ReceiptTable.Key(stream: .ofGroup(group, since: member.since), reader: member.address)
            let progress = known[key]?.progress
            // A membership from a backup goes on, so its earlier messages may still wait.
            let goesOn: Bool = member.since == renewal
            let floor = goesOn ? 0 : member.firstNumber.previous
            delivered.append(max(progress?.deliveredUpTo ?? 0, floor))
            read.append(max(progress?.readUpTo ?? 0, floor))
            lost.append(goesOn ? positions.unconfirmed(by: member) : progress?.expired ?? NumberRuns())
            floors.append(floor)
        }
        let later: ArraySlice<Int> = floors.indices.sorted { floors[$0] < floors[$1] }.dropFirst()
        if let second = later.first, let alone = NumberRuns.Run(from: 1, upTo: floors[second]) {
            for index in later { lost[index].insert(alone) }
        }
        return GroupProgress(delivered: delivered, read: read, lost: lost)
    }

    /// The progress of each member, according to the member list known here.
    func readers(of group: Address) -> [GroupReader] {
        let known = self[group]?.mailbox.receipts.entries ?? [:]
        let members = self.list(of: group)?.presentMembers ?? []
        return members.compactMap { member in
            known[.init(stream: .ofGroup(group, since: member.since), reader: member.address)].map { entry in
                GroupReader(user: member.address, since: member.since, progress: entry.progress.known(toNoneBut: []))
            }
        }
    }
}
