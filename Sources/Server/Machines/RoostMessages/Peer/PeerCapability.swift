/// An optional feature of a link. A node that lacks it would close the link at its first message.
public enum PeerCapability: String, CaseIterable, Sendable {
    /// The node takes an ``IdentityMessage``.
    case identities
    /// The node takes ``ReplicaRequest/Kind/closeGap(_:)``.
    case gaps
    /// The node obeys the cluster's sign-up mode, and knows of names that were given out again.
    case admission
    /// The node lists its accounts for a backup, and takes those of a restore.
    case backup
    /// The node answers operators' questions that another node passes on.
    case questions
    /// The node takes a ``PeerList``.
    case lists
}
