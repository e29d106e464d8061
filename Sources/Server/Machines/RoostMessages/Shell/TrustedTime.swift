import RoostCore

/// A time of day that follows a clock, but follows a jump ahead only after a wait.
///
/// Meanwhile it runs on from the last time that it believed. Only running time counts: a node cannot tell a wrong
/// clock from a long stop.
public struct TrustedTime: Sendable {
    /// What outlasts a restart.
    public struct Memory: Codable, Equatable, Sendable {
        var believedMs: WallTime
        /// The clock after a jump, which will be believed after the wait.
        var doubtedMs: WallTime?
        var waitedMs: UInt64 = 0
    }

    /// A smaller step is believed at once.
    public static let jumpMin = TimeSpan.seconds(3600)

    /// The state at the latest reading; `nil` before the first one, which is believed.
    public private(set) var memory: Memory?
    private let wait: TimeSpan
    private var readAt: Instant

    /// Continues from a memory. With a wait of zero, it believes every reading.
    public init(_ memory: Memory?, wait: TimeSpan, now: Instant) {
        (self.memory, self.wait, readAt) = (memory, wait, now)
    }

    /// How long the doubt lasts from the latest reading on; `nil` without one.
    public var waitLeft: TimeSpan? {
        guard let memory, memory.doubtedMs != nil else { return nil }
        return .milliseconds(waitMs - min(memory.waitedMs, waitMs))
    }

    private var waitMs: UInt64 { wait.nanoseconds / 1_000_000 }

    /// Takes a reading of the clock. Returns the time to believe, which is never later.
    @discardableResult
    public mutating func follow(_ clock: WallTime, now: Instant) -> WallTime {
        // Whole milliseconds of both instants, so that frequent readings lose no time.
        let passedMs: UInt64 = max(now, readAt).nanoseconds / 1_000_000 - readAt.nanoseconds / 1_000_000
        readAt = max(now, readAt)
        var state: Memory = memory ?? Memory(believedMs: clock)
        state.believedMs = state.believedMs + .milliseconds(passedMs)
        if var doubted = state.doubtedMs {
            doubted = doubted + .milliseconds(passedMs)
            // A second jump waits for its own turn. So a host that runs a few hours a day still catches up.
            if clock <= doubted + TrustedTime.jumpMin { doubted = clock }
            (state.doubtedMs, state.waitedMs) = (doubted, min(state.waitedMs, waitMs) + passedMs)
            if state.waitedMs >= waitMs { state = Memory(believedMs: doubted) }
        }
        if clock <= state.believedMs + TrustedTime.jumpMin || waitMs == 0 {
            state = Memory(believedMs: clock)
        } else if state.doubtedMs == nil {
            state.doubtedMs = clock
        }
        memory = state
        return state.believedMs
    }

    /// What ``follow(_:now:)`` would return.
    public func time(for clock: WallTime, now: Instant) -> WallTime {
        var copy: TrustedTime = self
        return copy.follow(clock, now: now)
    }
}
