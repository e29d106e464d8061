import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Where the log has a body: as that of a record, or as a part of it.
struct BodyPlace: Hashable, Sendable {
    let location: LogLocation
    let range: Range<Int>?

    init(_ location: LogLocation, range: Range<Int>? = nil) { (self.location, self.range) = (location, range) }
}

/// Reads bodies, wherever they are.
extension ReplicaMachine {
    /// A read that the log has not answered.
    struct Read: Sendable {
        let purpose: ReadPurpose
        /// For each body: which record of the answer has it, and where.
        fileprivate let parts: [(record: Int, range: Range<Int>?)]

        func bodies(in records: [[UInt8]?]) -> [[UInt8]?] {
            parts.map { part in
                guard part.record < records.count, let record = records[part.record] else { return nil }
                guard let range = part.range else { return record }
                return range.upperBound <= record.count ? Array(record[range]) : nil
            }
        }
    }

    func place(of location: LogLocation, for user: Address) -> BodyPlace {
        guard let range = location.rangeInBundle, let index = entries.index(forKey: user),
            let row = bundles[user.whole, in: entries.values[index].slot]
        else { return BodyPlace(location) }
        return BodyPlace(row.location, range: range)
    }

    func places(of messages: [PendingMessage], for user: Address) -> [BodyPlace] {
        messages.compactMap(\.location).map { place(of: $0, for: user) }
    }

    /// Asks the log for bodies. Each record is read once.
    mutating func read(_ places: [BodyPlace], for purpose: ReadPurpose, into actions: inout [ShardAction]) {
        var records: OrderedSet<LogLocation> = []
        let token: UInt64 = newToken()
        reads[token] = Read(purpose: purpose, parts: places.map { (records.append($0.location).index, $0.range) })
        actions.append(.read(records.elements, token: token))
    }
}
