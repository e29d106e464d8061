import RoostCore
import RoostServerCore

/// Work that an event loop keeps for the few clients that became busy last, see ``WorkShares``.
///
/// Beside hundreds of floods, a turn at the spare capacity is rare. A person who passes the guaranteed rate for a
/// moment would then write faster than the turns come, and never become ordinary again. A flood uses up its allowance
/// once, and gets no new one until it pauses.
struct BurstReserve: Sendable {
    private let rate: Rate
    private var bucket = TokenBucket()
    /// The clients that may use the reserve, and the work that each has left. The latest is last.
    private var allowances: [(client: UInt64, left: UInt64)] = []

    private static let clientsMax = 4

    /// The reserve holds four guaranteed bursts, and refills at twice the guaranteed rate. A client may use all of it.
    init(guaranteed: Rate) {
        rate = Rate(burst: guaranteed.burst * 4, interval: TimeSpan(nanoseconds: guaranteed.interval.nanoseconds / 2))
    }

    /// The clients with an allowance, in the order in which they are served.
    var latestFirst: [UInt64] { allowances.reversed().map(\.client) }

    /// Gives an allowance to a client that has just become busy. The earliest client may lose its own.
    mutating func admit(_ client: UInt64) {
        allowances.removeAll { $0.client == client }
        if allowances.count == BurstReserve.clientsMax { allowances.removeFirst() }
        allowances.append((client, rate.burst))
    }

    /// Pays for work, unless the client has no allowance or the reserve is empty.
    mutating func take(_ work: UInt64, for client: UInt64, now: Instant) -> Bool {
        guard let index = allowances.firstIndex(where: { $0.client == client }), bucket.wait(rate, now: now) == nil
        else { return false }
        _ = bucket.charge(work, rate, now: now)
        allowances[index].left -= min(work, allowances[index].left)
        if allowances[index].left == 0 { allowances.remove(at: index) }
        return true
    }
}
