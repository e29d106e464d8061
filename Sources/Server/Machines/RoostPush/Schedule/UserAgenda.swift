import HeapModule
import RoostCore

/// One deadline for each user, in the order of time.
struct UserAgenda: Sendable {
    private struct Entry: Comparable, Sendable {
        let time: Instant
        let user: Address

        static func < (left: Entry, right: Entry) -> Bool { (left.time, left.user) < (right.time, right.user) }
    }

    private var times: [Address: Instant] = [:]
    /// Also contains deadlines that were brought forward since.
    private var heap = Heap<Entry>()

    var nextDeadline: Instant { heap.min?.time ?? .distantFuture }

    /// Sets a user's deadline, unless there is an earlier one.
    mutating func add(_ user: Address, at time: Instant) {
        guard time < times[user] ?? .distantFuture else { return }
        times[user] = time
        heap.insert(Entry(time: time, user: user))
        if heap.count > 2 * times.count + 64 { heap = Heap(times.map { Entry(time: $1, user: $0) }) }
    }

    /// Removes and returns a user whose deadline has come.
    mutating func takeDue(now: Instant) -> Address? {
        while nextDeadline <= now, let entry = heap.popMin() {
            guard times[entry.user] == entry.time else { continue }
            times[entry.user] = nil
            return entry.user
        }
        return nil
    }
}
