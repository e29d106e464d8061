import RoostCore
import RoostLog
import RoostServerCore

/// A part of a segment that is being cleaned: as many complete blocks as fit into one piece and one short step.
struct CleaningPart {
    private(set) var records: [StoredRecord] = []
    /// The offset of the next part; `nil` after the last.
    private(set) var next: Int?

    /// Reads up to `bytes` of the file, or more if the first block is larger.
    init(of segment: SegmentFile, from offset: Int, bytes: Int, skipsDamage: Bool) throws(StorageError) {
        let start = max(offset, LogFormat.segmentHeaderBytes)
        var pieceBytes = bytes
        repeat {
            try read(segment, from: start, pieceBytes: pieceBytes, skipsDamage: skipsDamage)
            pieceBytes *= 2
        } while next == start
    }

    private mutating func read(
        _ segment: SegmentFile, from start: Int, pieceBytes: Int, skipsDamage: Bool
    ) throws(StorageError) {
        next = nil
        let fileBytes = try segment.files.size(of: segment.file)
        let end = min(fileBytes, start + pieceBytes)
        guard start < end else { return }
        let bytes = try segment.files.read(segment.file, in: start..<end)
        let damaged = bytes.withUnsafeBytes { bytes -> Bool in
            var walk = BlockWalk(bytes, at: start, of: segment.name, key: segment.key, isLastPiece: end == fileBytes)
            var work = 0
            while true {
                switch walk.next() {
                case .records(let block):
                    work += block.cleaningWork
                    guard records.isEmpty || work <= CleanerPolicy.partWorkMax else {
                        next = block.header.offset
                        return false
                    }
                    for place in 0..<block.count {
                        records.append(block.stored(at: place, in: segment.name.number))
                    }
                case .index, .footer, .end:
                    continue
                case .bad where skipsDamage:
                    continue
                case .bad:
                    return true
                case .exhausted(let offset):
                    next = offset < fileBytes ? offset : nil
                    return false
                }
            }
        }
        if damaged { throw .log(segment.name, .payloadDamaged) }
    }
}
