import RoostCore

/// A node's current incarnation and its memory of the others'. Decides after every hello whether the link is accepted.
///
/// Before the hello is accepted, nothing is sent or processed on a link. So a node never acts on data if a peer
/// remembers a later state of it.
public struct IdentityGuard: Equatable, Sendable {
    /// How often the peers' log positions are written to disk. New incarnations are written at once. Positions rise all
    /// the time, and they only matter if this node and an older copy of another one start together.
    public static let keepInterval = TimeSpan.seconds(60)

    /// The node.
    public let node: NodeID
    /// The boot counter and process of this incarnation. The position is that of the log at startup.
    public let own: NodeIncarnation
    /// What this program supports.
    public let offer: VersionOffer
    /// The log's position at startup; `nil` if parts of the log were damaged.
    private let recovered: UInt64?
    private var memory: KnownIncarnations
    /// Whether a peer's new incarnation is not on disk yet.
    private var hasNewIncarnation = false
    private var keptAt: Instant
    /// Whether this node has stopped communicating.
    public private(set) var isOver = false

    /// Starts an incarnation.
    /// - Parameters:
    ///   - node: the node.
    ///   - own: its incarnation, with the position found at startup.
    ///   - isLogDamaged: whether parts of the log are unreadable, in which case its end is unknown.
    ///   - memory: the memory of the other nodes, read from disk.
    ///   - offer: what this program supports.
    ///   - now: the time.
    public init(
        node: NodeID, own: NodeIncarnation, isLogDamaged: Bool, memory: KnownIncarnations,
        offer: VersionOffer = VersionOffer(), now: Instant
    ) {
        self.node = node
        self.own = own
        self.offer = offer
        recovered = isLogDamaged ? nil : own.position
        self.memory = memory
        keptAt = now
    }

    /// The hello for a peer.
    /// - Parameters:
    ///   - peer: the recipient.
    ///   - cluster: this node's cluster; all zero while it waits for one.
    ///   - position: the durable position of its log.
    /// - Returns: the message to send.
    public func hello(to peer: NodeID, cluster: ClusterID, position: UInt64) -> PeerHello {
        var hello: PeerHello = PeerHello(
            cluster: cluster, node: node,
            incarnation: NodeIncarnation(boot: own.boot, process: own.process, position: position),
            remembered: memory.incarnation(of: peer), offer: offer)
        if hello.remembered != nil { hello.recipient = peer }
        return hello
    }

    /// Decides whether to accept a link after a hello, at either end.
    public func validate(_ hello: PeerHello, cluster: ClusterID) -> HelloResult {
        guard !isOver else { return .refused(.over) }
        guard hello.node != node else {
            // A node may reach itself through another of its addresses.
            return .answered(hello.incarnation.process == own.process ? .isSelf : .sameIdentity)
        }
        guard hello.cluster.isZero || cluster.isZero || hello.cluster == cluster else {
            return .refused(.otherCluster(hello.cluster))
        }
        // A directory in its first start has no past. Without TLS, it also gets hellos for the address's former node.
        let concernsThis: Bool = own.boot > 1 && (hello.recipient ?? node) == node
        if concernsThis, let rollback = hello.remembered.flatMap({ own.rollback(by: $0, recovered: recovered) }) {
            // The peer must not remember this incarnation, because the right directory may still be restored.
            return .refused(.ownDirectoryIsOlder(rollback))
        }
        if let rollback = memory.incarnation(of: hello.node).flatMap({
            hello.incarnation.rollback(by: $0, recovered: nil)
        }) {
            return .answered(.peerIsOlder(rollback))
        }
        return offer.agreement(with: hello.offer) == nil ? .answered(.noCommonVersion) : .accepted
    }

    /// Notes the incarnation of a peer, from a link in either direction.
    public mutating func record(_ incarnation: NodeIncarnation, of peer: NodeID) {
        if memory.record(incarnation, of: peer) { hasNewIncarnation = true }
    }

    /// Forgets all nodes except these.
    public mutating func keep(only nodes: [NodeID]) {
        memory.keep(only: nodes)
    }

    /// The encoded memory if it must be written to disk now. `isLast` is set before the process ends.
    public mutating func bytesToKeep(now: Instant, isLast: Bool = false) -> [UInt8]? {
        guard hasNewIncarnation || isLast || now >= keptAt + IdentityGuard.keepInterval else { return nil }
        hasNewIncarnation = false
        keptAt = now
        return memory.encode()
    }

    /// Stops accepting links, because this node must not serve.
    public mutating func end() {
        isOver = true
    }
}
