import RoostCore

/// Limits the work that somebody else can cause on this device in ten minutes.
struct Budget: Equatable, Sendable {
    private static let span = TimeSpan.seconds(10 * 60)

    private let limit: Int
    private var since: WallTime = 0
    private var used = 0

    init(limit: Int) {
        self.limit = limit
    }

    /// Returns how much of `count` is allowed now.
    mutating func take(_ count: Int, now: WallTime) -> Int {
        if now.since(since) >= Budget.span { (since, used) = (now, 0) }
        let allowed = min(count, limit - used)
        used += allowed
        return allowed
    }
}
