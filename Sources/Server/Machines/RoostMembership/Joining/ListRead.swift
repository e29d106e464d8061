import RoostCore

/// A configured address through which the node finds the cluster.
struct Seed: Sendable {
    let address: String
    /// The node that answered at this address.
    var node: NodeID?
    /// Whether the address leads back to this node.
    var isSelf = false
}

/// Reads another node's member list, page by page. The other node keeps no state for it.
struct ListRead: Sendable {
    var sequence: UInt32
    var target: GossipTarget
    var after: NodeID
    var attemptsLeft: Int
    var deadline: Instant
    /// Whether to spread what the list contains. A new node does not, because the nodes that it knows already have this
    /// news.
    let spreads: Bool
}
