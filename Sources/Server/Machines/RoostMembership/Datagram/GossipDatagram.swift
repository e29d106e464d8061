import RoostCore

/// A message between nodes over UDP, at most `Limits.gossipDatagramBytesMax` long.
public struct GossipDatagram: Equatable, Sendable {
    /// The purpose of a datagram.
    public enum Kind: Equatable, Sendable {
        /// Asks whether `target` is alive. It names the node because another one may have taken over the address.
        case ping(sequence: UInt32, target: NodeID)
        /// Confirms that the target of a ping is alive. Sent by the target, or by the node that pinged it for us.
        case ack(sequence: UInt32)
        /// Asks the receiver to ping `target` for the sender.
        case pingRequest(sequence: UInt32, target: NodeID)
        /// The sender pinged the target on request and is healthy itself, but has no answer (Lifeguard, section IV-A).
        case nack(sequence: UInt32)
        /// Carries only updates.
        case gossip
        /// Asks for the part of the member list with ids above `after`; all zero asks for the beginning.
        case listRequest(sequence: UInt32, after: NodeID)
        /// A part of the member list, ordered by id. `next` is the id to continue after; `nil` at the end.
        case listPage(sequence: UInt32, next: NodeID?)
    }

    /// The sender's cluster; all zero while it waits for one.
    public var cluster: ClusterID
    /// The node that sends the datagram.
    public var sender: NodeID
    /// The sender's incarnation.
    public var incarnation: Incarnation
    /// A random number that the sender's process draws at start. It distinguishes two processes with the same identity.
    public var process: UInt64
    /// The epoch of the ring that the sender uses; 0 for none.
    public var epoch: Epoch
    /// The first eight bytes of that ring's hash, in big-endian order; 0 for none.
    public var epochHash: UInt64
    /// The purpose of the datagram.
    public var kind: Kind
    /// News about nodes, the most urgent first.
    public var updates: [MemberUpdate]

    /// Creates a datagram.
    public init(
        cluster: ClusterID, sender: NodeID, incarnation: Incarnation, process: UInt64, epoch: Epoch, epochHash: UInt64,
        kind: Kind, updates: [MemberUpdate]
    ) {
        self.cluster = cluster
        self.sender = sender
        self.incarnation = incarnation
        self.process = process
        self.epoch = epoch
        self.epochHash = epochHash
        self.kind = kind
        self.updates = updates
    }
}
