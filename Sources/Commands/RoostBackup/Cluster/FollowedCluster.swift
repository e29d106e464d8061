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

/// Where a run or the follower has saved something.
public enum BackupPlace: Sendable {
    /// Under the target's present name.
    case here
    /// Under another name, so the target was moved or copied.
    case elsewhere
}

/// What a cluster's record of losses says of its past. A time is 0 for never.
public struct LossHistory: Sendable {
    /// When it last found a loss that may have taken registers, and is open.
    public var openAt: WallTime = 0
    /// The same for one that is accepted.
    public var acceptedAt: WallTime = 0
    /// When it last rewound.
    public var rewoundAt: WallTime = 0
    /// The keys of all its losses.
    public var keys: Set<String> = []

    /// Creates the history of a cluster without losses.
    public init() {}
}

/// A cluster whose changes can be followed, and compared with one target.
public protocol FollowedCluster: Sendable {
    /// Throws if the cluster cannot be backed up now.
    func facts() async throws -> ClusterFacts
    /// What has changed since the round that gave this cursor. An empty cursor begins now.
    func changes(after cursor: [UInt8]) async throws -> ChangeRound
    /// Asks its record of losses.
    func lossHistory() async throws -> LossHistory
    /// Stores the stamp of a backup, with `previous` once it is saved. Returns whether a majority has it.
    func stamp(_ number: Int, at time: WallTime, after previous: WallTime?) async -> Bool
    /// Looks for the stamp of a backup. The time is `nil` if its index is lost.
    func findStamp(_ number: Int, at time: WallTime?) async -> StampState
    /// Where a run has saved the backup that follows this one; `nil` if it knows of none.
    func placeOfSuccessor(of index: BackupIndex) async -> BackupPlace?
    /// The last ``Follower/written`` that it has heard of.
    func lastHead() async throws -> (at: WallTime, after: WallTime, place: BackupPlace)?
    /// Stores what a restore has seen. Without a majority or with release 0.7, it stores nothing.
    func stamp(_ former: FormerCluster) async
    /// The ``FormerCluster/savedUntil`` that its restore has seen; `nil` if it has no such stamp.
    func timeSeen(of former: UniqueID) async throws -> WallTime?
    /// Makes it record a loss that it has not noticed. It rewinds only if that is certain.
    func recordOlderCopy(isCertain: Bool) async throws
}

extension ClusterFacts {
    func slotCount() throws -> SlotCount {
        guard let count = SlotCount(slots) else { throw BackupError.invalidAnswer(name: "the slots") }
        return count
    }
}
