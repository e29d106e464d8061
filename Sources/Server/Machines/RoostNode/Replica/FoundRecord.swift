import RoostCore
import RoostMessages
import RoostServerCore

/// A record that the cleaner has found, in a segment or inside a bundle. Its body is only copied if it is live.
struct FoundRecord: Sendable {
    private enum Body: Sendable {
        case stored(StoredRecord)
        case inBundle(ArraySlice<UInt8>)
    }

    let record: ReplicaRecord
    let slot: Slot
    let location: LogLocation
    private let source: Body

    /// `nil` if this version cannot read the record, in which case it was never replayed either.
    init?(_ stored: StoredRecord) {
        do throws(ByteReaderError) {
            record = try ReplicaRecord(kind: stored.kind, head: stored.head)
        } catch {
            return nil
        }
        (slot, location, source) = (stored.slot, stored.location, .stored(stored))
    }

    init(_ item: AccountBundle.Item, in bundle: [UInt8], slot: Slot) {
        let range: Range<Int> = if case .inside(let range) = item.body { range } else { 0..<0 }
        (self.slot, location, source) = (slot, .inBundle(range), .inBundle(bundle[range]))
        // A reference is live if the record with the body does not name this mailbox.
        if case .outside(let body, _) = item.body, case .message(let head) = item.record,
            let shared = ReplicaRecord.FanOutHead(head, author: item.author, slot: slot)
        {
            record = .sharing(shared, body: body)
        } else {
            record = item.record
        }
    }

    var body: [UInt8] {
        switch source {
        case .stored(let stored): stored.body
        case .inBundle(let bytes): Array(bytes)
        }
    }
}
