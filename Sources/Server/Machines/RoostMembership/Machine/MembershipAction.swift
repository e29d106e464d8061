import RoostCore

/// An action that the membership machine requests from its owner.
public enum MembershipAction: Equatable, Sendable {
    /// Send this datagram. It may be lost.
    case send(GossipDatagram, to: GossipTarget)
    /// A new node was discovered; it is alive.
    case memberJoined(MemberDescription)
    /// A known node has restarted, perhaps at another address; it is alive.
    case memberRestarted(MemberDescription)
    /// The gossip status of a node has changed.
    case memberChanged(NodeID, MemberStatus)
    /// A node uses a newer ring than ours, or uses one while we wait for a ring. Repeated for every datagram until the
    /// ring is adopted.
    case peerHasNewerEpoch(Epoch, from: NodeID)
    /// Another process uses this node's identity: a data directory was copied, or an old copy was restored.
    case identityConflict(address: String)
    /// A datagram, or one update in it, was ignored.
    case dropped(GossipDropReason)
}

/// Why received news was ignored. Outdated news is normal in gossip and is not reported.
public enum GossipDropReason: Equatable, Sendable {
    /// The machine has not been started.
    case notStarted
    /// The datagram is our own: a seed address leads back to this node.
    case ownDatagram
    /// The sender belongs to another cluster.
    case otherCluster(ClusterID)
    /// The sender has restarted since this datagram.
    case staleIncarnation(NodeID)
    /// Another process already uses the sender's identity.
    case identityInUse(NodeID)
    /// The sender has a different ring with the same number, which cannot happen in a healthy cluster.
    case epochForked(Epoch, NodeID)
    /// The ping is for a node that is no longer at this address.
    case notForThisNode(NodeID)
    /// The answer does not match any request, or it came too late.
    case unexpectedAnswer(NodeID)
    /// The limit for pings on behalf of other nodes is reached.
    case tooManyRelays
    /// The update is about a member of another cluster.
    case updateOfOtherCluster(NodeID)
    /// The update is about a new node, but the member limit is reached.
    case membersFull(NodeID)
    /// The update is about this node, with an incarnation too high to exceed.
    case implausibleIncarnation
}
