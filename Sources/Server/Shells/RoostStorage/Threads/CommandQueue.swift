import RoostCore

/// Commands from other threads to one thread, in the order of each sender.
///
/// A deferred command does not wake the thread. It waits for an urgent command or a short delay, so that many deferred
/// ones cost one wake-up. A series of commands also wakes the thread only once, see ``finish()``.
///
/// `@unchecked`: all members are protected by the monitor.
package final class CommandQueue<Command: Sendable>: @unchecked Sendable {
    /// How soon the thread must take a command.
    package enum Urgency {
        /// At once.
        case urgent
        /// Within the queue's delay.
        case deferred
        /// At the thread's own deadline, if that is near. Otherwise like `deferred`.
        case background
    }

    /// This many urgent commands, or this many bytes, end the gathering: a larger group would save little.
    private static var gatheredMax: (commands: Int, bytes: Int) { (16, 64 * 1024) }

    private let monitor = Monitor()
    private let deferralMax: TimeSpan
    /// A deadline is near when it is at most this far away.
    private let nearMax: TimeSpan
    private let bytesMax: Int
    private var commands: [Command] = []
    private var bytes = 0
    private var isUrgent = false
    /// The waiting urgent commands, including those of an unfinished series.
    private var urgentCount = 0
    /// Whether the thread lets urgent commands gather.
    private var isGathering = false
    private var hasDeferred = false
    /// Whether the thread's own deadline is soon enough for background commands.
    private var isDeadlineNear = false
    private var isClosed = false
    private var isAsleep = false
    private var deferredDeadline = Instant.distantFuture

    package init(deferralMax: TimeSpan, nearMax: TimeSpan = .seconds(1), bytesMax: Int) {
        self.deferralMax = deferralMax
        self.nearMax = nearMax
        self.bytesMax = bytesMax
    }

    /// Adds a command that holds `bytes`. Returns false when the queue is closed or would exceed its limit.
    ///
    /// Pass `isLast: false` if more commands follow at once: the thread is not woken until ``finish()``, which must
    /// follow.
    @discardableResult
    package func push(
        _ command: Command, _ urgency: Urgency, isLast: Bool = true, bytes: Int = 0, extraBytesMax: Int = 0
    ) -> Bool {
        var isWaking = false
        monitor.lock()
        defer { unlock(isWaking: isWaking) }
        guard !isClosed, self.bytes + bytes <= bytesMax + extraBytesMax || bytes == 0 else { return false }
        commands.append(command)
        self.bytes += bytes
        if urgency == .urgent { urgentCount += 1 }
        if urgency == .deferred { hasDeferred = true }
        if isLast { isWaking = endSeries() }
        return true
    }

    /// Ends a series of commands.
    func finish() {
        monitor.lock()
        unlock(isWaking: endSeries())
    }

    /// Returns whether the thread must be woken.
    private func endSeries() -> Bool {
        if urgentCount > 0 { isUrgent = true }
        guard isAsleep, isGathering ? hasGatheredEnough : isUrgent || needsDeferredDeadline else { return false }
        isAsleep = false
        return true
    }

    private var hasGatheredEnough: Bool {
        isUrgent && (urgentCount >= Self.gatheredMax.commands || bytes >= Self.gatheredMax.bytes)
    }

    /// Whether the thread has yet to learn that commands wait. It only needs to know of the first one.
    private var needsDeferredDeadline: Bool {
        !commands.isEmpty && deferredDeadline == .distantFuture && (hasDeferred || !isDeadlineNear)
    }

    /// Signals after the unlock: otherwise the thread would wake only to wait for the lock.
    private func unlock(isWaking: Bool) {
        monitor.unlock()
        if isWaking { monitor.signal() }
    }

    /// Waits for an urgent command, the delay of the first deferred one, or `deadline`, and takes all commands.
    /// `output` must be empty; the queue reuses its memory. Returns false when the queue is closed and empty.
    ///
    /// Before `gatheringUntil` it returns only for many urgent commands.
    package func take(into output: inout [Command], until deadline: Instant, gatheringUntil: Instant = .zero) -> Bool {
        monitor.lock()
        defer { monitor.unlock() }
        while !hasGatheredEnough, !isClosed, MonotonicClock.now < gatheringUntil {
            (isGathering, isAsleep) = (true, true)
            monitor.wait(until: gatheringUntil)
            (isGathering, isAsleep) = (false, false)
        }
        while !isUrgent, !isClosed {
            let now = MonotonicClock.now
            isDeadlineNear = deadline <= now + nearMax
            if needsDeferredDeadline { deferredDeadline = now + deferralMax }
            let wake = min(deadline, deferredDeadline)
            if now >= wake { break }
            isAsleep = true
            monitor.wait(until: wake)
            isAsleep = false
        }
        swap(&commands, &output)
        isUrgent = false
        hasDeferred = false
        urgentCount = 0
        deferredDeadline = .distantFuture
        return !isClosed || !output.isEmpty
    }

    /// Returns this many bytes to the queue's limit: the taken commands no longer hold them.
    func release(bytes: Int) {
        monitor.lock()
        self.bytes -= bytes
        monitor.unlock()
    }

    /// Rejects new commands. The thread still takes the existing ones.
    func close() {
        monitor.lock()
        isClosed = true
        monitor.signal()
        monitor.unlock()
    }

    /// Whether the thread sleeps, and no command has woken it.
    package var isThreadAsleep: Bool {
        monitor.lock()
        defer { monitor.unlock() }
        return isAsleep
    }

    /// Whether ``close()`` was called.
    var hasClosed: Bool {
        monitor.lock()
        defer { monitor.unlock() }
        return isClosed
    }
}
