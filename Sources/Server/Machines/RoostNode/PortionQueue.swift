import DequeModule
import RoostCore

/// Work that one event causes for many sessions or users. The first portion is due at once, and each further one after
/// a pause. The owner adds an item at most once, which limits the length.
struct PortionQueue<Item: Comparable & Sendable>: Sendable {
    /// When to call `take` next.
    private(set) var nextDeadline = Instant.distantFuture
    private let portion: Int
    private var items: Deque<Item> = []

    init(portion: Int) {
        self.portion = portion
    }

    var isEmpty: Bool { items.isEmpty }

    mutating func append(_ item: Item, now: Instant) {
        if items.isEmpty { nextDeadline = now }
        items.append(item)
    }

    /// Replaces all items.
    mutating func begin(_ all: [Item], now: Instant) {
        (items, nextDeadline) = (Deque(all), now)
    }

    /// Removes and returns the oldest items, sorted; none before the deadline.
    mutating func take(now: Instant) -> [Item] {
        guard now >= nextDeadline else { return [] }
        let taken = items.prefix(portion).sorted()
        items.removeFirst(taken.count)
        nextDeadline = items.isEmpty ? .distantFuture : now + Sweep.pause
        return taken
    }
}
