import RoostCore
import RoostNode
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

    /// Passes the event to a shard. Its ``RegionOutbox`` must have noted it just before.
    public func apply(to machine: inout ShardMachine, now: Instant, into actions: inout [ShardAction]) {
        switch self {
        case .ring(let ring): machine.regionAdopted(ring, now: now, into: &actions)
        case .reachable(let node, _, let capabilities):
            machine.nodeOffered(capabilities, by: node)
            machine.nodeReachable(node, now: now, into: &actions)
        case .unreachable(let node): machine.nodeUnreachable(node, now: now, into: &actions)
        case .restarted(let node): machine.nodeRestarted(node, now: now, into: &actions)
        }
    }
}
