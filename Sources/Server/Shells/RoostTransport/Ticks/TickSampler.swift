import RoostCore

/// Finds the long ticks of one event loop. A tick is all that the loop does between two polls.
///
/// Reading a thread's processor time is a system call, so it happens only once in ``resolution``. Every tick that is
/// longer ends with a reading. SwiftNIO's own start of a tick is of no use: it comes after the work for sockets.
package struct TickSampler {
    /// A result is at most this much too high, and shorter ticks may have none.
    package static let resolution = TimeSpan.milliseconds(5)

    private var lastEnd = Instant.zero
    private var lastReading = Instant.zero
    private var usedAtReading = Instant.zero

    package init() {}

    /// Returns the processor time of the tick that has just ended; `nil` if it was not measured.
    package mutating func tickEnded(now: Instant, processorTime: () -> Instant) -> TimeSpan? {
        defer { lastEnd = now }
        guard now >= lastReading + Self.resolution else { return nil }
        let used: Instant = processorTime()
        defer { (lastReading, usedAtReading) = (now, used) }
        return min(used.since(usedAtReading), now.since(lastEnd))
    }
}
