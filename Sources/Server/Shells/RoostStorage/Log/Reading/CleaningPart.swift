import RoostCore
import RoostLog
import RoostServerCore

/// A part of a segment that is being cleaned: as many complete blocks as fit into one piece and one short step.
struct CleaningPart {
    let records: [StoredRecord]
    /// The offset of the next part; `nil` after the last.
    let next: Int?

    /// Reads up to `bytes` of the file, or more if the first block is larger. It skips only the damage in `state`.
    init(of segment: SegmentFile, _ state: SegmentState, from offset: Int, bytes: Int) throws(StorageError) {
        var records: [StoredRecord] = []
        var work = 0
        next = try segment.walk(from: offset, bytes: bytes, of: state.extent.bytes, skipping: state.damage) { block in
            work += block.cleaningWork
            guard records.isEmpty || work <= CleanerPolicy.partWorkMax else { return false }
            for place in 0..<block.count { records.append(block.stored(at: place, in: segment.name.number)) }
            return true
        }
        self.records = records
    }
}
