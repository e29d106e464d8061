import RoostCore

/// A record that is still inside the bytes of its block. The cleaner looks mostly at dead records, which are never
/// copied.
public struct StoredRecord: Sendable {
    /// The record's location.
    public let location: LogLocation
    /// The slot of the data.
    public let slot: Slot
    /// The type of the head.
    public let kind: UInt8
    private let block: [UInt8]
    private let headRange: Range<Int>
    private let bodyRange: Range<Int>

    /// Creates a record inside a block.
    /// - Parameters:
    ///   - location: the record's location.
    ///   - slot: the slot of the data.
    ///   - kind: the type of the head.
    ///   - block: the bytes of the block, shared with other records.
    ///   - head: the range of the head in the block.
    ///   - body: the range of the body in the block.
    public init(
        at location: LogLocation, slot: Slot, kind: UInt8, in block: [UInt8], head: Range<Int>, body: Range<Int>
    ) {
        self.location = location
        self.slot = slot
        self.kind = kind
        self.block = block
        headRange = head
        bodyRange = body
    }

    /// Creates a record with its own bytes.
    public init(_ record: LogRecord, at location: LogLocation) {
        let headBytes = record.head.count
        self.init(
            at: location, slot: record.slot, kind: record.kind, in: record.head + record.body, head: 0..<headBytes,
            body: headBytes..<headBytes + record.body.count)
    }

    /// A reader for the head.
    public var head: ByteReader { ByteReader(block, in: headRange) }

    /// A copy of the record.
    public var record: LogRecord {
        LogRecord(slot: slot, kind: kind, head: Array(block[headRange]), body: body)
    }

    /// A copy of the body.
    public var body: [UInt8] { Array(block[bodyRange]) }
}
