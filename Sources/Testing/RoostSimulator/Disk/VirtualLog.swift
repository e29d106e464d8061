import RoostCore
import RoostLog
import RoostServerCore

/// A node's log on its virtual disk: segment files, byte for byte in the format of the log. When the node dies,
/// unsynced data is lost from some sector on, and the rest of that write may be zeros or garbage.
///
/// A class, because the writer of a segment owns buffers and cannot be copied. Each simulation has its own.
final class VirtualLog {
    /// A position in the log: all lower segments, and this many bytes of this one.
    struct Position: Comparable, Sendable {
        var segment: UInt32
        var bytes: Int

        static func < (left: Position, right: Position) -> Bool {
            (left.segment, left.bytes) < (right.segment, right.bytes)
        }
    }

    /// One record with its location and the end of its block.
    struct Stored: Sendable {
        let location: LogLocation
        let record: LogRecord
        let end: Int
        /// The next sequence number after the record.
        let next: UInt64
    }

    /// One file.
    struct Segment: Sendable {
        let name: SegmentName
        var bytes: [UInt8] = []
        var records: [Stored] = []
        var isSealed = false
        var accountedBytes = 0
        var deadBytes = 0
        /// Records whose writes have not been confirmed. The cleaner waits for these, as in production.
        var unanswered = 0
        var damage = SegmentDamage()
        /// The file was removed. Its bytes are read as a filler.
        var isMissing: Bool = false
        /// A start has not found the file, so the cleaner has nothing to offer.
        var isGone: Bool = false
    }

    static let sectorBytes = 512
    private static let filler: UInt8 = 0xA5

    private let node: NodeID
    private let segmentRecords: Int
    private(set) var segments: [Segment] = []
    private var writer: SegmentWriter?
    private var nextLSN: UInt64 = 1
    /// The position up to which the log is on stable storage.
    private(set) var synced = Position(segment: 0, bytes: 0)
    /// The sequence number after the last record on stable storage.
    private(set) var durablePosition: UInt64 = 1
    /// The position in the header of a segment that production has already begun and this log has not: production
    /// begins a new one as soon as the last is full.
    private var headerPosition: UInt64 = 1
    /// The segments in which reads have met damage.
    private var failedReads: Set<UInt32> = []

    init(node: NodeID, segmentRecords: Int) {
        self.node = node
        self.segmentRecords = segmentRecords
    }

    /// A copy of the current files, synced or not.
    func copied() -> VirtualLog {
        let copy = VirtualLog(node: node, segmentRecords: segmentRecords)
        copy.segments = segments
        copy.synced = synced
        copy.nextLSN = nextLSN
        copy.durablePosition = durablePosition
        copy.headerPosition = headerPosition
        return copy
    }

    /// The end of the log, synced or not.
    var end: Position { Position(segment: segments.last?.name.number ?? 0, bytes: segments.last?.bytes.count ?? 0) }

    var recordCount: Int { segments.reduce(0) { $0 + $1.records.count } }

    // MARK: Writing

    /// Begins a segment, at a start or when the last one is full.
    private func roll() {
        // Numbers of deleted segments are never used again.
        let number = max(segments.last?.name.number ?? 0, synced.segment) + 1
        // The tag only has to differ between files, so it need not be random.
        let id = UniqueID(high: node.high ^ UInt64(number) &* 0x9E37_79B9_7F4A_7C15, low: node.low)
        let header = SegmentHeader(number: number, id: id, node: node, firstLSN: nextLSN)
        writer = SegmentWriter(header: header)
        segments.append(Segment(name: header.name))
        flushWriter()
    }

    /// Writes a group of records to the cache, as one block.
    func write(_ records: [LogRecord]) -> [LogLocation] {
        if writer == nil { roll() }
        var locations: [LogLocation] = []
        let last = segments.count - 1
        for record in records {
            guard let location = writer?.append(record) else { preconditionFailure("a log without a segment") }
            locations.append(location)
        }
        writer?.finishBlock()
        flushWriter()
        let end = segments[last].bytes.count
        for (location, record) in zip(locations, records) {
            nextLSN += 1
            segments[last].records.append(Stored(location: location, record: record, end: end, next: nextLSN))
            segments[last].accountedBytes += record.countedBytes
        }
        segments[last].unanswered += records.count
        if segments[last].records.count >= segmentRecords { _ = seal(segments[last].name.number) }
        return locations
    }

    /// Ends a segment if it is the open one, and returns whether it was.
    func seal(_ number: UInt32) -> Bool {
        guard writer != nil, number == end.segment else { return false }
        writer?.seal()
        flushWriter()
        segments[segments.count - 1].isSealed = true
        writer = nil
        return true
    }

    /// Moves the writer's finished bytes to the file.
    private func flushWriter() {
        writer?.withPendingBytes { segments[segments.count - 1].bytes.append(contentsOf: $0) }
        writer?.pendingWritten()
    }

    /// Everything up to `position` is on stable storage. Returns the records that were not before.
    func sync(_ position: Position) -> [Stored] {
        guard position > synced else { return [] }
        var new: [Stored] = []
        for segment in segments.reversed() {
            let number = segment.name.number
            guard number >= synced.segment else { break }
            guard number <= position.segment else { continue }
            for stored in segment.records.reversed() {
                guard number > synced.segment || stored.end > synced.bytes else { break }
                if number < position.segment || stored.end <= position.bytes { new.append(stored) }
            }
        }
        synced = position
        durablePosition = max(durablePosition, new.first?.next ?? 0)
        return new.reversed()
    }

    // MARK: Dying and starting

    /// Power failure: unsynced data in the cache survives only up to some sector.
    func crash(random: inout SeededRandom) {
        writer = nil
        while let last = segments.last, last.name.number > max(synced.segment, 1), random.below(3) > 0 {
            segments.removeLast()
        }
        // If all later segments were deleted, the last one may end before the synced position.
        guard let last = segments.last, last.name.number >= synced.segment else { return }
        let kept = last.name.number == synced.segment ? synced.bytes : 0
        let loose = last.bytes.count - kept
        guard loose > 0 else { return }
        var cut = kept + random.below(loose + 1)
        if random.below(2) == 0 { cut = max(kept, cut / VirtualLog.sectorBytes * VirtualLog.sectorBytes) }
        let lost = last.bytes.count - cut
        segments[segments.count - 1].bytes.removeLast(lost)
        // The file may have grown before the data of its last sectors was written.
        switch random.below(3) {
        case 0: break
        case 1: segments[segments.count - 1].bytes.append(contentsOf: [UInt8](repeating: 0, count: lost))
        default:
            for _ in 0..<lost { segments[segments.count - 1].bytes.append(UInt8(truncatingIfNeeded: random.next())) }
        }
    }

    /// Reads the log as a start does: it cuts off a torn end and seals that segment. It reports no damaged block of a
    /// segment whose indexes are whole, because it takes the heads from there.
    func recover(_ visit: (Stored) -> Void) throws(LogError) -> [LogCorruption] {
        var corruptions: [LogCorruption] = []
        (nextLSN, failedReads) = (headerPosition, [])
        writer = nil
        for index in segments.indices {
            segments[index].damage.restart()
            let found: [LogCorruption] = segments[index].isMissing ? giveUp(at: index) : try survey(at: index)
            corruptions += segments[index].damage.report(found)
            segments[index].accountedBytes = segments[index].records.reduce(0) { $0 + $1.record.countedBytes }
            (segments[index].deadBytes, segments[index].unanswered, segments[index].isSealed) = (0, 0, true)
            for stored in segments[index].records { visit(stored) }
        }
        segments.removeAll { $0.bytes.isEmpty }
        // The last segments may have been deleted: their numbers are not used again.
        synced = max(synced, end)
        durablePosition = nextLSN
        return corruptions
    }

    private func giveUp(at index: Int) -> [LogCorruption] {
        let loss = LogCorruption(
            segment: segments[index].name.number, range: 0..<2 * Limits.segmentBytesMax, slots: .all, hasLostHeads: true
        )
        (segments[index].records, segments[index].isGone) = ([], true)
        segments[index].damage.update([loss])
        return [loss]
    }

    /// Finds the records that a start replays of a segment, and the damage that it reports.
    private func survey(at index: Int) throws(LogError) -> [LogCorruption] {
        let segment: Segment = segments[index]
        let number: UInt32 = segment.name.number
        // A real log always keeps the header of a later segment, even if that has no records.
        let isLast: Bool = index == segments.count - 1 && number >= synced.segment
        // Without the noted length, which a power failure may undo, a whole log must recover too.
        let noted: SegmentExtent? = segment.damage.unreadable.isEmpty ? nil : syncedExtent(of: segment)
        var blocks: [RecordBlock] = []
        let scan = try VirtualLog.scan(segment, isLast: isLast, synced: noted) { blocks.append($0) }
        segments[index].bytes.removeLast(scan.tornBytes)
        segments[index].damage.update(scan.corruptions)
        nextLSN = max(nextLSN, scan.nextLSN)
        if !scan.corruptions.isEmpty, scan.header != nil, scan.isSealed,
            scan.footer?.indexOffsets.allSatisfy(segments[index].damage.spares) == true
        {
            return []
        }
        segments[index].records = blocks.flatMap { block in
            (0..<block.count).map { place in
                Stored(
                    location: block.location(of: place, in: number), record: block.record(at: place),
                    end: block.header.end, next: block.header.lsn + UInt64(place) + 1)
            }
        }
        if isLast, !scan.isSealed, !blocks.isEmpty, scan.corruptions.isEmpty, let header = scan.header {
            var ending = SegmentWriter(resuming: header, at: scan.validBytes)
            for block in blocks { ending.adopt(block) }
            ending.seal()
            ending.withPendingBytes { segments[index].bytes.append(contentsOf: $0) }
        }
        return scan.corruptions.map {
            LogCorruption(segment: number, range: $0.range, slots: $0.slots, hasLostHeads: $0.slots != .these([]))
        }
    }

    private static func scan(
        _ segment: Segment, isLast: Bool, synced: SegmentExtent?, visit: (RecordBlock) -> Void
    ) throws(LogError) -> SegmentScan {
        // `withUnsafeBytes` does not pass typed throws through a visitor that does not throw, so this uses a result.
        let result: Result<SegmentScan, LogError> = segment.bytes.withUnsafeBytes { buffer in
            do throws(LogError) {
                return .success(try SegmentScan(buffer, of: segment.name, isLast: isLast, synced: synced, visit: visit))
            } catch {
                return .failure(error)
            }
        }
        return try result.get()
    }

    // MARK: Reading and cleaning

    /// The body of a record; `nil` when its segment is gone, or its block is damaged.
    func body(at location: LogLocation) -> [UInt8]? {
        guard let segment = segments.first(where: { $0.name.number == location.segment }) else { return nil }
        guard segment.damage.spares(Int(location.blockOffset)) else {
            failedReads.insert(location.segment)
            return nil
        }
        return segment.records.first { $0.location == location }?.record.body
    }

    /// The node has been told the locations of these records. Returns whether their segment may now be emptied.
    func answered(_ locations: [LogLocation]) -> Bool {
        guard let number = locations.first?.segment,
            let index = segments.firstIndex(where: { $0.name.number == number })
        else { return false }
        segments[index].unanswered -= locations.count
        return segments[index].isSealed && segments[index].unanswered == 0
    }

    func release(segment: UInt32, bytes: UInt32) {
        guard let index = segments.firstIndex(where: { $0.name.number == segment }) else { return }
        segments[index].deadBytes += Int(bytes)
    }

    /// The next segment to empty, by the rule of production.
    func victim(policy: CleanerPolicy) -> Segment? {
        let usages = segments.filter { $0.isSealed && $0.unanswered == 0 && !$0.damage.isUnderRepair }.map {
            CleanerPolicy.Usage(
                segment: $0.name.number, accountedBytes: $0.accountedBytes, deadBytes: $0.deadBytes)
        }
        guard let number = policy.victim(among: usages, newest: end.segment, isSpaceShort: false) else { return nil }
        return segments.first { $0.name.number == number }
    }

    func delete(segment: UInt32) {
        headerPosition = durablePosition
        segments.removeAll { $0.name.number == segment }
    }

    /// The bytes in full segments, and how many of them are messages.
    var sealedBytes: (messages: Int, all: Int) {
        var messages = 0
        var all = 0
        for segment in segments where segment.isSealed && !segment.damage.isUnderRepair {
            all += segment.accountedBytes
            for stored in segment.records { messages += stored.record.messageBytes }
        }
        return (messages, all)
    }

    // MARK: Damage

    /// Whether every block is readable.
    var isWhole: Bool { segments.allSatisfy(\.damage.unreadable.isEmpty) }

    func isWhole(_ location: LogLocation) -> Bool {
        segments.first { $0.name.number == location.segment }?.damage.spares(Int(location.blockOffset)) ?? true
    }

    func isUnderRepair(_ number: UInt32) -> Bool {
        segments.contains { $0.name.number == number && $0.damage.isUnderRepair }
    }

    /// The segments with damage that the process has not met.
    var unnoticedSegments: [UInt32] { segments.compactMap { $0.damage.unnoticed.isEmpty ? nil : $0.name.number } }

    /// The records on stable storage that a start would replay, or that this process has written.
    var syncedRecords: [Stored] {
        segments.flatMap { segment in segment.records.prefix { $0.end <= syncedBytes(of: segment) } }
    }

    var wholeRecords: [Stored] { syncedRecords.filter { isWhole($0.location) } }

    func syncedBytes(of segment: Segment) -> Int {
        if segment.name.number == synced.segment { return synced.bytes }
        return segment.name.number < synced.segment ? segment.bytes.count : 0
    }

    private func syncedExtent(of segment: Segment) -> SegmentExtent {
        extent(of: segment, bytes: syncedBytes(of: segment))
    }

    private func extent(of segment: Segment, bytes: Int) -> SegmentExtent {
        SegmentExtent(
            bytes: bytes, records: segment.damage.hasLostHeads ? nil : segment.records.count { $0.end <= bytes })
    }

    func suffer(_ injury: Injury, random: inout SeededRandom) throws(LogError) {
        guard let index = segments.firstIndex(where: { $0.name.number == injury.segment }) else { return }
        // Production notes the position in another file.
        headerPosition = durablePosition
        if injury.kind == .file {
            segments[index].isMissing = true
            segments[index].bytes = [UInt8](repeating: VirtualLog.filler, count: segments[index].bytes.count)
        } else {
            // A second change of a byte could undo the first.
            for place in injury.ranges.joined() where segments[index].damage.spares(place) {
                segments[index].bytes[place] ^= 1 << UInt8(random.below(8))
            }
        }
        let found: [LogCorruption] = try corruptions(in: segments[index], upTo: syncedBytes(of: segments[index]))
        segments[index].damage.update(found)
    }

    /// Scans a segment of a running node, and returns the damage that is new to it.
    func examine(_ number: UInt32) throws(LogError) -> [LogCorruption] {
        guard let index = segments.firstIndex(where: { $0.name.number == number }) else { return [] }
        let found: [LogCorruption] = try corruptions(in: segments[index], upTo: segments[index].bytes.count)
        segments[index].damage.update(found)
        return segments[index].damage.report(found)
    }

    private func corruptions(in segment: Segment, upTo length: Int) throws(LogError) -> [LogCorruption] {
        var part: Segment = segment
        part.bytes.removeLast(part.bytes.count - length)
        return try VirtualLog.scan(part, isLast: false, synced: extent(of: segment, bytes: length)) { _ in }.corruptions
    }

    func takeFailedReads() -> [UInt32] { exchange(&failedReads, with: []).sorted() }

    /// The lost records of a damaged segment are stored elsewhere in the log again. Its readable records can now be
    /// moved, and it can be deleted.
    func repaired(segment: UInt32) {
        guard let index = segments.firstIndex(where: { $0.name.number == segment }) else { return }
        segments[index].damage.repaired()
        segments[index].deadBytes = segments[index].accountedBytes
    }
}
