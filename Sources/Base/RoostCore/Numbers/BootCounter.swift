/// How often a data directory has been opened. The counter increases by one, durably, at each start, and so tells
/// restarts of a node apart. It is also the node's SWIM incarnation at start.
@frozen
public struct BootCounter: SerialNumber {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }

    /// The counter has 32 bits because it is the upper half of an incarnation.
    @inlinable public static var highest: BootCounter { BootCounter(unchecked: 0xFFFF_FFFF) }
}
