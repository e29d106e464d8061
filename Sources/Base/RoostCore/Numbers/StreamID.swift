/// Identifies a stream among those of one device to one recipient. The device chooses it.
@frozen
public struct StreamID: OpaqueID {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }

    /// The stream of a group to a member who joined with this version. Joining again starts a new stream.
    @inlinable public init(memberSince version: GroupVersion) { rawValue = version.rawValue }
}
