import RoostCore

/// A pass over a `DenseTable` in portions, with pauses in which the event loop serves its clients.
///
/// It runs from the last index to the first. A removal moves the last entry to a lower index, so a pass may visit an
/// entry twice, but it misses none that was there at its start.
struct Sweep: Sendable {
    /// The pause between two portions.
    static let pause = TimeSpan.milliseconds(2)

    /// When to call `take` next.
    private(set) var nextDeadline = Instant.distantFuture
    private let portion: Int
    /// The indices below this one are not visited yet.
    private var end = Int.max
    private var isWantedAgain = false

    init(portion: Int) {
        self.portion = portion
    }

    /// Starts a pass now, or after the one in progress.
    mutating func begin(now: Instant) {
        if nextDeadline == .distantFuture { nextDeadline = now } else { isWantedAgain = true }
    }

    /// The keys to visit now; none before the deadline.
    mutating func take<Key>(from keys: [Key], now: Instant) -> [Key] {
        guard now >= nextDeadline else { return [] }
        let taken = keys.prefix(end).suffix(portion)
        end = taken.startIndex
        nextDeadline = now + Sweep.pause
        if end == 0 {
            if !isWantedAgain { nextDeadline = .distantFuture }
            (end, isWantedAgain) = (.max, false)
        }
        return Array(taken)
    }
}
