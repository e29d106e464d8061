import RoostCore

/// An unreadable part of a segment, and the slots that may have lost data there.
public struct LogCorruption: Equatable, Sendable {
    /// The slots that may have lost data.
    public enum Slots: Equatable, Sendable {
        /// These slots, in ascending order; none when only the log's own metadata was hit.
        case these([Slot])
        /// Any slot: no readable part of the segment tells which.
        case all
    }

    /// The number of the segment.
    public let segment: UInt32
    /// The offsets of the unreadable bytes in the segment file.
    public let range: Range<Int>
    /// The slots that may have lost data.
    public let slots: Slots
    /// Whether the start could not replay the records there, so that nobody knows what they were.
    public let hasLostHeads: Bool

    /// Creates an entry.
    public init(segment: UInt32, range: Range<Int>, slots: Slots, hasLostHeads: Bool = false) {
        self.segment = segment
        self.range = range
        self.slots = slots
        self.hasLostHeads = hasLostHeads
    }
}
