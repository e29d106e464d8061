import HeapModule
import RoostCore

/// The future events in the order of their times. Events with the same time keep the order in which they were added.
struct EventQueue<Event> {
    /// Events are large, so the heap moves only their turns.
    private var turns = Heap<Turn>()
    private var events: [UInt64: Event] = [:]
    private var nextOrder: UInt64 = 0

    mutating func add(_ event: Event, at time: Instant) {
        events[nextOrder] = event
        turns.insert(Turn(time: time, order: nextOrder))
        nextOrder += 1
    }

    /// Removes and returns the first event, if it is before `end`.
    mutating func next(before end: Instant) -> (time: Instant, event: Event)? {
        guard let first = turns.min, first.time < end else { return nil }
        turns.removeMin()
        return events.removeValue(forKey: first.order).map { (first.time, $0) }
    }
}

private struct Turn: Comparable {
    let time: Instant
    let order: UInt64

    static func < (left: Turn, right: Turn) -> Bool {
        left.time != right.time ? left.time < right.time : left.order < right.order
    }
}
