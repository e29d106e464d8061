import Glibc
import NIOCore
import NIOPosix
import RoostCore

/// Makes one event loop sleep between two polls, as its `PollPacer` decides. It belongs to that loop.
///
/// `@unchecked`: only the reference is passed to the loop.
public final class LoopPauses: @unchecked Sendable {
    /// Calls the pauses of each loop. Give it to the event loop group: without it, no loop pauses.
    ///
    /// SwiftNIO has no other hook between a loop's last task and its next poll. A task that slept would delay the
    /// writes of the tasks behind it.
    public struct Hook: NIOEventLoopMetricsDelegate {
        /// Creates the hook, which has no state.
        public init() {}

        /// Pauses the calling loop if that is due.
        public func processedTick(info: NIOEventLoopTickInfo) {
            LoopPauses.current.currentValue?.pause(now: Instant(nanoseconds: info.endTime.uptimeNanoseconds))
        }
    }

    private static let current = ThreadSpecificVariable<LoopPauses>()

    private var pacer: PollPacer
    /// When the latest pause ended. Timers that were due before that are not late because of work.
    private(set) var lastEnd = Instant.zero

    init(interval: TimeSpan, on loop: any EventLoop) {
        pacer = PollPacer(interval: interval)
        loop.execute { LoopPauses.current.currentValue = self }
    }

    func noteInput(of connection: ClientConnection) {
        pacer.noteInput(of: connection.label)
    }

    private func pause(now: Instant) {
        let end = pacer.nextPoll(now: now)
        guard end > now else { return }
        lastEnd = end
        usleep(UInt32(clamping: end.since(now).nanoseconds / 1000))
    }
}
