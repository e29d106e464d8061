import RoostCore

/// When a user was last active, and which part of that is logged.
///
/// A maximum, like a receipt. It is logged at most once a minute, so that frequent reconnects cost no more than a long
/// session. The logged value stays live until a later one is logged.
struct LastSeen: Equatable, Sendable {
    /// The minimum time between two records of one user.
    static let logInterval = TimeSpan.seconds(60)
    /// How many users a shard reports or logs in one step.
    static let portion = 64

    /// The latest time; 0 if never.
    private(set) var time: WallTime = 0
    /// When the log last got a record; `nil` if never.
    var loggedAt: Instant?
    /// The value in the log, and its segment.
    private(set) var logged: WallTime = 0
    private(set) var segment: UInt32?

    /// Raises the maximum. Returns false if it did not rise.
    mutating func merge(_ other: WallTime) -> Bool {
        guard other > time else { return false }
        time = other
        return true
    }

    /// Whether the minimum time since the last record has passed.
    func mayBeLogged(now: Instant) -> Bool {
        loggedAt.map { now.since($0) >= LastSeen.logInterval } ?? true
    }

    /// Notes the segment of a new record. Returns the segment of the record that is dead now.
    mutating func setLocation(_ value: WallTime, in segment: UInt32) -> UInt32? {
        guard value >= logged else { return segment }
        let old = self.segment
        logged = value
        self.segment = segment
        return old
    }

    /// Whether a record in this segment is the current one.
    func isLive(_ value: WallTime, in segment: UInt32) -> Bool {
        value == logged && self.segment == segment
    }
}
