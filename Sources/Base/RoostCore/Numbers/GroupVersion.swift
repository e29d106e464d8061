/// The version of a group. Each change of the group takes the next one; 0 means none.
@frozen
public struct GroupVersion: SerialNumber {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }

    /// The limit: ``Limits/counterMax``.
    @inlinable public static var highest: GroupVersion { GroupVersion(unchecked: Limits.counterMax) }
}
