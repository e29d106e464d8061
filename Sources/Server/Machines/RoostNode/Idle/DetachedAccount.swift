import RoostCore
import RoostMessages
import RoostServerCore

/// One account outside a node, replayed from its records by the code that starts a node.
struct DetachedAccount {
    /// In slot 0, the tables by slot stay short.
    private static let slot = Slot(0)

    private let whole: Address
    private let bodies: [[UInt8]]
    private var copy = ReplicaMachine()

    /// Replays the records. The sections of an earlier bundle add what no record has.
    init(
        _ whole: Address, records: [(record: ReplicaRecord, body: [UInt8])],
        besides sections: [AccountBundle.Section] = []
    ) {
        self.whole = whole
        bodies = records.map(\.body)
        copy.enter(whole, of: DetachedAccount.slot)
        // The parts come first: the mark of a released name drops what is there before it.
        for isPart in [true, false] {
            for (index, (record, body)) in records.enumerated() where (record.user != whole) == isPart {
                copy.apply(
                    record, of: DetachedAccount.slot, bodyBytes: body.count, author: record.author(of: body),
                    at: LogLocation(segment: 0, blockOffset: 0, index: UInt32(index)))
            }
        }
        var actions: [ShardAction] = []
        copy.applyRegisters(of: whole, into: &actions)
        for section in sections {
            if let index = copy.accounts.index(of: section.address) { copy.accounts[index].applyUnlogged(of: section) }
        }
    }

    /// What another owner would get of it.
    var items: [CopyItem] { copy.accounts.addresses(of: whole).flatMap { copy.accounts.pieces(of: $0, after: nil) } }

    /// The bundle that a node would write; `nil` if it would not hold everything.
    var bundle: CopyPage.Bundle? {
        guard let draft = copy.draft(of: Whole(of: whole, in: DetachedAccount.slot)), draft.head.references.isEmpty,
            let record = draft.record(with: draft.places.map { Optional(bodies[Int($0.location.index)]) })
        else { return nil }
        return CopyPage.Bundle(head: draft.head, body: record.body)
    }
}

extension AccountBundle {
    /// The bundle that a node would write after these records of one account; `nil` if it would not hold all of them.
    public static func record(
        of whole: Address, slot: Slot, from records: [(record: ReplicaRecord, body: [UInt8])]
    ) -> LogRecord? {
        DetachedAccount(whole, records: records).bundle.map {
            ReplicaRecord.bundle($0.head).logRecord(slot: slot, body: $0.body)
        }
    }
}
