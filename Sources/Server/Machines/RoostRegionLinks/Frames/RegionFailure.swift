/// Why a link to another region has ended, or was refused. A later case tells an operator more than an earlier one.
public enum RegionFailure: UInt8, CaseIterable, Sendable {
    /// The connection was closed, or the name has no address.
    case closed = 0
    /// The host does not answer.
    case noRoute = 1
    /// Nothing listens on the port.
    case refused = 2
    /// The connection is open, but no frame comes.
    case silent = 3
    /// More waits for the link than it may hold.
    case overloaded = 4
    /// The door reaches no majority of its own region.
    case noMajority = 5
    /// The other end breaks the protocol.
    case malformed = 6
    /// The address belongs to another cluster.
    case otherCluster = 7
    /// One end does not accept the other's certificate.
    case wrongKey = 8
    /// The releases are too far apart.
    case noCommonVersion = 9
    /// The door's list of regions lacks the sender's region.
    case notLinked = 10
    /// The door's region has unlinked the sender's region.
    case unlinked = 11
}
