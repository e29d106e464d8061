import RoostCore

/// Unreadable bytes of a segment.
public struct DamagedBytes: Hashable, Sendable {
    /// The segment's number; it is never reused.
    public let segment: UInt32
    /// The start, in bytes from the start of the segment.
    public let from: UInt32
    /// The end, in bytes from the start of the segment.
    public let upTo: UInt32

    /// Creates a range of damaged bytes.
    public init(segment: UInt32, from: UInt32, upTo: UInt32) {
        self.segment = segment
        self.from = from
        self.upTo = upTo
    }
}

/// A slot and the damaged parts of the log that may contain its data.
public struct SlotDamage: Equatable, Sendable {
    /// The slot.
    public let slot: Slot
    /// The damaged parts.
    public let parts: [DamagedBytes]
    /// Whether the start could not replay the records of a part, so that nobody knows what they were.
    public let hasLostHeads: Bool

    /// Creates an entry.
    public init(slot: Slot, parts: [DamagedBytes], hasLostHeads: Bool = true) {
        self.slot = slot
        self.parts = parts
        self.hasLostHeads = hasLostHeads
    }
}

extension [DamagedBytes] {
    /// Whether a record is in one of these parts.
    public func cover(_ location: LogLocation) -> Bool {
        contains { $0.segment == location.segment && $0.from <= location.blockOffset && location.blockOffset < $0.upTo }
    }
}
