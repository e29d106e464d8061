import RoostCore

/// A token bucket per key, in bounded memory: keys with a full bucket are forgotten.
public struct KeyedBuckets<Key: Hashable & Sendable>: Sendable {
    /// The maximum number of remembered keys.
    public let keysMax: Int
    /// The rate of each key.
    public let rate: Rate
    private var buckets: [Key: TokenBucket] = [:]
    /// When the next search for full buckets makes sense.
    private var sweepAt = Instant.zero

    /// Creates a table without keys.
    public init(_ rate: Rate, keysMax: Int = Limits.rateKeysMax) {
        self.rate = rate
        self.keysMax = keysMax
    }

    /// The number of remembered keys.
    public var count: Int { buckets.count }

    /// Takes a token for a key. Returns `nil` if there was one, otherwise the time to wait. If there are too many keys,
    /// new ones must wait too: an attacker who invents keys must not make the table forget others.
    public mutating func take(_ key: Key, now: Instant) -> TimeSpan? {
        if let index = buckets.index(forKey: key) { return buckets.values[index].take(rate, now: now) }
        if buckets.count >= keysMax { sweep(now: now) }
        guard buckets.count < keysMax else { return rate.interval }
        return buckets[key, default: TokenBucket()].take(rate, now: now)
    }

    /// Returns a token that a key has taken.
    public mutating func giveBack(_ key: Key) {
        buckets[key]?.giveBack(rate)
    }

    /// How long until a key has a token; `nil` if it has one.
    public func wait(_ key: Key, now: Instant) -> TimeSpan? {
        buckets[key]?.wait(rate, now: now)
    }

    /// Forgets keys with a full bucket. Runs at most once per interval, because it checks all of them.
    private mutating func sweep(now: Instant) {
        guard now >= sweepAt else { return }
        sweepAt = now + rate.interval
        buckets = buckets.filter { $0.value.fullAt > now }
    }
}
