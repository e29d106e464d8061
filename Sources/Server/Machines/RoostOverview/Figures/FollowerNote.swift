import RoostCore

/// The last head that a follower has written. A target with the same backup and an earlier head is an older copy.
package struct FollowerHead: Codable, Equatable, Sendable {
    /// By the follower's clock.
    package let atMs: WallTime
    /// The time of its target's newest backup.
    package let afterMs: WallTime

    package init(at time: WallTime, after backup: WallTime) { (atMs, afterMs) = (time, backup) }
}

/// The body of `POST /admin/v1/backup/follower`: how far `roost backup --follow` is.
package struct FollowerReport: Codable, Sendable {
    /// `nil` says that nobody follows any more.
    package var target: String?
    /// A span, because the follower's clock may differ from the node's.
    package let lagMs: UInt32?
    /// The latest time that the note may name, by the node's clock. The lag alone is too short if the report is slow.
    package let savedAtMs: WallTime?
    package var head: FollowerHead?
    package var failure: String?

    package init(target: String? = nil, lagMs: UInt32? = nil, savedAtMs: WallTime? = nil, failure: String? = nil) {
        (self.target, self.lagMs, self.savedAtMs, self.failure) = (target, lagMs, savedAtMs, failure)
    }
}

/// The latest report of `roost backup --follow`. Fields are only added, as optionals.
package struct FollowerNote: Codable, Equatable, Sendable {
    package let atMs: WallTime
    /// `nil` if nobody follows any more.
    package let target: String?
    /// The target has all changes from before this time.
    package let savedAtMs: WallTime
    package var head: FollowerHead?
    package let failure: String?

    package init(_ report: FollowerReport, at time: WallTime) {
        (atMs, target, head, failure) = (time, report.target, report.head, report.failure)
        savedAtMs = min(time - .milliseconds(UInt64(report.lagMs ?? 0)), report.savedAtMs ?? time)
    }
}

extension Overview {
    /// The age of the oldest change that the follower may not have saved; `nil` if nobody follows.
    package var followerLag: TimeSpan? { follower.map { atMs.since($0.savedAtMs) } }
}
