import RoostCore
import RoostRing

/// News about another region, for every shard of a node.
public enum RegionEvent: Equatable, Sendable {
    /// The region has a newer ring.
    case ring(RingTable)
    /// A new path leads to one of its nodes. Earlier messages may be lost.
    case reachable(NodeID, route: UInt64, capabilities: [String])
    /// No path leads to the node.
    case unreachable(NodeID)
    /// The node's sessions are gone: it has restarted or left.
    case restarted(NodeID)
}
