import RoostCore

/// A shard's task on one register.
public enum RegisterRequest: Equatable, Sendable {
    /// Change the register at this address.
    case change(Address, StoredChange)
    /// Read the register at this address.
    case read(Address)
    /// Change the register at this address in one region, wherever its home is. Without a change, read it.
    case inRegion(ClusterID, Address, StoredChange?)
    /// Find the home of a user, group or claim. The value is the region's id, or empty if there is none.
    case locate(Address)

    /// The register's address.
    public var address: Address {
        switch self {
        case .change(let address, _), .read(let address), .inRegion(_, let address, _), .locate(let address): address
        }
    }
}

/// The answer to a ``RegisterRequest``.
public enum RegisterAnswer: Equatable, Sendable {
    /// The current value; empty if nothing was ever written.
    case value([UInt8])
    /// The stored value does not allow the change. The meaning of `reason` depends on the kind of change.
    case refused(reason: UInt8)
    /// No majority of the owners answered. Nothing was changed.
    case unavailable
    /// No majority of the owners answered in time. The change may or may not have been made.
    case outcomeUnknown
}
