import RoostCore
import RoostServerCore

/// Encodes records into the bytes of one segment. It does no I/O: the owner writes the bytes of
/// ``withPendingBytes(_:)`` to the file, in order, starting at the offset ``writtenBytes``.
///
/// Records collect in an open block; the location of each is known at once. The block ends when it is full, or when
/// ``finishBlock()`` ends the batch. Index blocks are added automatically.
public struct SegmentWriter: ~Copyable {
    /// The segment's header.
    public let header: SegmentHeader
    /// The number of bytes written to the file so far.
    public private(set) var writtenBytes = 0
    /// The number of records in the segment, including the open block.
    public private(set) var records = 0
    /// Their accounted size, see ``LogFormat/accountedBytes(kind:headBytes:bodyBytes:)``.
    public private(set) var accountedBytes = 0
    /// Whether the segment has been sealed.
    public private(set) var isSealed = false

    private var pending = RawBytes(capacity: 2 * Limits.blockBytesMax)
    private var block = RawBytes(capacity: Limits.blockBytesMax)
    private var blockRecords = 0
    private var blockHasBundle = false
    /// The open block's part of the index.
    private var blockIndex = RawBytes(capacity: 16 * 1024)
    private var index = RawBytes(capacity: indexBytesTarget)
    private var indexRecords = 0
    private var indexOffsets: [Int] = []
    private var isOfManySlots = false
    /// The usage of each slot, up to the highest slot with records.
    private var usage: [SegmentFooter.SlotUsage] = []
    private let compressor = LZ4Compressor()
    private var encryption: SegmentEncryption?

    /// The key of an encrypted segment.
    public var key: SegmentKey? { encryption?.key }

    /// An index block is written at this size: large enough to compress well, small enough to keep in memory.
    private static let indexBytesTarget = Limits.blockBytesMax / 2

    /// The sequence number of a log's first record.
    public static var firstLSN: UInt64 { 1 }

    /// Begins a segment. The header is the first pending output.
    public init(header: SegmentHeader, encryption: SegmentEncryption? = nil) {
        precondition(header.key == encryption?.key.id, "the header of \(header.name) names another key")
        self.encryption = encryption
        self.header = header
        header.encode(into: &pending)
    }

    /// Resumes after the last block of an unsealed segment, in order to seal it.
    /// - Parameters:
    ///   - header: the segment's header.
    ///   - length: the end of its last valid block.
    ///   - encryption: required if the header names a key.
    public init(resuming header: SegmentHeader, at length: Int, encryption: SegmentEncryption? = nil) {
        precondition(header.key == encryption?.key.id, "the header of \(header.name) names another key")
        self.encryption = encryption
        self.header = header
        writtenBytes = length
    }

    /// Counts a block that the segment already contains. Pass each block once, in order, before any append.
    public mutating func adopt(_ held: RecordBlock) {
        precondition(blockRecords == 0, "\(header.name) has records that were not written yet")
        for place in 0..<held.count {
            let entry = held.entry(at: place)
            SegmentIndex.append(
                slot: entry.slot, kind: entry.kind, head: entry.head, bodyBytes: entry.bodyBytes, to: &blockIndex)
            count(entry.slot, kind: entry.kind, headBytes: entry.head.count, bodyBytes: entry.bodyBytes)
        }
        addToIndex(offset: held.header.offset, records: held.count)
    }

    /// The current length of the segment in bytes, without the open block.
    public var length: Int { writtenBytes + pending.count }

    /// The uncompressed size of the open block's records.
    public var openBlockBytes: Int { block.count }

    /// The sequence number of the next record.
    public var nextLSN: UInt64 { header.firstLSN + UInt64(records) }

    /// Whether a record is within the format's limits.
    public static func accepts(_ record: LogRecord) -> Bool {
        record.head.count <= LogFormat.headBytesMax && record.body.count <= LogFormat.longestBody(ofKind: record.kind)
    }

    /// Appends a record, which must be within the limits, and returns its future location.
    public mutating func append(_ record: LogRecord) -> LogLocation {
        precondition(!isSealed, "\(header.name) is sealed")
        precondition(
            SegmentWriter.accepts(record), "a record of \(record.head.count) + \(record.body.count) bytes is too long")
        let recordBytesMax = record.head.count + record.body.count + 16
        let isBundle = record.kind == LogFormat.bundleKind
        let blockBytesMax = isBundle || blockHasBundle ? LogFormat.bundleBlockBytesMax : Limits.blockBytesMax
        if block.count + recordBytesMax > blockBytesMax { finishBlock() }
        if isBundle { blockHasBundle = true }
        let location = LogLocation(segment: header.number, blockOffset: UInt32(length), index: UInt32(blockRecords))
        RecordBlock.append(record, to: &block)
        SegmentIndex.append(
            slot: record.slot, kind: record.kind, head: record.head, bodyBytes: record.body.count, to: &blockIndex)
        count(record.slot, kind: record.kind, headBytes: record.head.count, bodyBytes: record.body.count)
        blockRecords += 1
        return location
    }

    private mutating func count(_ slot: Slot, kind: UInt8, headBytes: Int, bodyBytes: Int) {
        if LogFormat.isOfManySlots(kind: kind) { isOfManySlots = true }
        let place = Int(slot.index)
        while usage.count <= place {
            usage.append(SegmentFooter.SlotUsage(slot: Slot(usage.count), records: 0, accountedBytes: 0))
        }
        usage[place].records += 1
        usage[place].accountedBytes += LogFormat.accountedBytes(bodyBytes: bodyBytes)
        accountedBytes += LogFormat.accountedBytes(kind: kind, headBytes: headBytes, bodyBytes: bodyBytes)
        records += 1
    }

    /// Closes the open block, if it contains any record.
    public mutating func finishBlock() {
        guard blockRecords > 0 else { return }
        let offset = length
        appendBlock(.records, payload: block.bytes, lsn: nextLSN - UInt64(blockRecords), records: blockRecords)
        block.clear()
        let records = blockRecords
        blockRecords = 0
        blockHasBundle = false
        addToIndex(offset: offset, records: records)
    }

    private mutating func addToIndex(offset: Int, records: Int) {
        if index.count + blockIndex.count + 20 > Limits.blockBytesMax { finishIndex() }
        index.appendVarint(offset)
        index.appendVarint(records)
        index.append(blockIndex.bytes)
        indexRecords += records
        blockIndex.clear()
        if index.count >= SegmentWriter.indexBytesTarget { finishIndex() }
    }

    /// Seals the segment. It accepts no further records, and recovery then reads its footer and not its blocks.
    public mutating func seal() {
        precondition(!isSealed, "\(header.name) is sealed")
        finishBlock()
        finishIndex()
        let slots = usage.filter { $0.records > 0 } + (isOfManySlots ? [SegmentFooter.manySlots] : [])
        let footer = SegmentFooter(indexOffsets: indexOffsets, slots: slots, nextLSN: nextLSN)
        let footerOffset = length
        block.clear()
        footer.encode(into: &block)
        appendBlock(.footer, payload: block.bytes, lsn: nextLSN, records: 0)
        let endOffset = length
        block.clear()
        block.appendFixed(UInt32(footerOffset))
        block.appendFixed(UInt32(endOffset - footerOffset))
        appendBlock(.end, payload: block.bytes, lsn: nextLSN, records: 0)
        block.clear()
        isSealed = true
    }

    /// The bytes to write at the offset ``writtenBytes``.
    public func withPendingBytes<Result, Failure: Error>(
        _ body: (UnsafeRawBufferPointer) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try body(pending.bytes)
    }

    /// The number of bytes that wait to be written.
    public var pendingBytes: Int { pending.count }

    /// Marks all pending bytes as written.
    public mutating func pendingWritten() {
        writtenBytes += pending.count
        pending.clear()
    }

    private mutating func finishIndex() {
        guard indexRecords > 0 else { return }
        indexOffsets.append(length)
        appendBlock(.index, payload: index.bytes, lsn: nextLSN, records: indexRecords)
        index.clear()
        indexRecords = 0
    }

    private mutating func appendBlock(_ type: BlockType, payload: UnsafeRawBufferPointer, lsn: UInt64, records: Int) {
        let room = pending.room(LogFormat.blockHeaderBytes + payload.count + SegmentKey.overheadBytes)
        let target = UnsafeMutableRawBufferPointer(rebasing: room[LogFormat.blockHeaderBytes...])
        let usefulBytes = Int(Double(payload.count) * LogFormat.compressedShareMax)
        // If the space is too small, LZ4 gives up: the block is then not worth compressing.
        let useful = UnsafeMutableRawBufferPointer(rebasing: target[..<usefulBytes])
        let compressed = type == .end ? nil : compressor.compress(payload, into: useful)
        if compressed == nil { target.copyMemory(from: payload) }
        // The end block has a fixed size, and contains only the location of the footer.
        let isEncrypted = encryption != nil && type != .end
        let encoding = BlockHeader.Encoding(isCompressed: compressed != nil, isEncrypted: isEncrypted)
        let storedBytes = (compressed ?? payload.count) + encoding.overheadBytes
        let stored = UnsafeMutableRawBufferPointer(rebasing: target[..<storedBytes])
        var header = BlockHeader(
            type: type, encoding: encoding, storedBytes: storedBytes, decodedBytes: payload.count,
            tag: self.header.name.tag, lsn: lsn, records: records, offset: length, payloadChecksum: 0)
        if isEncrypted { encryption?.encrypt(stored, of: header) }
        header.payloadChecksum = CRC32C.checksum(UnsafeRawBufferPointer(stored))
        header.encode(into: UnsafeMutableRawBufferPointer(rebasing: room[..<LogFormat.blockHeaderBytes]))
        pending.commit(LogFormat.blockHeaderBytes + storedBytes)
    }
}
