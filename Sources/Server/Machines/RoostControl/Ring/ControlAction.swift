import RoostCore
import RoostMembership
import RoostRing

/// An instruction from the control machine to its shell.
public enum ControlAction: Equatable, Sendable {
    /// A node to keep a link to.
    public struct Peer: Equatable, Sendable {
        /// The node.
        public var node: NodeID
        /// The address to connect to, `host:port`.
        public var address: String

        /// Makes a peer.
        public init(node: NodeID, address: String) {
            self.node = node
            self.address = address
        }
    }

    /// Why a ring record from a peer was refused.
    public enum RingRefusal: Error, Equatable, Sendable {
        /// The record is not valid.
        case malformed(RingError)
        /// This node is not a member in it.
        case notAMember(epoch: Epoch)
        /// It does not descend from this node's ring: it belongs to another cluster, or records in between are missing.
        case doesNotFollow(epoch: Epoch)
        /// It proposes a version that this program does not support.
        case unsupportedVersion(ClusterVersion)
    }

    /// Send a gossip datagram.
    case sendDatagram(GossipDatagram, to: GossipTarget)
    /// Send over the link to this node. Lost if the link is down.
    case send(NodeID, ControlMessage)
    /// Keep links to exactly these nodes.
    case link([Peer])
    /// Write this record to disk, sync it, and answer with `persisted`.
    case persist(EpochRecord)
    /// Write this vote to disk in place of the previous one, sync it, and answer with `votePersisted` and the token.
    case persistVote(EpochVote, token: UInt64)
    /// The answer to a requested change.
    case changeAnswer(token: UInt64, RingChangeAnswer)
    /// This record, which is on disk, removes the node from the ring. It must stop serving and exit.
    case removed(EpochRecord)
    /// The cluster was rescued without this node's history: the record belongs to the cluster's chain, and this node's
    /// ring does not. The node must stop serving and exit.
    case outvoted(EpochRecord)
    /// The cluster has a version that this program does not support. The node must stop serving and exit.
    case unsupportedVersion(ClusterVersion)
    /// Use this ring from now on.
    case adopt(EpochRecord)
    /// The answer to an `init`.
    case initAnswer(token: UInt64, InitAnswer)
    /// For the log: gossip reports a new status of a node.
    case memberChanged(NodeID, MemberStatus)
    /// For the log: another process at this address uses this node's identity.
    case identityConflict(address: String)
    /// For a counter: a datagram was ignored.
    case datagramDropped(GossipDropReason)
    /// For the log, as an alarm: a peer has a different ring with the same epoch. This must never happen.
    case forked(Epoch, from: NodeID)
    /// For the log: a ring record was refused.
    case ringRefused(from: NodeID, RingRefusal)
}

/// The result of an `init`.
public enum InitAnswer: Equatable, Sendable {
    /// The cluster was created.
    case made(EpochRecord)
    /// This node already belongs to a cluster.
    case exists(cluster: ClusterID, epoch: Epoch)
    /// Another `init` is in progress on this node.
    case busy
    /// Too few nodes appeared in time.
    case tooFewNodes(found: Int, expected: Int)
    /// These nodes cannot form a ring.
    case impossible(RingError)
}

/// The result of a ring change.
public enum RingChangeAnswer: Equatable, Sendable {
    /// The change was decided with this record.
    case made(EpochRecord)
    /// The change is not possible.
    case refused(RingChangeError)
    /// No majority of the voters answered in time. Lists the voters that answered and those that did not. The change
    /// was not made and will not be.
    case unavailable(answered: [NodeID], silent: [NodeID])
    /// The same, but the change had already been sent, so it may still be made. The ring will show it.
    case outcomeUnknown(answered: [NodeID], silent: [NodeID])
    /// This node has no ring.
    case noRing
    /// Too many changes are waiting on this node.
    case busy
}
