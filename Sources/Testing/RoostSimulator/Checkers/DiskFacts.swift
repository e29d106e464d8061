import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// The registers and marks that a log has in readable blocks on stable storage: what any later start would find.
struct DiskFacts: Sendable {
    /// A register or a mark.
    enum Name: Hashable, Sendable {
        case register(Address)
        case watermark(Address, StreamKey, StreamReader)
        case receipt(Address, StreamKey, reader: Address)

        var whole: Address {
            switch self {
            case .register(let address), .watermark(let address, _, _), .receipt(let address, _, _): address.whole
            }
        }
    }

    /// The accepted ballot of a register, or the number of a mark.
    struct Level: Comparable, Sendable, CustomStringConvertible {
        var ballot = Ballot.zero
        var number: StreamNumber = 0

        var description: String { ballot == .zero ? "\(number)" : "round \(ballot.round)" }

        static func < (left: Level, right: Level) -> Bool { (left.ballot, left.number) < (right.ballot, right.number) }
    }

    private var levels: [Name: Level] = [:]

    init(_ log: VirtualLog) {
        for stored in log.syncedRecords {
            guard let (record, items) = stored.record.contents else { continue }
            // Also an unreadable bundle hides the earlier records of its account.
            if case .bundle(let head) = record { levels = levels.filter { $0.key.whole != head.whole } }
            guard log.isWhole(stored.location) else { continue }
            for (name, level) in ([record] + items.map(\.record)).compactMap(DiskFacts.fact) {
                levels[name] = max(self[name], level)
            }
        }
    }

    subscript(name: Name) -> Level {
        let own: Level = levels[name] ?? Level()
        // The mark for deleted messages counts for all devices.
        guard case .watermark(let user, let key, let reader) = name, reader.device != nil else { return own }
        return max(own, self[.watermark(user, key, .deleted)])
    }

    /// The facts that are lower in a later state of the log.
    func lowered(in later: DiskFacts) -> [Name] { levels.compactMap { later[$0.key] < $0.value ? $0.key : nil } }

    /// What a record states; `nil` for messages, and for marks that end by themselves.
    static func fact(of record: ReplicaRecord) -> (name: Name, level: Level)? {
        switch record {
        case .register(let key, let state):
            return (.register(key), Level(ballot: state.accepted))
        case .watermark(let mark):
            if case .missed = mark.reader { return nil }
            return (.watermark(mark.user, mark.key, mark.reader), Level(number: mark.upTo))
        case .receipt(let receipt):
            let level = Level(number: max(receipt.progress.deliveredUpTo, receipt.progress.erasedUpTo))
            return (.receipt(receipt.user, receipt.key, reader: receipt.reader), level)
        default:
            return nil
        }
    }
}
