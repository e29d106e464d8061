import RoostCore
import RoostRing

/// A node's link to another region, for operators.
public struct RegionState: Equatable, Sendable {
    /// The region.
    public let region: Region
    /// The address of the door; `nil` while the link is down.
    public let door: String?
    /// The median of the latest round trips to the door.
    public let roundTrip: TimeSpan?
    /// The members of its ring; 0 if the ring is unknown.
    public let members: Int
    /// Those that this node reaches.
    public let reached: Int
    /// `nil` while this node reaches most of them.
    public let failure: RegionFailure?
}
