import RoostCore

/// Limits events to a ``Rate``: a bucket of `burst` tokens that gains one every `interval`.
///
/// Stored as the single instant at which the bucket is full again, like the generic cell rate algorithm of ITU-T I.371.
/// So it needs no timer.
public struct TokenBucket: Equatable, Sendable {
    /// When the bucket is full again if no more tokens are taken.
    public private(set) var fullAt = Instant.zero

    /// Creates a full bucket.
    public init() {}

    /// Takes tokens, at most a burst. Returns `nil` if there were enough. Otherwise it takes none and returns the time
    /// to wait.
    public mutating func take(_ rate: Rate, _ count: UInt64 = 1, now: Instant) -> TimeSpan? {
        if let wait = wait(rate, count, now: now) { return wait }
        fullAt = max(fullAt, now) + rate.interval * count
        return nil
    }

    /// Returns a token.
    public mutating func giveBack(_ rate: Rate) {
        fullAt = Instant.zero + TimeSpan(nanoseconds: fullAt.since(.zero + rate.interval).nanoseconds)
    }

    /// Takes tokens for events that already happened, even more than there are. Returns how long to block further
    /// events; `nil` if they are allowed.
    ///
    /// That is at most ``Limits/shareWaitMax``. Nobody waits longer, so a larger debt would only outlive its cause.
    public mutating func charge(_ count: UInt64, _ rate: Rate, now: Instant) -> TimeSpan? {
        let most = rate.interval * rate.burst
        fullAt = min(max(fullAt, now) + rate.interval * count, now + most + Limits.shareWaitMax)
        let debt = fullAt.since(now)
        return debt <= most ? nil : TimeSpan(nanoseconds: debt.nanoseconds - most.nanoseconds)
    }

    /// How long until there are `count` tokens; `nil` if there are enough.
    public func wait(_ rate: Rate, _ count: UInt64 = 1, now: Instant) -> TimeSpan? {
        let debt = (max(fullAt, now) + rate.interval * count).since(now)
        let most = rate.interval * rate.burst
        return debt <= most ? nil : TimeSpan(nanoseconds: debt.nanoseconds - most.nanoseconds)
    }
}
