import RoostCore

/// A node's confidence in its own health (Lifeguard, section IV-A). A node that misses answers or is suspected may
/// itself be the slow one, so it probes more slowly and waits longer.
struct LocalHealth: Sendable {
    /// 0 is healthy; a higher score is worse.
    private(set) var score = 0
    let scoreMax: Int

    mutating func improve() {
        score = max(0, score - 1)
    }

    mutating func worsen(by count: Int) {
        score = min(scoreMax, score + count)
    }

    func scale(_ span: TimeSpan) -> TimeSpan {
        span * UInt64(score + 1)
    }
}
