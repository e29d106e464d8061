import RoostCore
import RoostMessages
import RoostNode
import RoostServerCore
import RoostStorage

/// The records of a log that are in some people's mailboxes, including those inside their bundles.
struct MailboxRecords {
    /// A record, the size of its head and body, and whether it is still needed.
    typealias Found = (record: ReplicaRecord, bytes: Int, isLive: Bool)

    private let people: [Address]
    private var plain: [(record: ReplicaRecord, replayed: ReplayedRecord)] = []
    private var bundles: [(whole: Address, replayed: ReplayedRecord, items: [AccountBundle.Item])] = []

    init(of people: [Address]) {
        self.people = people
    }

    /// Keeps a record if it belongs to one of the people.
    mutating func add(_ replayed: ReplayedRecord, bodies: ReplayBodies) throws(ByteReaderError) {
        guard !people.isEmpty else { return }
        let record = try ReplicaRecord(kind: replayed.kind, head: replayed.head)
        guard let owner = MailboxRecords.owner(of: record), people.contains(owner) else { return }
        guard case .bundle = record else { return plain.append((record, replayed)) }
        guard let body = bodies.body(at: replayed.location) else { return }
        bundles.append((owner, replayed, try AccountBundle.items(of: owner, in: body)))
    }

    /// All records, as judged by a machine that has replayed the whole log.
    func found(by shard: ShardMachine) -> [Found] {
        var found: [Found] = []
        // A message with its body outside of the bundle counts once, as the record that has the body.
        var referenced: Set<LogLocation> = []
        for (whole, replayed, items) in bundles {
            for item in items {
                let isLive = shard.isLive(item, inBundleOf: whole, slot: replayed.slot, at: replayed.location)
                let headBytes = item.record.logRecord(slot: replayed.slot).head.count
                switch item.body {
                case .none: found.append((item.record, headBytes, isLive))
                case .inside(let range): found.append((item.record, headBytes + range.count, isLive))
                case .outside(let location, _): if isLive { referenced.insert(location) }
                }
            }
        }
        for (record, replayed) in plain {
            let isLive = referenced.contains(replayed.location) || shard.isLive(record, at: replayed.location)
            found.append((record, replayed.head.count + replayed.bodyBytes, isLive))
        }
        return found
    }

    private static func owner(of record: ReplicaRecord) -> Address? {
        switch record {
        case .message(let head): head.recipient
        case .watermark(let watermark): watermark.user
        case .receipt(let receipt): receipt.user
        case .lost(let loss): loss.user
        case .bundle(let head): head.whole
        case .register, .lastSeen, .merged, .restored, .fanOut, .sharing: nil
        }
    }
}
