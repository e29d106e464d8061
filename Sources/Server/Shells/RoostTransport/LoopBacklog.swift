import NIOCore
import RoostCore

/// Work that waits, in order, so that an event loop can poll its sockets in between. It belongs to that loop.
///
/// SwiftNIO runs all tasks that are due before it polls, also those that become due meanwhile. So work in portions does
/// not let it poll by itself. Callers do their work at once while ``isFree(now:)``, and append it otherwise.
package final class LoopBacklog {
    /// No more work begins after this time, until the next poll. It is above the lateness that `SpareCapacity` accepts,
    /// so a backlog slows down busy clients.
    package static let slice = TimeSpan.milliseconds(10)
    /// Beyond this many tasks the loop works without polls, and so accepts no more input.
    package static let tasksMax = 131_072
    /// SwiftNIO polls only if no task is due.
    private static let gap = TimeAmount.microseconds(20)

    private let loop: any EventLoop
    private let clock: () -> Instant
    private var tasks = CircularBuffer<() -> Void>()
    /// `nil` if no work has begun since the last poll.
    private var sliceEnd: Instant?
    private var isScheduled = false
    /// Until somebody reports polls, each gap counts as one.
    private var hearsOfPolls = false

    /// Makes an empty backlog.
    package init(on loop: any EventLoop, clock: @escaping () -> Instant) {
        (self.loop, self.clock) = (loop, clock)
    }

    /// Whether the slice has time left. The first call after a poll begins the slice.
    package func hasTime(now: Instant) -> Bool {
        if let sliceEnd { return now < sliceEnd }
        sliceEnd = now + LoopBacklog.slice
        return true
    }

    /// Whether new work may run at once.
    package func isFree(now: Instant) -> Bool { tasks.isEmpty && hasTime(now: now) }

    /// Runs a task after all that wait.
    package func append(_ task: @escaping () -> Void) {
        tasks.append(task)
        schedule()
    }

    /// Runs a task before all that wait: the rest of interrupted work.
    package func prepend(_ task: @escaping () -> Void) {
        tasks.prepend(task)
        schedule()
    }

    /// Notes that the loop polls next.
    package func loopWillPoll() {
        (sliceEnd, hearsOfPolls) = (nil, true)
    }

    private func schedule() {
        guard !isScheduled else { return }
        isScheduled = true
        loop.assumeIsolated().scheduleTask(in: LoopBacklog.gap) { [self] in resume() }
    }

    private func resume() {
        if !hearsOfPolls { sliceEnd = nil }
        while hasTime(now: clock()) || tasks.count > LoopBacklog.tasksMax, let task = tasks.popFirst() { task() }
        isScheduled = false
        if tasks.isEmpty { tasks.removeAll(keepingCapacity: false) } else { schedule() }
    }
}

@available(*, unavailable)
extension LoopBacklog: Sendable {}
