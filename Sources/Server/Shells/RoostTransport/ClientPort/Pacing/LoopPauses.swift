import Glibc
import NIOCore
import NIOPosix
import RoostCore

/// Makes one event loop sleep between polls, as its `LoopLoad` and its `PollPacer` decide. It belongs to that loop.
///
/// `@unchecked`: only the reference is passed to the loop.
public final class LoopPauses: @unchecked Sendable {
    /// Calls the pauses of each loop. Give it to the event loop group: without it, no loop pauses.
    ///
    /// SwiftNIO has no other hook between a loop's last task and its next poll. A task that slept would delay the
    /// writes of the tasks behind it.
    public struct Hook: NIOEventLoopMetricsDelegate {
        private let sleep: @Sendable (TimeSpan) -> Void
        /// Gets the processor time of each long tick, and of a sample of the short ones.
        package var onTick: (@Sendable (TimeSpan) -> Void)?

        /// Creates the hook.
        public init() {
            self.init { usleep(UInt32(clamping: $0.nanoseconds / 1000)) }
        }

        /// Creates a hook that calls `sleep` for each pause.
        package init(sleep: @escaping @Sendable (TimeSpan) -> Void) {
            self.sleep = sleep
        }

        /// Measures the tick, and pauses the calling loop if that is due.
        public func processedTick(info: NIOEventLoopTickInfo) {
            let now = Instant(nanoseconds: info.endTime.uptimeNanoseconds)
            if let tick = LongestTicks.tickEnded(now: now) { onTick?(tick) }
            if let pause = LoopPauses.current.currentValue?.beginPause(now: now) { sleep(pause) }
        }
    }

    private static let current = ThreadSpecificVariable<LoopPauses>()

    private var pacer: PollPacer
    /// `nil` if the loop pauses at any load.
    private var load: LoopLoad?
    private let delegate: any ClientPortDelegate
    /// When the latest pause ended. Timers that were due before that are not late because of work.
    private(set) var lastEnd = Instant.zero
    /// How often the loop has gone to poll its sockets.
    private(set) var polls: UInt64 = 0

    init(interval: TimeSpan, onlyWhenBusy: Bool, on loop: any EventLoop, delegate: any ClientPortDelegate) {
        pacer = PollPacer(interval: interval)
        load = onlyWhenBusy ? LoopLoad() : nil
        self.delegate = delegate
        loop.execute {
            LoopPauses.current.currentValue = self
            if onlyWhenBusy { delegate.loopBecame(idle: true) }
        }
    }

    func noteInput(of connection: ClientConnection) {
        pacer.noteInput(of: connection.label)
    }

    private var isIdle: Bool { load?.isBusy == false }

    /// Returns the length of the pause; `nil` if none is due.
    private func beginPause(now: Instant) -> TimeSpan? {
        polls += 1
        delegate.loopWillPoll()
        if load?.update(now: now, demand: ThreadClock.demand) == true { delegate.loopBecame(idle: isIdle) }
        let end = pacer.nextPoll(now: now, mayPause: !isIdle)
        guard end > now else { return nil }
        lastEnd = end
        return end.since(now)
    }
}
