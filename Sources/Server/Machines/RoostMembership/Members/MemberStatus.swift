import RoostCore

/// The gossip status of a node. It is only an opinion: neither data nor ownership depends on it.
public enum MemberStatus: UInt8, Equatable, Sendable, CaseIterable {
    /// The node answers. Becomes suspect, dead or left.
    case alive
    /// The node did not answer a ping, or is in the ring but has not been heard of yet. Becomes alive, dead or left.
    case suspect
    /// The node did not refute the suspicion in time. Becomes alive only with a newer incarnation, or left.
    case dead
    /// The node left on purpose. Becomes alive only with a newer incarnation.
    case left

    /// Whether to send to the node: it answers, or has only just failed to.
    public var isPresent: Bool {
        switch self {
        case .alive, .suspect: true
        case .dead, .left: false
        }
    }
}

/// An entry of the member list.
public struct MemberStatusEntry: Equatable, Sendable {
    /// The node.
    public var description: MemberDescription
    /// The node's gossip status.
    public var status: MemberStatus
    /// The incarnation of the latest news about the node.
    public var incarnation: Incarnation
    /// The cluster that the node claims; all zero while it waits for one.
    public var cluster: ClusterID
    /// Whether the current ring includes the node.
    public var isInRing: Bool
}
