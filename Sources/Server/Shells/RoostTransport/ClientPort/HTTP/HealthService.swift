import RoostCore

/// The node's own health. Reading it must never wait, so that health checks are answered whatever the rest of the node
/// does.
public protocol HealthService: Sendable {
    /// Reasons to restart the process; empty when healthy.
    var faults: [String] { get }

    /// Reasons to send clients to other nodes; empty when ready.
    var obstacles: [String] { get }

    /// The id by which clients know the node's cluster; `nil` before it has a ring.
    var cluster: ClusterID? { get }

    /// The same ids of the other regions.
    var regions: [ClusterID] { get }
    /// Those of the unlinked regions.
    var formerRegions: [ClusterID] { get }

    /// What a restarted node has yet to fetch from the others; empty once it has caught up.
    var arrears: [String] { get }

    /// Whether a drain keeps new WebSockets away.
    var isDrained: Bool { get }

    /// Whether the cluster is being restored, so that an account may be missing only for now.
    var isRestoring: Bool { get }
}

extension HealthService {
    /// None by default.
    public var regions: [ClusterID] { [] }

    /// None by default.
    public var formerRegions: [ClusterID] { [] }

    /// None by default.
    public var arrears: [String] { [] }

    /// False by default.
    public var isDrained: Bool { false }

    /// False by default.
    public var isRestoring: Bool { false }
}
