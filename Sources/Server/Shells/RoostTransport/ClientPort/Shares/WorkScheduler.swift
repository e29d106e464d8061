import NIOCore
import RoostCore

/// Runs the `WorkShares` of one event loop: it keeps the timers, and resumes connections in their turn.
final class WorkScheduler {
    private struct Waiter {
        let resume: () -> Void
        let timeout: Scheduled<Void>
    }

    /// Shared by all loops of the port.
    let credits: TokenCredits
    private let eventLoop: any EventLoop
    private let pauses: LoopPauses
    private let onEvent: @Sendable (ClientPortEvent) -> Void
    private var shares: WorkShares
    /// At most one for each connection, which it may outlive by its longest wait.
    private var waiters: [WorkShares.Ticket: Waiter] = [:]
    private var isTicking = false
    /// The loop's count of polls at the latest turns, and their time.
    private var lastTurns = (polls: UInt64(0), at: Instant.zero)

    /// The work that a connection may cause before it must be counted.
    var turn: Int { shares.turn }

    init(
        guaranteed: Rate, credits: TokenCredits, on eventLoop: any EventLoop, pauses: LoopPauses,
        onEvent: @escaping @Sendable (ClientPortEvent) -> Void
    ) {
        self.credits = credits
        self.eventLoop = eventLoop
        self.pauses = pauses
        self.onEvent = onEvent
        shares = WorkShares(guaranteed: guaranteed)
    }

    /// Counts work that a client has caused, given by its ``LimitKey/tableKey``. If the connection must wait before it
    /// may cause more, returns a ticket and calls `resume` later.
    func charge(
        _ work: Int, to client: UInt64, waitMax: TimeSpan, showsPerson: Bool = true, resume: @escaping () -> Void
    ) -> WorkShares.Ticket? {
        let ticket = shares.charge(client, UInt64(clamping: work), showsPerson: showsPerson, now: .now)
        if !isTicking, shares.needsTicks { scheduleTick(processorTime: ThreadClock.now) }
        guard let ticket else { return nil }
        let timeout = eventLoop.assumeIsolated().scheduleTask(in: .roost(waitMax)) { [self] in
            cancel(ticket)
            resume()
        }
        waiters[ticket] = Waiter(resume: resume, timeout: timeout)
        onEvent(.delayed)
        return ticket
    }

    /// Uncounts work that another client has paid for.
    func refund(_ work: Int, to client: UInt64) {
        shares.refund(client, UInt64(clamping: work))
    }

    /// Ends a wait without resuming the connection.
    func cancel(_ ticket: WorkShares.Ticket?) {
        guard let ticket, let waiter = waiters.removeValue(forKey: ticket) else { return }
        waiter.timeout.cancel()
        shares.withdraw(ticket, now: .now)
    }

    private func scheduleTick(processorTime before: Instant) {
        isTicking = true
        let due = Instant.now + shares.nextTick
        eventLoop.assumeIsolated().scheduleTask(in: .roost(shares.nextTick)) { [self] in
            let (now, processorTime) = (Instant.now, ThreadClock.now)
            let lateness = now.since(max(due, pauses.lastEnd))
            shares.tick(lateness: lateness, processorTime: processorTime.since(before), now: now)
            isTicking = false
            if shares.needsTicks { scheduleTick(processorTime: processorTime) }
            // SwiftNIO runs all due tasks before it polls, so one slice after the other would starve the sockets.
            guard pauses.polls != lastTurns.polls || now >= lastTurns.at + WorkShares.tickInterval else { return }
            lastTurns = (pauses.polls, now)
            while let ticket = shares.nextTurn(now: .now) {
                let waiter = waiters.removeValue(forKey: ticket)
                waiter?.timeout.cancel()
                waiter?.resume()
            }
        }
    }
}
