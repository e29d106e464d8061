import RoostCore
import RoostMessages
import RoostPeerCodec

/// Names a connection between regions, within one process.
public enum RegionConnectionID: Hashable, Sendable {
    /// One of this node's attempts to reach a region.
    case outgoing(ClusterID, UInt64)
    /// A connection from a node of another region.
    case incoming(UInt64)
}

/// The instructions of a ``RegionLinkMachine`` to its shell, which carries them out in order.
public enum RegionAction: Equatable, Sendable {
    /// Connect to a peer port, and answer with `connected` or `closed`.
    case dial(RegionConnectionID, address: String)
    /// Send a frame.
    case write(RegionConnectionID, RegionFrame)
    /// Close a connection after the frames before this action. Its later events are ignored.
    case close(RegionConnectionID)
    /// Send a message to a node of this region, on the connection of the latest `localLinkUp` and on no later one.
    case relay(NodeID, RelayedMessage)
    /// Pass a message to this node's shards, like one from a peer link.
    case deliver(PeerMessage, from: NodeID)
    /// Pass an event to all shards of this node.
    case tell(RegionEvent)
}
