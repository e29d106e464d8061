import RoostCore
import RoostLog

/// An open segment file. Damage is reported as ``StorageError/log(_:_:)``.
///
/// Bytes that are cut off, or that the disk cannot read, are read as a filler. So they fail their checksum like any
/// other damage, and the blocks around them stay readable.
struct SegmentFile {
    let name: SegmentName
    /// `nil` if the file is gone.
    private let file: OpenFile?
    private let files: any FileSystem
    /// The key of an encrypted segment.
    private(set) var key: SegmentKey?

    /// The size of the first read of a block. Most blocks are small and fit completely.
    private static let firstReadBytes = 4096
    private static let pageBytes: Int = 4096
    /// The most bytes of one call, so that a slow disk does not seem to hang.
    private static let callBytes: Int = 1024 * 1024
    private static let filler: UInt8 = 0xA5

    init(_ name: SegmentName, key: SegmentKey?, in directory: String, _ files: any FileSystem) throws(StorageError) {
        self.name = name
        self.key = key
        self.files = files
        file = try unlessLost { () throws(StorageError) in try files.open(directory + "/" + name.fileName, .read) }
    }

    var exists: Bool { file != nil }

    func close() {
        if let file { files.close(file) }
    }

    func dropFromCache() {
        file?.dropFromCache()
    }

    func size() throws(StorageError) -> Int {
        guard let file else { return 0 }
        return try files.size(of: file)
    }

    func header() throws(StorageError) -> SegmentHeader {
        let bytes = try read(0..<LogFormat.segmentHeaderBytes)
        return try parse(bytes) { bytes throws(LogError) in try SegmentHeader(decoding: bytes, name: name) }
    }

    /// Finds the segment's key and checks it. Usually that takes only the header and the first block.
    mutating func findKey(in keyring: Keyring?) throws(StorageError) {
        do throws(StorageError) {
            guard let id = try header().key else { return }
            key = keyring?[id].map { SegmentKey($0, for: name) }
            guard key != nil else { throw .log(name, .keyMissing(id)) }
            _ = try records(at: LogFormat.segmentHeaderBytes)
        } catch .log {
            try findKey(in: keyring, for: try read(0..<size()))
        }
    }

    private mutating func findKey(in keyring: Keyring?, for bytes: [UInt8]) throws(StorageError) {
        key = try parse(bytes) { bytes throws(LogError) in try SegmentKey.find(for: bytes, of: name, in: keyring) }
    }

    /// Reads the footer of a sealed segment.
    func footer() throws(StorageError) -> SegmentFooter {
        let fileBytes = try size()
        guard fileBytes >= LogFormat.segmentHeaderBytes + LogFormat.endBlockBytes else { throw .log(name, .notSealed) }
        let end = try read(fileBytes - LogFormat.endBlockBytes..<fileBytes)
        let range = try parse(end) { bytes throws(LogError) in
            try SegmentFooter.range(endBlock: bytes, name: name, fileBytes: fileBytes)
        }
        let bytes = try read(range)
        return try parse(bytes) { bytes throws(LogError) in
            try SegmentFooter(block: bytes, name: name, offset: range.lowerBound, key: key)
        }
    }

    func index(at offset: Int) throws(StorageError) -> SegmentIndex {
        let bytes = try block(at: offset)
        return try parse(bytes) { bytes throws(LogError) in
            try SegmentIndex(block: bytes, name: name, offset: offset, key: key)
        }
    }

    func records(at offset: Int) throws(StorageError) -> RecordBlock {
        let bytes = try block(at: offset)
        return try parse(bytes) { bytes throws(LogError) in
            let header = try BlockHeader(decoding: bytes, name: name, offset: offset)
            let stored = UnsafeRawBufferPointer(rebasing: bytes[LogFormat.blockHeaderBytes...])
            return try header.records(from: stored, key: key)
        }
    }

    /// Scans the whole segment block by block.
    func scan(isLast: Bool, synced: SegmentExtent?, _ visit: (RecordBlock) -> Void) throws(StorageError) -> SegmentScan
    {
        let (bytes, hasFailed) = try salvage(0..<max(try size(), synced?.bytes ?? 0))
        // An end that the disk cannot read is not torn.
        return try scan(bytes, isLast: isLast && !hasFailed, synced: synced, visit)
    }

    /// Finds the key and scans the segment with one read, because another process may be writing its header.
    mutating func scan(
        with keyring: Keyring?, isLast: Bool, synced: SegmentExtent?, _ visit: (RecordBlock) -> Void
    ) throws(StorageError) -> SegmentScan {
        let (bytes, hasFailed) = try salvage(0..<max(try size(), synced?.bytes ?? 0))
        try findKey(in: keyring, for: bytes)
        return try scan(bytes, isLast: isLast && !hasFailed, synced: synced, visit)
    }

    /// The unreadable parts of a segment that the start has accepted, or that this process has written.
    func corruptions(within extent: SegmentExtent) throws(StorageError) -> [LogCorruption] {
        let bytes: [UInt8] = try read(0..<extent.bytes)
        do throws(StorageError) {
            return try scan(bytes, isLast: false, synced: extent) { _ in }.corruptions
        } catch {
            // Another file's header has taken the place of its own.
            let blank = [UInt8](repeating: SegmentFile.filler, count: LogFormat.segmentHeaderBytes)
            return try scan(blank + bytes.dropFirst(blank.count), isLast: false, synced: extent) { _ in }.corruptions
        }
    }

    private func scan(
        _ bytes: [UInt8], isLast: Bool, synced: SegmentExtent?, _ visit: (RecordBlock) -> Void
    ) throws(StorageError) -> SegmentScan {
        try parse(bytes) { bytes throws(LogError) in
            try SegmentScan(bytes, of: name, key: key, isLast: isLast, synced: synced, visit: visit)
        }
    }

    /// Verifies the blocks in about `bytes` of a segment of `length`, at least one, until `take` refuses a later one.
    /// Returns the offset of the next block; `nil` after the last. It throws for damage outside of `skipped`.
    func walk(
        from offset: Int, bytes: Int, of length: Int, skipping skipped: [Range<Int>] = [],
        _ take: (RecordBlock) -> Bool
    ) throws(StorageError) -> Int? {
        let first: Int = max(offset, LogFormat.segmentHeaderBytes)
        let start: Int = skipped.filter { $0.contains(first) }.map(\.upperBound).max() ?? first
        guard start < length else { return nil }
        let end: Int = min(length, start + bytes)
        let next: Int = try parse(try read(start..<end)) { piece throws(LogError) in
            var blocks = BlockWalk(piece, at: start, of: name, key: key, isLastPiece: end == length)
            while true {
                switch blocks.next() {
                case .records(let block): if !take(block) { return block.header.offset }
                case .index, .footer, .end: continue
                case .bad(let range): if !skipped.cover(range) { throw .payloadDamaged }
                case .exhausted(let offset): return offset
                }
            }
        }
        guard next > start else { return try walk(from: start, bytes: 2 * bytes, of: length, skipping: skipped, take) }
        return next < length ? next : nil
    }

    private func read(_ range: Range<Int>) throws(StorageError) -> [UInt8] { try salvage(range).bytes }

    /// Reads a range in steps, and a step that fails page by page.
    private func salvage(
        _ range: Range<Int>, step: Int = SegmentFile.callBytes
    ) throws(StorageError) -> (bytes: [UInt8], hasFailed: Bool) {
        guard let file else { return ([UInt8](repeating: SegmentFile.filler, count: range.count), true) }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(range.count)
        var hasFailed: Bool = false
        while bytes.count < range.count {
            let start: Int = range.lowerBound + bytes.count
            let end: Int = min(range.upperBound, start - start % step + step)
            do throws(StorageError) {
                bytes += try files.read(file, in: start..<end)
            } catch {
                guard error.isLossOfBytes else { throw error }
                let pages = step > SegmentFile.pageBytes ? try salvage(start..<end, step: SegmentFile.pageBytes) : nil
                bytes += pages?.bytes ?? []
                hasFailed = hasFailed || pages?.hasFailed != false
            }
            bytes += [UInt8](repeating: SegmentFile.filler, count: end - range.lowerBound - bytes.count)
        }
        return (bytes, hasFailed)
    }

    /// Reads a block with its header. Bytes of later blocks may follow.
    private func block(at offset: Int) throws(StorageError) -> [UInt8] {
        let first = try read(offset..<offset + SegmentFile.firstReadBytes)
        let end = try parse(first) { bytes throws(LogError) in
            try BlockHeader(decoding: bytes, name: name, offset: offset).end
        }
        return end - offset <= first.count ? first : try read(offset..<end)
    }

    private func parse<Result>(
        _ bytes: [UInt8], _ body: (UnsafeRawBufferPointer) throws(LogError) -> Result
    ) throws(StorageError) -> Result {
        do throws(LogError) {
            return try bytes.withUnsafeBufferPointer { bytes throws(LogError) in
                try body(UnsafeRawBufferPointer(bytes))
            }
        } catch {
            throw .log(name, error)
        }
    }
}
