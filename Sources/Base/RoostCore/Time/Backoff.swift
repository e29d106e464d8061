/// The waits between attempts: each is about twice as long as the one before, and random, so that the clients of a
/// failed node do not come back at the same time.
public struct Backoff: Equatable, Sendable {
    /// The attempts since the last success.
    public private(set) var attempts = 0
    private let longest: TimeSpan

    private static let first = TimeSpan.milliseconds(250)

    /// Creates waits of at most `longest`.
    public init(longest: TimeSpan) {
        self.longest = longest
    }

    /// The wait before the next attempt.
    public mutating func next(_ random: inout SeededRandom) -> TimeSpan {
        let full = min(longest, Backoff.first * (1 << UInt64(min(attempts, 10))))
        attempts += 1
        let half = full.nanoseconds / 2
        return TimeSpan(nanoseconds: half + UInt64.random(in: 0...half, using: &random))
    }

    /// An attempt has succeeded.
    public mutating func reset() {
        attempts = 0
    }
}
