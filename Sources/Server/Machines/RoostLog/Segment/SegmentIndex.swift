import RoostCore
import RoostServerCore

/// One index block of a segment: the entries of the record blocks since the previous index.
///
/// For each block `offset varint | records varint`, then for each of its records `slot 2 | kind 1 | head length varint
/// | body length varint | head`.
public struct SegmentIndex: Equatable, Sendable {
    /// The entries of one record block.
    public struct Block: Equatable, Sendable {
        /// The block's offset in the segment.
        public let offset: Int
        /// Its records, in order.
        public let entries: [LogEntry]
    }

    /// A record whose head is still inside the index's bytes, so that skipping it allocates nothing.
    public struct Row: Equatable, Sendable {
        /// The slot.
        public let slot: Slot
        /// The kind.
        public let kind: UInt8
        let blockOffset: UInt32
        let place: UInt32
        let bodyBytes: UInt32
        let head: Range<Int>

        /// The record's location.
        public func location(in segment: UInt32) -> LogLocation {
            LogLocation(segment: segment, blockOffset: blockOffset, index: place)
        }
    }

    /// The indexed records, in file order.
    public private(set) var rows: [Row] = []
    private var bytes: [UInt8] = []

    /// A copy of the indexed blocks, in file order.
    public var blocks: [Block] {
        let starts: [Int] = rows.indices.filter { rows[$0].place == 0 } + [rows.count]
        return zip(starts, starts.dropFirst()).map { start, end in
            Block(offset: Int(rows[start].blockOffset), entries: rows[start..<end].map(entry))
        }
    }

    /// The accounted size of the records, see ``LogFormat/accountedBytes(kind:headBytes:bodyBytes:)``.
    public var accountedBytes: Int {
        rows.reduce(0) {
            $0 + LogFormat.accountedBytes(kind: $1.kind, headBytes: $1.head.count, bodyBytes: Int($1.bodyBytes))
        }
    }

    /// A copy of one of the ``rows``, with its head.
    public func entry(of row: Row) -> LogEntry {
        LogEntry(slot: row.slot, kind: row.kind, head: Array(bytes[row.head]), bodyBytes: Int(row.bodyBytes))
    }

    /// Indexes blocks whose own index is missing or damaged.
    public init(of blocks: [RecordBlock]) {
        for block in blocks {
            for place in 0..<block.count {
                let entry = block.entry(at: place)
                rows.append(
                    Row(
                        slot: entry.slot, kind: entry.kind, blockOffset: UInt32(block.header.offset),
                        place: UInt32(place), bodyBytes: UInt32(entry.bodyBytes),
                        head: bytes.count..<bytes.count + entry.head.count))
                bytes += entry.head
            }
        }
    }

    /// Decodes an index block.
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
        guard header.type == .index else { throw .blockMisplaced }
        try self.init(decoding: try header.payload(from: payload(of: bytes), key: key), records: header.records)
    }

    init(decoding payload: [UInt8], records: Int) throws(LogError) {
        // The smallest entry takes five bytes, so a larger count cannot be true.
        guard records <= payload.count / 5,
            let rows = payload.withUnsafeBytes({ SegmentIndex.decode($0, records: records) })
        else { throw .payloadMalformed }
        self.rows = rows
        bytes = payload
    }

    private static func decode(_ payload: UnsafeRawBufferPointer, records: Int) -> [Row]? {
        var rows: [Row] = []
        rows.reserveCapacity(records)
        var reader = RawReader(payload)
        while reader.left > 0 {
            guard let offset = reader.varint(limit: Int(UInt32.max)), let count = reader.varint(limit: reader.left)
            else {
                return nil
            }
            for place in 0..<count {
                guard let slot = reader.slot(), let kind = reader.byte(),
                    let headBytes = reader.varint(limit: LogFormat.headBytesMax),
                    let bodyBytes = reader.varint(limit: LogFormat.longestBody(ofKind: kind)),
                    let start = reader.skip(headBytes)
                else { return nil }
                rows.append(
                    Row(
                        slot: slot, kind: kind, blockOffset: UInt32(offset), place: UInt32(place),
                        bodyBytes: UInt32(bodyBytes), head: start..<start + headBytes))
            }
        }
        return rows.count == records ? rows : nil
    }

    static func append(slot: Slot, kind: UInt8, head: [UInt8], bodyBytes: Int, to entries: inout RawBytes) {
        entries.appendFixed(slot.index)
        entries.append(kind)
        entries.appendVarint(head.count)
        entries.appendVarint(bodyBytes)
        entries.append(head)
    }
}
