import NIOCore
import RoostCore
import RoostTransport
import Synchronization

/// Records when an event loop last did some work. Any thread can read it without waiting for the loop.
final class LoopLiveness: Sendable {
    private static let interval = TimeAmount.seconds(1)

    private let last = Atomic<UInt64>(Instant.now.nanoseconds)

    init(of loop: any EventLoop) {
        loop.scheduleRepeatedTask(initialDelay: .zero, delay: LoopLiveness.interval) { [weak self] task in
            guard let self else { return task.cancel() }
            last.store(Instant.now.nanoseconds, ordering: .relaxed)
        }
    }

    /// How long the loop has done nothing.
    var silence: TimeSpan {
        Instant.now.since(Instant(nanoseconds: last.load(ordering: .relaxed)))
    }
}
