/// The position of a message in its stream: 1, 2, 3… without gap; 0 means none.
@frozen
public struct StreamNumber: SerialNumber {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }

    /// The limit: ``Limits/streamNumberMax``.
    @inlinable public static var highest: StreamNumber { StreamNumber(unchecked: Limits.streamNumberMax) }
}
