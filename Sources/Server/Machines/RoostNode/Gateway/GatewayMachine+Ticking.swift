import RoostCore
import RoostServerCore
import RoostSession

extension GatewayMachine {
    /// How often overdue operations are checked.
    private static let tickInterval = TimeSpan.milliseconds(100)
    /// How often the deadlines of all sessions are checked.
    private static let sessionTickInterval = TimeSpan.seconds(1)

    /// When to call ``timerFired(now:into:)`` next.
    var nextDeadline: Instant {
        // At most three at a time: with more, `min` takes an array.
        let sweeps = min(sessionSweep.nextDeadline, lastSeen.nextDeadline, watchers.nextShowing)
        let parts = min(subscriptions.nextDeadline, dismissals.nextDeadline, receipts.nextDeadline)
        return min(min(gapSweep.nextDeadline, nextTick, nextSessionTick), sweeps, parts)
    }

    /// Sets the timers that there is work for. Call it after each event.
    mutating func schedule(now: Instant) {
        if nextTick == .distantFuture,
            calls.count > 0 || !sessionsWithGaps.isEmpty || subscriptions.isBusy || registers.isBusy
                || identityNotices.holdsAnswers || !laterReads.isEmpty
        {
            nextTick = now + GatewayMachine.tickInterval
        }
        if nextSessionTick == .distantFuture, !sessions.isEmpty || receipts.hasRefusals {
            nextSessionTick = now + GatewayMachine.sessionTickInterval
        }
    }

    /// Retries what has not been answered, fails what is past its deadline, and continues the work on all sessions.
    mutating func timerFired(now: Instant, into actions: inout [ShardAction]) {
        if now >= nextTick {
            nextTick = .distantFuture
            stepCalls(now: now, into: &actions) { $0.tick(now: now, into: &$1) }
            subscriptions.tick(now: now)
            gapSweep.begin(now: now)
            registers.tick(&view, now: now, into: &actions) { calls.mayEnd($0) }
            takeOutcomes(now: now, into: &actions)
            for (key, caller) in exchange(&laterReads, with: []) {
                registers.read(key, for: caller, &view, now: now, into: &actions)
            }
            if identityNotices.holdsAnswers { identityNotices.finish(view, now: now, into: &actions) }
        }
        for token in subscriptions.takeDue(now: now) {
            guard let error = subscriptions.retry(token, &sessions, view, now: now, into: &actions) else { continue }
            expel(token, error, now: now, into: &actions)
        }
        for token in gapSweep.take(from: sessionsWithGaps.keys, now: now) {
            step(token, now: now, into: &actions) { $0.repairGaps(now: now, into: &$1) }
            if sessions[token]?.machine.hasGap != true { sessionsWithGaps.removeValue(forKey: token) }
        }
        subscriptions.sendRenewals(&sessions, view, now: now, into: &actions)
        receipts.resendDue(view, now: now, into: &actions)
        dismiss(now: now, into: &actions)
        if now >= nextSessionTick {
            nextSessionTick = .distantFuture
            receipts.tick(view, now: now, into: &actions) { registers.isSearched($0) }
            sessionSweep.begin(now: now)
            lastSeen.begin(now: now)
        }
        for token in sessionSweep.take(from: sessions.keys, now: now) {
            step(token, now: now, into: &actions) { machine, output in machine.tick(now: now, into: &output) }
        }
        lastSeen.report(sessions, in: view.ring, now: now, into: &actions)
        if now >= watchers.nextShowing { watchers.showMore(sessions: sessions, now: now, into: &actions) }
        receipts.reportDue(&sessions, &view, now: now, into: &actions)
    }
}
