import RoostCore
import RoostLog

/// An open segment file. Damage is reported as ``StorageError/log(_:_:)``.
struct SegmentFile {
    let name: SegmentName
    let file: OpenFile
    let files: any FileSystem
    /// The key of an encrypted segment.
    private(set) var key: SegmentKey?

    /// The size of the first read of a block. Most blocks are small and fit completely.
    private static let firstReadBytes = 4096

    init(_ name: SegmentName, key: SegmentKey?, in directory: String, _ files: any FileSystem) throws(StorageError) {
        self.name = name
        self.key = key
        self.files = files
        file = try files.open(directory + "/" + name.fileName, .read)
    }

    func close() {
        files.close(file)
    }

    func header() throws(StorageError) -> SegmentHeader {
        let bytes = try files.read(file, in: 0..<LogFormat.segmentHeaderBytes)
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
            try findKey(in: keyring, for: try files.contents(of: file))
        }
    }

    private mutating func findKey(in keyring: Keyring?, for bytes: [UInt8]) throws(StorageError) {
        key = try parse(bytes) { bytes throws(LogError) in try SegmentKey.find(for: bytes, of: name, in: keyring) }
    }

    /// Reads the footer of a sealed segment.
    func footer() throws(StorageError) -> SegmentFooter {
        let fileBytes = try files.size(of: file)
        guard fileBytes >= LogFormat.segmentHeaderBytes + LogFormat.endBlockBytes else { throw .log(name, .notSealed) }
        let end = try files.read(file, in: fileBytes - LogFormat.endBlockBytes..<fileBytes)
        let range = try parse(end) { bytes throws(LogError) in
            try SegmentFooter.range(endBlock: bytes, name: name, fileBytes: fileBytes)
        }
        let bytes = try files.read(file, in: range)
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
    func scan(isLast: Bool, _ visit: (RecordBlock) -> Void) throws(StorageError) -> SegmentScan {
        try scan(try files.contents(of: file), isLast: isLast, visit)
    }

    /// Finds the key and scans the segment with one read, because another process may be writing its header.
    mutating func scan(
        with keyring: Keyring?, isLast: Bool, _ visit: (RecordBlock) -> Void
    ) throws(StorageError) -> SegmentScan {
        let bytes = try files.contents(of: file)
        try findKey(in: keyring, for: bytes)
        return try scan(bytes, isLast: isLast, visit)
    }

    private func scan(
        _ bytes: [UInt8], isLast: Bool, _ visit: (RecordBlock) -> Void
    ) throws(StorageError) -> SegmentScan {
        try parse(bytes) { bytes throws(LogError) in
            try SegmentScan(bytes, of: name, key: key, isLast: isLast, visit: visit)
        }
    }

    /// Reads a block with its header. Bytes of later blocks may follow.
    private func block(at offset: Int) throws(StorageError) -> [UInt8] {
        let first = try files.read(file, in: offset..<offset + SegmentFile.firstReadBytes)
        let end = try parse(first) { bytes throws(LogError) in
            try BlockHeader(decoding: bytes, name: name, offset: offset).end
        }
        return end - offset <= first.count ? first : try files.read(file, in: offset..<end)
    }

    private func parse<Result>(
        _ bytes: [UInt8], _ body: (UnsafeRawBufferPointer) throws(LogError) -> Result
    ) throws(StorageError) -> Result {
        do throws(LogError) {
            return try bytes.reading(body)
        } catch {
            throw .log(name, error)
        }
    }
}
