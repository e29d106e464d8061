/// Identifies a device of a user: 64 random bits that the server creates with the device, never reused.
@frozen
public struct DeviceID: OpaqueID {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }
}
