import NIOPosix
import RoostCore
import Synchronization

/// The most processor time that an event loop has taken between two polls.
package struct LongestTicks: Sendable {
    package private(set) var sinceStart = TimeSpan(nanoseconds: 0)
    private var minute: UInt64 = 0
    private var inMinute = TimeSpan(nanoseconds: 0)
    private var inMinuteBefore = TimeSpan(nanoseconds: 0)

    package init() {}

    /// The longest tick in the minute of the latest one and in the minute before. So one scrape a minute sees each.
    package var recent: TimeSpan { max(inMinute, inMinuteBefore) }

    package mutating func note(_ tick: TimeSpan, now: Instant) {
        let current: UInt64 = now.nanoseconds / TimeSpan.seconds(60).nanoseconds
        if current > minute {
            inMinuteBefore = current == minute + 1 ? inMinute : TimeSpan(nanoseconds: 0)
            (minute, inMinute) = (current, tick)
        }
        inMinute = max(inMinute, tick)
        sinceStart = max(sinceStart, tick)
    }
}

extension LongestTicks {
    /// `@unchecked`: only its own thread reaches it.
    private final class ThreadState: @unchecked Sendable {
        var sampler = TickSampler()
    }

    private static let shared = Mutex(LongestTicks())
    private static let threads = ThreadSpecificVariable<ThreadState>()

    /// The ticks of all loops that have a ``LoopPauses/Hook``.
    package static var ofProcess: LongestTicks { shared.withLock { $0 } }

    /// Measures the calling loop. Returns `nil` if this tick is no sample.
    static func tickEnded(now: Instant) -> TimeSpan? {
        let known: ThreadState? = threads.currentValue
        let state: ThreadState = known ?? ThreadState()
        if known == nil { threads.currentValue = state }
        guard let tick = state.sampler.tickEnded(now: now, processorTime: { ThreadClock.now }) else { return nil }
        shared.withLock { $0.note(tick, now: now) }
        return tick
    }
}
