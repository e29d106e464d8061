import RoostCore
import RoostMessages
import RoostServerCore

/// A shard's start: two passes over the log, each oldest first. Both throw for a record that this version cannot read.
extension ShardMachine {
    /// The first pass, which needs only the bundles.
    public mutating func preview(
        slot: Slot, kind: UInt8, head: [UInt8], bodyBytes: Int, at location: LogLocation
    ) throws(ByteReaderError) {
        guard kind == ReplicaRecord.Kind.bundle.rawValue,
            case .bundle(let head) = try ReplicaRecord(kind: kind, head: head)
        else { return }
        replica.preview(head, of: slot, bodyBytes: bodyBytes, at: location)
    }

    /// The second pass, which needs all other records. `readBundle` returns the body of an earlier record. If it
    /// returns `nil`, the shell must report that record as damaged.
    public mutating func replay(
        slot: Slot, kind: UInt8, head: [UInt8], bodyBytes: Int, at location: LogLocation,
        readBundle: (LogLocation) -> [UInt8]? = { _ in nil }
    ) throws(ByteReaderError) {
        var record: ReplicaRecord
        do throws(ByteReaderError) {
            record = try ReplicaRecord(kind: kind, head: head)
        } catch {
            guard try ReplicaRecord.namesUserOfDots(kind: kind, head: head) else { throw error }
            return
        }
        if case .fanOut(var fanOut) = record {
            // The node may have had a different number of shards when this was written.
            fanOut.recipients.removeAll { $0.slot.shard(of: shardCount) != shard }
            record = .fanOut(fanOut)
        }
        replica.replay(record, of: slot, bodyBytes: bodyBytes, at: location, readBundle: readBundle)
        if replica.takeInvalidBundle() { throw .invalidValue(field: "bundle") }
    }

    /// Finishes the replay and reports which log records are dead.
    public mutating func replayed(
        readBundle: (LogLocation) -> [UInt8]? = { _ in nil }, into actions: inout [ShardAction]
    ) {
        replica.replayed(readBundle: readBundle, into: &actions)
        reportLosses(into: &actions)
    }
}
