import RoostCore
import RoostRing

/// What a backup records about its cluster.
public struct ClusterFacts: Equatable, Sendable {
    /// The id that the nodes use between each other.
    public var cluster: UniqueID
    /// The id that clients see. It differs from ``cluster`` after a restore.
    public var origin: UniqueID
    /// The number of restores since the origin.
    public var generation: Int
    /// The number of slots.
    public var slots: Int
    /// The cluster version, which decides the formats in use.
    public var clusterVersion: Int

    /// Creates facts.
    public init(cluster: UniqueID, origin: UniqueID, generation: Int, slots: Int, clusterVersion: Int) {
        self.cluster = cluster
        self.origin = origin
        self.generation = generation
        self.slots = slots
        self.clusterVersion = clusterVersion
    }

    /// Whether accounts may contain formats that this release does not know.
    var isNewer: Bool { clusterVersion > Int(EpochRecord.supportedVersions.upperBound) }

    /// Whether this is the same cluster, or one that was restored from it.
    func continues(_ earlier: ClusterFacts) -> Bool {
        cluster == earlier.cluster || origin == earlier.origin && generation > earlier.generation
    }
}

/// Whether a cluster has lost data that nobody has accepted.
public enum ClusterLosses: Sendable {
    /// All members say that it has not.
    case absent
    /// It has. Lost messages are not named.
    case open(BackupGaps, noted: [NotedLoss] = [])
    /// It cannot say, for this reason, which its status shows too.
    case unknown(String)
    /// The question has failed, for this reason.
    case unasked(String)
}

/// A cluster as a whole, for a backup or a restore.
public protocol BackupCluster: Sendable {
    /// Throws if the cluster cannot be backed up now.
    func facts() async throws -> ClusterFacts
    /// Asks the cluster's record of losses.
    func losses() async -> ClusterLosses
    /// Changes nothing. Throws unless the cluster is empty, or a restore of this same backup is under way.
    func checkRestore(of facts: ClusterFacts, backupAt: WallTime) async throws
    /// Closes the cluster to clients. It may be repeated.
    func beginRestore(of facts: ClusterFacts, backupAt: WallTime) async throws
    /// Adds what a restore lacks to the record of losses. Without gaps, the loss only keeps the backups.
    /// Returns false if the cluster's release has no record.
    func recordLoss(of gaps: BackupGaps) async throws -> Bool
    /// Opens the cluster to clients.
    func finishRestore() async throws
}
