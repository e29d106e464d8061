import RoostCore

/// The result of a hello.
public enum HelloResult: Equatable, Sendable {
    /// The link is accepted.
    case accepted
    /// The link is closed after this node has sent its own hello. The peer learns who is here and what is remembered of
    /// it, and may have to stop.
    case answered(Reason)
    /// The link is closed without an answer.
    case refused(Reason)

    /// Why a link is not accepted.
    public enum Reason: Equatable, Sendable {
        /// The other end is this same process.
        case isSelf
        /// Another process uses this node's identity.
        case sameIdentity
        /// The peer belongs to another cluster.
        case otherCluster(ClusterID)
        /// The peer remembers a later state of this node than its directory contains. This node must stop.
        case ownDirectoryIsOlder(Rollback)
        /// This node remembers a later state of the peer than the peer reports.
        case peerIsOlder(Rollback)
        /// The two programs support no common version.
        case noCommonVersion
        /// This node is stopping.
        case over
    }
}
