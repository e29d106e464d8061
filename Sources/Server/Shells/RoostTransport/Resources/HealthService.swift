import RoostCore

/// The node's own health. Reading it must never wait, so that health checks are answered whatever the rest of the node
/// does.
public protocol HealthService: Sendable {
    /// Reasons to restart the process; empty when healthy.
    var faults: [String] { get }

    /// Reasons to send clients to other nodes; empty when ready.
    var obstacles: [String] { get }

    /// The cluster that the node belongs to; `nil` before it has a ring.
    var cluster: ClusterID? { get }
}
