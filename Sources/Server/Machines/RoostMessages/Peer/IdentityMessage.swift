import RoostCore

/// A message about a person's new identity. Only nodes with ``PeerCapability/identities`` get it.
public enum IdentityMessage: Equatable, Sendable {
    /// To every shard of a node: the person has a new identity. Answered by `heard`.
    case begun(Address, GatewayToken)
    /// One of the node's shards has told its sessions.
    case heard(GatewayToken, shard: Int, of: Int)
}
