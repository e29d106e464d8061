/// The number of a decided ring record. The first ring is epoch 1; 0 means that there is no ring yet.
@frozen
public struct Epoch: SerialNumber {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }

    /// The limit: ``Limits/counterMax``.
    @inlinable public static var highest: Epoch { Epoch(unchecked: Limits.counterMax) }
}
