import RoostCore
import RoostServerCore

/// The decoded records of one block.
///
/// A record is encoded as `slot 2 | kind 1 | head length varint | body length varint | head | body`.
public struct RecordBlock: Sendable {
    /// The block's header.
    public let header: BlockHeader
    private let payload: [UInt8]
    private let records: [Extent]

    /// The location of a record's parts within the payload.
    private struct Extent {
        let slot: Slot
        let kind: UInt8
        let head: Range<Int>
        let body: Range<Int>
    }

    /// The number of records.
    public var count: Int { records.count }

    /// The approximate memory use, in bytes.
    public var memoryBytes: Int { payload.count + records.count * MemoryLayout<Extent>.stride + 96 }

    /// The accounted size of its records, see ``LogFormat/accountedBytes(kind:headBytes:bodyBytes:)``.
    public var accountedBytes: Int {
        records.reduce(0) {
            $0 + LogFormat.accountedBytes(kind: $1.kind, headBytes: $1.head.count, bodyBytes: $1.body.count)
        }
    }

    /// An estimate of what cleaning this block costs an event loop: 1 for each record, each KiB, and each recipient of
    /// a group's message. A recipient takes about 16 bytes of the head, and a record inside a bundle about 256.
    public var cleaningWork: Int {
        var work = records.count + payload.count / 1024
        for record in records {
            if LogFormat.isOfManySlots(kind: record.kind) { work += record.head.count / 16 }
            if record.kind == LogFormat.bundleKind { work += record.body.count / 256 }
        }
        return work
    }

    /// Parses a decoded payload.
    init(header: BlockHeader, payload: [UInt8]) throws(LogError) {
        self.header = header
        self.payload = payload
        guard let records = payload.withUnsafeBytes({ RecordBlock.extents(of: $0, count: header.records) }) else {
            throw .payloadMalformed
        }
        self.records = records
    }

    private static func extents(of payload: UnsafeRawBufferPointer, count: Int) -> [Extent]? {
        // The smallest record takes five bytes, so a larger count cannot be true.
        guard count <= payload.count / 5 else { return nil }
        var records: [Extent] = []
        records.reserveCapacity(count)
        var reader = RawReader(payload)
        for _ in 0..<count {
            guard let slot = reader.slot(), let kind = reader.byte(),
                let headBytes = reader.varint(limit: LogFormat.headBytesMax),
                let bodyBytes = reader.varint(limit: LogFormat.longestBody(ofKind: kind)),
                let head = reader.skip(headBytes), let body = reader.skip(bodyBytes)
            else { return nil }
            records.append(
                Extent(slot: slot, kind: kind, head: head..<head + headBytes, body: body..<body + bodyBytes))
        }
        return reader.left == 0 ? records : nil
    }

    /// The location of a record.
    public func location(of index: Int, in segment: UInt32) -> LogLocation {
        LogLocation(segment: segment, blockOffset: UInt32(header.offset), index: UInt32(index))
    }

    /// A record without its body.
    public func entry(at index: Int) -> LogEntry {
        let extent = records[index]
        return LogEntry(
            slot: extent.slot, kind: extent.kind, head: Array(payload[extent.head]), bodyBytes: extent.body.count)
    }

    /// A whole record.
    public func record(at index: Int) -> LogRecord {
        let extent = records[index]
        return LogRecord(
            slot: extent.slot, kind: extent.kind, head: Array(payload[extent.head]), body: Array(payload[extent.body]))
    }

    /// A record with its location, from this block's bytes.
    public func stored(at index: Int, in segment: UInt32) -> StoredRecord {
        let extent = records[index]
        return StoredRecord(
            at: location(of: index, in: segment), slot: extent.slot, kind: extent.kind, in: payload, head: extent.head,
            body: extent.body)
    }

    /// The body of a record.
    public func body(at index: UInt32) throws(LogError) -> [UInt8] {
        guard index < records.count else { throw .noSuchRecord(index: index, records: records.count) }
        return Array(payload[records[Int(index)].body])
    }

    static func append(_ record: LogRecord, to payload: inout RawBytes) {
        payload.appendFixed(record.slot.index)
        payload.append(record.kind)
        payload.appendVarint(record.head.count)
        payload.appendVarint(record.body.count)
        payload.append(record.head)
        payload.append(record.body)
    }
}

/// A record without its body, as stored in an index.
public struct LogEntry: Equatable, Sendable {
    /// The slot.
    public let slot: Slot
    /// The kind.
    public let kind: UInt8
    /// The head.
    public let head: [UInt8]
    /// The length of the body.
    public let bodyBytes: Int
}
