/// Identifies a group: 64 random bits that the server creates, never reused and never 0.
@frozen
public struct GroupID: OpaqueID {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }

    /// The group as a device: it reads its own mailbox and sends the streams in its members' mailboxes.
    @inlinable public var asDevice: DeviceID { DeviceID(rawValue) }
}
