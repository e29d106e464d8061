import RoostControl
import RoostCore
import RoostRing
import RoostSettings

/// Why a node must not serve with its data directory. It refuses to start, or stops with ``exitCode``.
public enum NodeRefusal: Error, Equatable, Sendable, CustomStringConvertible {
    /// Tells a supervisor not to start the node again: an operator must act first.
    public static let exitCode: Int32 = SettingsError.refusalExitCode

    /// The cluster has a version that this program does not support.
    case unsupportedVersion(ClusterVersion, offer: VersionOffer)
    /// The node was removed from the cluster. Its data is outdated, and the others no longer accept it.
    case removed(node: String, directory: String, cluster: ClusterID, epoch: Epoch)
    /// The directory is an older copy: a peer remembers newer data of this node.
    case rolledBack(node: String, directory: String, peer: String, Rollback)
    /// Another running process has the node's identity: one of the two directories is a copy of the other.
    case cloned(node: String, directory: String, address: String)
    /// The cluster was rescued without a majority of its voters, and this node's ring is not part of it.
    case outvoted(node: String, directory: String, cluster: ClusterID, epoch: Epoch)
    /// The directory was refused before, for a reason that a restart cannot fix.
    case refusedBefore(reason: String)
    /// A key or a certificate is missing, wrong or open to other users. The text says what to do.
    case unusableKey(String)
    /// A file of the data directory cannot be read. The text says what to do.
    case unreadable(String)

    /// The error for the operator.
    public var description: String {
        switch self {
        case .unsupportedVersion(let version, let offer) where version > offer.versions.upperBound:
            """
            this program is too old: the cluster has version \(version), and the program supports \
            \(offer.versionsText). Install the release that the other nodes run, and keep the data directory
            """
        case .unsupportedVersion(let version, let offer):
            """
            this program is too new: the cluster has version \(version), which no release has written, and the \
            program supports \(offer.versionsText). Use the program that made the cluster, and keep the data directory
            """
        case .removed(let node, let directory, let cluster, let epoch):
            """
            this node was removed from cluster \(cluster) at epoch \(epoch). To add it again, start it with an empty \
            data directory (now \(directory)) and run: roost add \(node)
            """
        case .rolledBack(let node, let directory, let peer, let rollback):
            """
            the data directory \(directory) is an older copy: \(NodeRefusal.text(rollback, peer)). Messages that this \
            node acknowledged later are missing, so it must not serve again. The other owners have everything: start a \
            node with an empty directory and another name, then run: roost replace \(node) NAME
            """
        case .cloned(let node, let directory, let address):
            """
            another process runs as this node (\(node)) at \(address): the data directory \(directory) is a copy of \
            its directory. The other process keeps serving. To add a node, start it with an empty directory. To move \
            this node, stop the other process first, then copy the directory
            """
        case .outvoted(let node, let directory, let cluster, let epoch):
            """
            an operator gave this node or its voters up as lost, and cluster \(cluster) continued without them (epoch \
            \(epoch)). Data that it received since then exists nowhere else: keep the data directory \(directory). To \
            add the node again, start it with an empty directory and run: roost add \(node)
            """
        case .refusedBefore(let reason):
            "this data directory was refused before, and a restart cannot fix it: \(reason)"
        case .unusableKey(let text), .unreadable(let text):
            text
        }
    }

    /// Whether all later starts with this directory must fail too.
    var isForGood: Bool {
        switch self {
        case .rolledBack, .outvoted: true
        case .removed, .cloned, .refusedBefore, .unusableKey, .unreadable, .unsupportedVersion: false
        }
    }

    private static func text(_ rollback: Rollback, _ peer: String) -> String {
        switch rollback {
        case .boot(let found, let remembered) where found == remembered:
            "\(peer) remembers another process with the same start count (\(found))"
        case .boot(let found, let remembered):
            "\(peer) remembers \(remembered) starts, and this is only start \(found)"
        case .position(let found, let remembered):
            "\(peer) remembers \(remembered) durable records of its log, and it has only \(found)"
        }
    }
}
