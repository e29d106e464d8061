/// The version of a slot's entry in the ring. It rises when the slot's owners change.
@frozen
public struct SlotVersion: SerialNumber {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }

    /// The limit: ``Limits/counterMax``.
    @inlinable public static var highest: SlotVersion { SlotVersion(unchecked: Limits.counterMax) }
}
