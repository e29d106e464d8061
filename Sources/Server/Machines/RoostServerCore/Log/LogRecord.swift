import RoostCore

/// An entry of the node's log: a small head from which the state is rebuilt at start, and a body that is only read on
/// request. The log does not interpret either.
public struct LogRecord: Equatable, Sendable {
    /// The slot of the data. It determines which slots a damaged block affects.
    public var slot: Slot
    /// The type of the head. The log only stores it.
    public var kind: UInt8
    /// Also stored in the segment's footer, so that it can be read without the body. At most 96 KiB.
    public var head: [UInt8]
    /// Read by location. At most ``MessageContent/bytesMax`` bytes, except in a bundle; can be empty.
    public var body: [UInt8]

    /// Creates a record.
    public init(slot: Slot, kind: UInt8, head: [UInt8], body: [UInt8] = []) {
        self.slot = slot
        self.kind = kind
        self.head = head
        self.body = body
    }
}

/// The location of a record: a block of a segment, and the record's index in the block.
@frozen
public struct LogLocation: Hashable, Comparable, Sendable {
    /// The segment's number; each new segment gets the next one.
    public let segment: UInt32
    /// The offset of the block's header in the segment, in bytes.
    public let blockOffset: UInt32
    /// The record's index in the block, from 0.
    public let index: UInt32

    /// Creates a location.
    @inlinable
    public init(segment: UInt32, blockOffset: UInt32, index: UInt32) {
        self.segment = segment
        self.blockOffset = blockOffset
        self.index = index
    }

    /// Sorts by position in the log, oldest segment first.
    @inlinable
    public static func < (left: LogLocation, right: LogLocation) -> Bool {
        (left.segment, left.blockOffset, left.index) < (right.segment, right.blockOffset, right.index)
    }
}
