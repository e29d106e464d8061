/// One of the equal arcs of the consistent-hash ring, numbered from 0. `SlotCount.slot(of:)` maps a key to its slot.
@frozen
public struct Slot: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The position on the ring, below the ring's ``SlotCount``.
    public let index: UInt16

    /// Creates the slot at `index`, which must be less than ``SlotCount/most``.
    @inlinable
    public init(_ index: Int) {
        precondition(index >= 0 && index <= UInt16.max, "slot \(index)")
        self.index = UInt16(truncatingIfNeeded: index)
    }

    /// Sorts by position on the ring.
    @inlinable
    public static func < (left: Slot, right: Slot) -> Bool {
        left.index < right.index
    }

    /// The index of the event loop that serves the slot, if the node has `count` loops.
    @inlinable
    public func shard(of count: Int) -> Int {
        Int(index) % count
    }

    /// The index in decimal.
    public var description: String {
        String(index)
    }
}
