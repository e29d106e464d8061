import HeapModule
import RoostCore

/// The future events in the order of their times. Events with the same time keep the order in which they were added.
struct EventQueue<Event> {
    /// Events are large, so the heap moves only their turns.
    private var turns = Heap<Turn>()
    private var events: [Event?] = []
    private var free: [Int] = []
    private var nextOrder: UInt64 = 0

    mutating func add(_ event: Event, at time: Instant) {
        let place: Int = free.popLast() ?? events.count
        if place < events.count { events[place] = event } else { events.append(event) }
        turns.insert(Turn(time: time, order: nextOrder, place: place))
        nextOrder += 1
    }

    /// Removes and returns the first event, if it is before `end`.
    mutating func next(before end: Instant) -> (time: Instant, event: Event)? {
        guard let first = turns.min, first.time < end else { return nil }
        turns.removeMin()
        free.append(first.place)
        return events[first.place].take().map { (first.time, $0) }
    }
}

private struct Turn: Comparable {
    let time: Instant
    let order: UInt64
    let place: Int

    static func < (left: Turn, right: Turn) -> Bool {
        left.time != right.time ? left.time < right.time : left.order < right.order
    }
}
