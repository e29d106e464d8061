import OrderedCollections
import RoostCore
import RoostFrames
import RoostRing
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
        let portions = min(renewals.nextDeadline, dismissals.nextDeadline, sentReceipts.nextDeadline)
        let retries = min(subscriptionSweep.nextDeadline, gapSweep.nextDeadline, nextTick)
        return min(min(retries, nextSessionTick, basket.nextDeadline), sweeps, portions)
    }

    /// Sets the timers that there is work for. Call it after each event.
    mutating func schedule(now: Instant) {
        if nextTick == .distantFuture,
            calls.count > 0 || !sessionsWithGaps.isEmpty || !unsubscribedSessions.isEmpty || registers.isBusy
                || identityAnswers > 0 || !formerMembers.isEmpty || homes.isBusy
        {
            nextTick = now + GatewayMachine.tickInterval
        }
        if nextSessionTick == .distantFuture, !sessions.isEmpty || !sentReceipts.refusedMailboxes.isEmpty {
            nextSessionTick = now + GatewayMachine.sessionTickInterval
        }
    }

    /// Retries what has not been answered, fails what is past its deadline, and continues the work on all sessions.
    mutating func timerFired(now: Instant, into actions: inout [ShardAction]) {
        if now >= nextTick {
            nextTick = .distantFuture
            stepCalls(now: now, into: &actions) { calls, output in calls.timerFired(now: now, into: &output) }
            subscriptionSweep.begin(now: now)
            gapSweep.begin(now: now)
            if homes.isBusy { tickHomes(now: now, into: &actions) }
            tickRegisters(now: now, into: &actions)
            tickFormerMembers(now: now, into: &actions)
            if identityAnswers > 0 { finishIdentityNotices(now: now, into: &actions) }
        }
        tickSubscriptions(now: now, into: &actions)
        tickGaps(now: now, into: &actions)
        sendRenewals(now: now, into: &actions)
        resendDueReceipts(now: now, into: &actions)
        dismiss(now: now, into: &actions)
        if now >= nextSessionTick {
            nextSessionTick = .distantFuture
            tickReceipts(now: now, into: &actions)
            sessionSweep.begin(now: now)
            lastSeen.begin(now: now)
        }
        for token in sessionSweep.take(from: sessions.keys, now: now) {
            step(token, now: now, into: &actions) { machine, output in machine.tick(now: now, into: &output) }
        }
        lastSeen.report(sessions, in: ring, now: now, into: &actions)
        if now >= watchers.nextShowing { watchers.showMore(sessions: sessions, now: now, into: &actions) }
        reportDueAcks(now: now, into: &actions)
    }

    private mutating func tickSubscriptions(now: Instant, into actions: inout [ShardAction]) {
        for token in subscriptionSweep.take(from: unsubscribedSessions.keys, now: now) {
            guard let index = sessions.index(forKey: token), let subscribed = sessions.values[index].subscription else {
                unsubscribedSessions.removeValue(forKey: token)
                continue
            }
            guard now >= subscribed.retryAt, subscribed.unsent == 0, let ring else { continue }
            let owners = ring.owners(of: subscribed.slot)
            let isLive = subscribed.isLive
            if !isLive, now >= subscribed.deadline {
                step(token, now: now, into: &actions) { machine, output in
                    machine.expel(
                        .unavailable,
                        .init(.unavailable, "this node cannot reach your mailbox: connect to another node"),
                        into: &output)
                }
                continue
            }
            // An owner that stays away is asked again when its link returns, and occasionally before that.
            let pause = isLive ? GatewayMachine.operationDeadline : GatewayMachine.retryInterval
            sessions.values[index].subscription?.retryAt = now + pause
            for (place, owner) in owners.enumerated() where !subscribed.isTaken(by: place) {
                sendSubscribe(token, to: owner, into: &actions)
            }
        }
    }

    private mutating func tickGaps(now: Instant, into actions: inout [ShardAction]) {
        for token in gapSweep.take(from: sessionsWithGaps.keys, now: now) {
            step(token, now: now, into: &actions) { machine, output in machine.repairGaps(now: now, into: &output) }
            if sessions[token]?.machine.hasGap != true { sessionsWithGaps.removeValue(forKey: token) }
        }
    }
}
