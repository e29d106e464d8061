import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import RoostServerCore

/// The live records that a circle leaves in a node's log. Its first member has made the group and has written one
/// message there, which all have read.
struct CircleRecords {
    private typealias Item = (record: ReplicaRecord, body: [UInt8])

    let circle: Circle
    let time: WallTime
    let slots: SlotCount

    private static let ballot = Ballot(
        round: 2, proposer: UniqueID(high: 0x51C3_9A07_6BE2_4D18, low: 0x8F74_20DB_95A6_3EC1))

    private var group: Address { Address(group: circle.group) }
    private var groupStream: StreamKey { StreamKey(device: circle.group.asDevice, stream: StreamID(memberSince: 1)) }

    /// One bundle for each member and for the group, or else the single records that nodes write before version 7.
    func logRecords(arePlain: Bool) throws -> [LogRecord] {
        var wholes: [(Address, [Item])] = try circle.members.map {
            ($0.address, try registers(of: $0) + mailbox(of: $0))
        }
        wholes.append((group, try groupItems()))
        return try wholes.flatMap { address, items -> [LogRecord] in
            let slot = slots.slot(of: address)
            if arePlain { return items.map { $0.record.logRecord(slot: slot, body: $0.body) } }
            guard let bundle = AccountBundle.record(of: address, slot: slot, from: items) else {
                throw BenchFailure("the records of \(address) make no bundle")
            }
            return [bundle]
        }
    }

    private func registers(of member: Resident) throws -> [Item] {
        var (people, groups) = (People(), JoinedGroups())
        for other in circle.others(than: member) { _ = people.accept(other.name, at: time) }
        _ = groups.add(.init(group: circle.group, notedAt: time, isByOthers: member.name != circle.members[0].name))
        let user = member.address
        return [
            register(user, member.account(at: time).encode()),
            register(user.part(.created), Array(time.description.utf8)),
            register(user.part(PublishedKeys.part), try member.keys().encode()),
            register(user.part(People.part), people.encode()),
            register(user.part(JoinedGroups.part), groups.encode()),
        ]
    }

    private func mailbox(of member: Resident) -> [Item] {
        var items: [Item] = marks(of: member, in: groupStream, from: group, upTo: 2)
        items.append((.lastSeen(member.address, at: time), []))
        let read = ReceiptProgress(
            deliveredUpTo: 1, readUpTo: 1, deliveredAt: time, readAt: time,
            known: [.init(device: member.device, deliveredUpTo: 1, readUpTo: 1)])
        for other in circle.others(than: member) {
            items += marks(of: member, in: other.stream, from: other.address, upTo: 1)
            items.append((.receipt(.init(user: member.address, key: member.stream, reader: other.address, read)), []))
            for number in circle.waiting {
                let body = member.message(number, from: other).bytes
                let head = ReplicaRecord.MessageHead(
                    recipient: member.address, sender: other.address, key: other.stream, number: number,
                    bodyHash: SHA256.hash64(body), sentAt: time)
                items.append((.message(head), body))
            }
        }
        return items
    }

    /// The marks of messages that were stored, read and then deleted.
    private func marks(of member: Resident, in stream: StreamKey, from sender: Address, upTo: StreamNumber) -> [Item] {
        [StreamReader.device(member.device), .person, .deleted].map { reader in
            var mark = ReplicaRequest.Acknowledge(
                user: member.address, by: reader, key: stream, sender: sender, upTo: upTo)
            if reader == .deleted { mark.lastSentAtSeconds = UInt32(clamping: time.seconds) }
            return (.watermark(mark), [])
        }
    }

    private func groupItems() throws -> [Item] {
        let author = circle.members[0]
        var list = try Group.create(
            by: author.address, name: "circle", with: circle.others(than: author).map(\.address),
            id: circle.group.rawValue.byteSwapped, at: time
        ).get()
        list.markPublished([(version: 1, number: 1)])
        var order: [UInt8] = []
        for change in [
            GroupOrderChange.assign([.change(1), .message(author.stream, 1)], generation: 0), .finish(upTo: 2),
        ] {
            guard case .write(let next) = change.apply(to: order) else {
                throw BenchFailure("the sequence of \(group) refuses \(change)")
            }
            order = next
        }
        let ordered = ReplicaRequest.Acknowledge(
            user: group, by: .device(circle.group.asDevice), key: author.stream, sender: author.address, upTo: 1)
        var items: [Item] = [
            register(group, list.encode()), register(group.part(.order), order), (.watermark(ordered), []),
        ]
        let read = ReceiptProgress(deliveredUpTo: 2, readUpTo: 2, deliveredAt: time, readAt: time)
        for member in circle.members {
            items.append((.receipt(.init(user: group, key: groupStream, reader: member.address, read)), []))
        }
        return items
    }

    private func register(_ key: Address, _ value: [UInt8]) -> Item {
        let state = RegisterState(promised: CircleRecords.ballot, accepted: CircleRecords.ballot, value: value)
        return (.register(key: key, state), [])
    }
}
