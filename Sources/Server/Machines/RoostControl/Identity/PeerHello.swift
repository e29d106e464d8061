import RoostCore

/// The first message of a node on a link, sent in both directions.
public struct PeerHello: Equatable, Sendable {
    /// The node's cluster; all zero while it waits for one.
    public var cluster: ClusterID
    /// The node.
    public var node: NodeID
    /// The node's current incarnation.
    public var incarnation: NodeIncarnation
    /// The sender's memory of the recipient; `nil` if it has none.
    public var remembered: NodeIncarnation?
    /// What the sender's program supports.
    public var offer: VersionOffer
    /// Whom `remembered` means. Without TLS, another node may get the hello at that one's address. 0.7 omits it.
    public var recipient: NodeID?

    /// Makes a hello.
    public init(
        cluster: ClusterID, node: NodeID, incarnation: NodeIncarnation, remembered: NodeIncarnation? = nil,
        offer: VersionOffer = VersionOffer()
    ) {
        self.cluster = cluster
        self.node = node
        self.incarnation = incarnation
        self.remembered = remembered
        self.offer = offer
    }
}
