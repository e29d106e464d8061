import RoostCore
import RoostLog
import RoostServerCore

/// Synced bytes of one segment that a disk is about to damage.
struct Injury: Sendable {
    /// What is hit.
    enum Kind: String, CaseIterable, Sendable {
        /// One block. The index of a sealed segment still has its heads.
        case body
        /// One block, and the index or footer too.
        case heads
        /// The index, the footer or the end block. No record is lost.
        case index
        /// Any bytes, up to a sector's length.
        case sector
        /// The whole file disappears.
        case file
    }

    let kind: Kind
    let segment: UInt32
    let ranges: [Range<Int>]
    /// The records that are readable now, and will not be.
    let records: [VirtualLog.Stored]

    /// Hits the block at `aim`, or any. It is `nil` if there is no such block on stable storage.
    init?(to log: VirtualLog, at aim: LogLocation?, random: inout SeededRandom) {
        let whole: [VirtualLog.Stored] = log.wholeRecords
        guard let target = whole.filter({ aim == nil || $0.location == aim }).randomElement(using: &random),
            let file = log.segments.first(where: { $0.name.number == target.location.segment }),
            let lastEnd = file.records.last?.end
        else { return nil }
        let length: Int = log.syncedBytes(of: file)
        let hasIndex: Bool = file.isSealed && length == file.bytes.count && lastEnd < length
        let kinds: [Kind] = hasIndex ? [.body, .body] + Kind.allCases : [.body, .body, .sector]
        func byte(in range: Range<Int>) -> Range<Int> {
            let place: Int = range.lowerBound + random.below(range.count)
            return place..<place + 1
        }
        let block: Range<Int> = Int(target.location.blockOffset)..<target.end
        kind = kinds[random.below(kinds.count)]
        let ranges: [Range<Int>]
        switch kind {
        case .body: ranges = [byte(in: block)]
        case .heads: ranges = [byte(in: block), byte(in: lastEnd..<length)]
        case .index: ranges = [byte(in: lastEnd..<length)]
        case .sector:
            let first: Int = byte(in: 0..<length).lowerBound
            ranges = [first..<min(first + 1 + random.below(VirtualLog.sectorBytes), length)]
        case .file: ranges = [0..<length]
        }
        (segment, self.ranges) = (file.name.number, ranges)
        records = whole.filter { stored in
            stored.location.segment == file.name.number
                && ranges.contains { $0.overlaps(Int(stored.location.blockOffset)..<stored.end) }
        }
    }
}
