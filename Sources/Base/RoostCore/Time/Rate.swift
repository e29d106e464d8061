/// A rate limit: `burst` events at once, then one more every `interval`.
public struct Rate: Equatable, Sendable {
    /// The number of events allowed at once, at least 1.
    public let burst: UInt64
    /// The time after which one more event is allowed.
    public let interval: TimeSpan

    /// Creates a rate.
    public init(burst: UInt64, interval: TimeSpan) {
        precondition(burst > 0 && interval.nanoseconds > 0, "a rate of \(burst) and one each \(interval)")
        self.burst = burst
        self.interval = interval
    }

    /// A rate of `count` events per second with bursts of `seconds` times as many; `nil` for 0, which means no limit.
    public static func perSecond(_ count: UInt64, burstSeconds seconds: UInt64) -> Rate? {
        guard count > 0 else { return nil }
        return Rate(
            burst: max(1, count * seconds), interval: TimeSpan(nanoseconds: max(1, 1_000_000_000 / count)))
    }
}
