/// The latest events. Each reader has its own position, so a slow one delays neither the client nor other readers.
package struct EventLog {
    package static let capacity = 4096

    private var ring: [RoostClient.Event] = []
    private var start = 0
    /// The position of the next event.
    private(set) var end = 0
    /// The first event that no reader has taken.
    private var unread = 0

    package init() {}

    package mutating func append(_ event: RoostClient.Event) {
        if ring.count < EventLog.capacity { ring.append(event) } else { ring[end % EventLog.capacity] = event }
        end += 1
    }

    /// Overwrites all events: the next account on this device must not get the messages of the last one.
    mutating func dropContent() {
        ring = ring.map { _ in .overflow }
        start = end
    }

    /// The event at a reader's position, which is `nil` for a new reader.
    package mutating func next(at position: inout Int?) -> RoostClient.Event? {
        let index = max(start, position ?? unread)
        position = index
        guard index < end else { return nil }
        let oldest = end - ring.count
        position = max(index + 1, oldest)
        unread = max(unread, index + 1, oldest)
        return index < oldest ? .overflow : ring[index % EventLog.capacity]
    }
}
