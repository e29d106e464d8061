import RoostCore

/// Measures the longest time without progress. The measurement can be restarted.
package struct StallGauge {
    private var waitingSince: Instant?
    private var periodBeganAt = Instant.zero
    private var longest = TimeSpan(nanoseconds: 0)
    private var hasProgressed = false

    /// Creates a gauge with nothing to wait for.
    package init() {}

    /// Restarts the measurement: stalls count from now on, including a current one.
    package mutating func beginPeriod(_ now: Instant) {
        periodBeganAt = now
        longest = TimeSpan(nanoseconds: 0)
        hasProgressed = false
    }

    /// Waiting begins now.
    package mutating func beganToWait(_ now: Instant) {
        waitingSince = now
    }

    /// There was progress; `isWaiting` says whether there is more to wait for.
    package mutating func progressed(_ now: Instant, isWaiting: Bool) {
        longest = longestStall(now)
        waitingSince = isWaiting ? now : nil
        hasProgressed = true
    }

    /// Waiting has ended without progress.
    package mutating func stoppedWaiting() {
        waitingSince = nil
    }

    /// The longest stall since the measurement began, including a current one.
    package func longestStall(_ now: Instant) -> TimeSpan {
        guard let waitingSince else { return longest }
        return max(longest, now.since(max(waitingSince, periodBeganAt)))
    }

    /// Whether there was progress since the measurement began, or nothing to wait for.
    package var isMoving: Bool { hasProgressed || waitingSince == nil }
}
