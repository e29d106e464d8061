import RoostCore

/// A token bucket for each of any number of keys, in a fixed amount of memory. Every call takes the same short time, so
/// the table can be behind a lock that all requests take.
///
/// Keys are hashes, seeded with a secret, so that nobody can choose keys that fall into the same row.
///
/// If all places of a row are in use, the key that has used the least is forgotten. That gives no advantage: to be
/// forgotten after n tokens, a client must use more than n tokens for each other key of the row. Inventing keys cannot
/// lock out others either.
public struct RateTable: Sendable {
    private struct Place: Sendable {
        var key: UInt64 = 0
        var bucket = TokenBucket()
    }

    /// The number of keys per row: 128 bytes to search.
    private static let rowLength = 8

    /// The rate of each key.
    public let rate: Rate
    private var places: [Place]
    private let rowMask: UInt64

    /// Creates a table without keys.
    /// - Parameters:
    ///   - rate: the rate of each key.
    ///   - rowCountLog2: the number of rows, as a power of two. A row takes 128 bytes.
    public init(_ rate: Rate, rowCountLog2: Int = Limits.rateRowsLog2) {
        self.rate = rate
        rowMask = 1 << UInt64(rowCountLog2) - 1
        places = Array(repeating: Place(), count: RateTable.rowLength << rowCountLog2)
    }

    /// Takes tokens for a key, at most a burst. Returns `nil` if there were enough. Otherwise it takes none and returns
    /// the time to wait.
    public mutating func take(_ key: UInt64, _ count: UInt64 = 1, now: Instant) -> TimeSpan? {
        let index = place(of: key)
        if places[index].key != key { places[index] = Place(key: key) }
        return places[index].bucket.take(rate, min(count, rate.burst), now: now)
    }

    /// Takes tokens for events that already happened, even more than there are. Returns how long to block further
    /// events; `nil` if they are allowed.
    public mutating func charge(_ key: UInt64, _ count: UInt64, now: Instant) -> TimeSpan? {
        let index = place(of: key)
        if places[index].key != key { places[index] = Place(key: key) }
        return places[index].bucket.charge(count, rate, now: now)
    }

    /// How long until a key has `count` tokens; `nil` if it has them.
    public func wait(_ key: UInt64, _ count: UInt64 = 1, now: Instant) -> TimeSpan? {
        let place = places[place(of: key)]
        return (place.key == key ? place.bucket : TokenBucket()).wait(rate, count, now: now)
    }

    /// Returns a token that was not used after all.
    public mutating func giveBack(_ key: UInt64) {
        let index = place(of: key)
        if places[index].key == key { places[index].bucket.giveBack(rate) }
    }

    /// The place of the key, or the place in its row that has used the least.
    private func place(of key: UInt64) -> Int {
        let start = Int(key & rowMask) * RateTable.rowLength
        var least = start
        for index in start..<start + RateTable.rowLength {
            if places[index].key == key { return index }
            if places[index].bucket.fullAt < places[least].bucket.fullAt { least = index }
        }
        return least
    }
}
