import RoostCore

/// The end of a sealed segment: the locations of its indexes, and the usage of each slot.
public struct SegmentFooter: Equatable, Sendable {
    /// The usage of one slot in the segment.
    public struct SlotUsage: Equatable, Sendable {
        /// The slot.
        public let slot: Slot
        /// The number of its records.
        public internal(set) var records: Int
        /// Their size by ``LogFormat/accountedBytes(bodyBytes:)``, even for registers. Only older releases use it, and
        /// they count dead records that way.
        public internal(set) var accountedBytes: Int
    }

    /// The offsets of the index blocks.
    public let indexOffsets: [Int]
    /// The slots with records in the segment, in ascending order.
    public let slots: [SlotUsage]
    /// The sequence number after the segment's last record.
    public let nextLSN: UInt64

    /// Whether some records belong to slots that are not listed. The footer marks this with an entry for the last
    /// possible slot, without records.
    public var isOfManySlots: Bool { slots.last.map { $0.records == 0 } ?? false }

    /// The entry that marks this.
    static let manySlots = SlotUsage(slot: Slot(SlotCount.most.value - 1), records: 0, accountedBytes: 0)

    /// The number of records in the segment.
    public var records: Int { slots.reduce(0) { $0 + $1.records } }

    /// The sum of the slots' sizes.
    public var accountedBytes: Int { slots.reduce(0) { $0 + $1.accountedBytes } }

    func encode(into output: inout RawBytes) {
        output.appendFixed(nextLSN)
        output.appendVarint(indexOffsets.count)
        for offset in indexOffsets { output.appendFixed(UInt32(offset)) }
        output.appendVarint(slots.count)
        for usage in slots {
            output.appendFixed(usage.slot.index)
            output.appendVarint(usage.records)
            output.appendVarint(usage.accountedBytes)
        }
    }
}

extension SegmentFooter {
    init(decoding payload: [UInt8]) throws(LogError) {
        guard let footer = payload.withUnsafeBytes(SegmentFooter.decode) else { throw .payloadMalformed }
        self = footer
    }

    private static func decode(_ payload: UnsafeRawBufferPointer) -> SegmentFooter? {
        var reader = RawReader(payload)
        guard let nextLSN = reader.lsn(), let indexes = reader.varint(limit: payload.count / 4) else {
            return nil
        }
        var offsets: [Int] = []
        for _ in 0..<indexes {
            guard let offset = reader.fixed(UInt32.self) else { return nil }
            offsets.append(Int(offset))
        }
        guard let count = reader.varint(limit: SlotCount.most.value) else { return nil }
        var slots: [SlotUsage] = []
        for _ in 0..<count {
            guard let slot = reader.slot(), let records = reader.varint(limit: Int(UInt32.max)),
                let bytes = reader.varint(limit: Int(UInt32.max) * 2)
            else { return nil }
            slots.append(SlotUsage(slot: slot, records: records, accountedBytes: bytes))
        }
        return reader.left == 0 ? SegmentFooter(indexOffsets: offsets, slots: slots, nextLSN: nextLSN) : nil
    }

    /// Finds the footer block from the block that ends a sealed segment.
    /// - Parameters:
    ///   - bytes: the last ``LogFormat/endBlockBytes`` of the file.
    ///   - name: the segment.
    ///   - fileBytes: the length of the file.
    /// - Returns: the offsets of the footer block.
    /// - Throws: ``LogError/notSealed`` when there is no such block, or another error when it is damaged.
    public static func range(
        endBlock bytes: UnsafeRawBufferPointer, name: SegmentName, fileBytes: Int
    ) throws(LogError) -> Range<Int> {
        let offset = fileBytes - LogFormat.endBlockBytes
        guard offset >= LogFormat.segmentHeaderBytes, bytes.count == LogFormat.endBlockBytes else { throw .notSealed }
        let header: BlockHeader
        do throws(LogError) {
            header = try BlockHeader(decoding: bytes, name: name, offset: offset)
        } catch {
            throw .notSealed
        }
        guard header.type == .end, header.storedBytes == LogFormat.endPayloadBytes else { throw .notSealed }
        return try range(endPayload: try header.payload(from: payload(of: bytes), key: nil), endOffset: offset)
    }

    static func range(endPayload payload: [UInt8], endOffset: Int) throws(LogError) -> Range<Int> {
        let parts = payload.withUnsafeBytes { bytes -> (UInt32, UInt32)? in
            var reader = RawReader(bytes)
            guard let offset = reader.fixed(UInt32.self), let length = reader.fixed(UInt32.self) else { return nil }
            return reader.left == 0 ? (offset, length) : nil
        }
        guard let (footerOffset, footerBytes) = parts, Int(footerOffset) >= LogFormat.segmentHeaderBytes,
            Int(footerBytes) <= LogFormat.decodedBytesMax + LogFormat.blockHeaderBytes + SegmentKey.overheadBytes,
            Int(footerOffset) + Int(footerBytes) == endOffset
        else { throw .payloadMalformed }
        return Int(footerOffset)..<endOffset
    }

    /// Decodes the footer block.
    /// - Parameters:
    ///   - bytes: the block, including its header.
    ///   - name: the segment.
    ///   - offset: the block's offset in the segment.
    ///   - key: the segment's key; `nil` for a plain segment.
    /// - Throws: an error if the block is invalid.
    public init(
        block bytes: UnsafeRawBufferPointer, name: SegmentName, offset: Int, key: SegmentKey? = nil
    ) throws(LogError) {
        let header = try BlockHeader(decoding: bytes, name: name, offset: offset)
        guard header.type == .footer else { throw .blockMisplaced }
        try self.init(decoding: try header.payload(from: payload(of: bytes), key: key))
    }
}

/// The bytes after a block's header.
func payload(of block: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(rebasing: block[min(block.count, LogFormat.blockHeaderBytes)...])
}
