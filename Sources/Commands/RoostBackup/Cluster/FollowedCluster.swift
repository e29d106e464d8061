import RoostCore
import RoostNode

/// Whether a cluster has the stamp of a backup.
public enum StampState: Equatable, Sendable {
    /// It descends from the backup.
    case present
    /// It has none, or has forgotten stamps of that age. A release without stamps last reported at `unstampedAt`.
    case absent(isForgotten: Bool, unstampedAt: WallTime)
    /// It cannot say now, for this reason.
    case unknown(String)
}

/// A cluster whose changes can be followed, and compared with one target.
public protocol FollowedCluster: Sendable {
    /// Throws if the cluster cannot be backed up now.
    func facts() async throws -> ClusterFacts
    /// What has changed since the round that gave this cursor. An empty cursor begins now.
    func changes(after cursor: [UInt8]) async throws -> ChangeRound
    /// When it last found an open and an accepted loss that may have taken registers, and last rewound; 0 for never.
    func lossesFoundAt() async throws -> (open: WallTime, accepted: WallTime, rewind: WallTime)
    /// Its open losses, and the keys of all that its record has.
    func recordedLosses() async throws -> (open: [NotedLoss], keys: Set<String>)
    /// Stores the stamp of a backup. Returns whether a majority has it.
    func stamp(_ number: Int, at time: WallTime) async -> Bool
    /// Looks for the stamp of a backup. The time is `nil` if its index is lost.
    func findStamp(_ number: Int, at time: WallTime?) async -> StampState
    /// Makes it record a loss that it has not noticed. It rewinds only if that is certain.
    func recordOlderCopy(isCertain: Bool) async throws
}
