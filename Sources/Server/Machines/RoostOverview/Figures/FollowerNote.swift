import RoostCore

/// The body of `POST /admin/v1/backup/follower`: how far `roost backup --follow` is.
package struct FollowerReport: Codable, Sendable {
    /// `nil` says that nobody follows any more.
    package var target: String?
    /// A span, because the follower's clock may differ from the node's.
    package let lagMs: UInt32?
    /// The latest time that the note may name, by the node's clock. The lag alone is too short if the report is slow.
    package let savedAtMs: WallTime?
    /// The time in the last head that it has written, by its own clock.
    package var headAtMs: WallTime?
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
    /// A target with an earlier head is an older copy.
    package let headAtMs: WallTime?
    package let failure: String?

    package init(_ report: FollowerReport, at time: WallTime) {
        (atMs, target, headAtMs, failure) = (time, report.target, report.headAtMs, report.failure)
        savedAtMs = min(time - .milliseconds(UInt64(report.lagMs ?? 0)), report.savedAtMs ?? time)
    }
}

extension Overview {
    /// The age of the oldest change that the follower may not have saved; `nil` if nobody follows.
    package var followerLag: TimeSpan? { follower.map { atMs.since($0.savedAtMs) } }
}
