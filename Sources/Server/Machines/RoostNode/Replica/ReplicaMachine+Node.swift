import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// The settings, counts and timers of a replica.
extension ReplicaMachine {
    /// When the replica's regular work is due.
    struct Timers: Sendable {
        /// Retries records that the log refused. The next successful append retries them earlier.
        fileprivate var retry = Instant.distantFuture
        /// Logs which receipts the devices know.
        fileprivate var receipts = Instant.distantFuture
        fileprivate var expiry = Instant.distantFuture
        fileprivate var announcements = Instant.distantFuture
        fileprivate var gaps = Instant.distantFuture
        /// Audits the sessions and logs delayed activity times.
        fileprivate var upkeep = Instant.distantFuture
    }

    private static let retryInterval = TimeSpan.seconds(1)
    private static let expiryInterval = TimeSpan.seconds(1)
    private static let expiryPortionPause = TimeSpan.milliseconds(100)

    mutating func setLimits(_ limits: MailboxLimits) { accounts.limits = limits }

    mutating func setCache(_ policy: CachePolicy) { accounts.cache.policy = policy }

    var workDone: Int { work }

    mutating func setDiskFull(_ isFull: Bool) { isDiskFull = isFull }

    func queue(of user: Address) -> QueueFacts { QueueFacts(accounts[user]?.mailbox ?? Mailbox()) }

    func mailboxSizes(in slot: Slot) -> [MailboxSize] {
        bundles.mailboxSizes(in: slot) + accounts.mailboxSizes(in: slot)
    }

    var slotsQuarantined: Int { missing.quarantinedCount }

    func count(into counts: inout ShardMachine.Counts) {
        accounts.count(into: &counts)
        bundles.count(into: &counts)
        counts.accounts = counts.idleAccounts + counts.cachedAccounts
        counts.slotsQuarantined = slotsQuarantined
    }

    /// When to call ``timerFired(now:wallTime:into:)`` next.
    var nextDeadline: Instant {
        let own = min(min(timers.retry, timers.receipts, timers.expiry), timers.announcements, timers.gaps)
        let eviction = loads.hasReady ? accounts.cache.time : accounts.cache.nextDeadline
        let portions = min(gaps.nextDeadline, waiting.nextDeadline, eviction)
        let upkeep = min(timers.upkeep, sessions.nextDeadline, activity.nextDeadline)
        return min(min(own, portions), upkeep, recentlyOpened.nextDeadline)
    }

    mutating func auditSessionsSoon(now: Instant) {
        timers.upkeep = min(timers.upkeep, now + PresenceRegistry.sessionAuditDelay)
    }

    /// Sets the timers that there is work for. Call it after each event.
    mutating func schedule(now: Instant) {
        if timers.retry == .distantFuture, log.isStalled { timers.retry = now + ReplicaMachine.retryInterval }
        if timers.receipts == .distantFuture, log.hasUnloggedReceipts {
            timers.receipts = now + ReplicaMachine.receiptPause
        }
        if timers.expiry == .distantFuture, !expiryQueue.isEmpty { timers.expiry = now + ReplicaMachine.expiryInterval }
        if timers.announcements == .distantFuture, !announcements.isEmpty {
            timers.announcements = now + AnnouncementQueue.tickInterval
        }
        if timers.gaps == .distantFuture, !accounts.isEmpty {
            timers.gaps = now + TimeSpan(nanoseconds: accounts.limits.gapPatience.nanoseconds / 4)
        }
        if timers.upkeep == .distantFuture, sessions.count > 0 || !activity.isEmpty {
            timers.upkeep = now + PresenceRegistry.sessionAuditInterval
        }
        recentlyOpened.schedule(now: now)
        accounts.cache.time = now
        if accounts.cache.needsTimer(sessions: sessions.count), usesBundles { accounts.cache.setTimer() }
    }

    /// Keeps an account that was loaded for its expired messages, and lets them expire soon.
    mutating func expireSoon(in user: Address) {
        accounts.cache.use(user, for: ReplicaMachine.expiryInterval)
        timers.expiry = min(timers.expiry, accounts.cache.time + ReplicaMachine.expiryPortionPause)
    }

    /// Does the work that is due. Without a time of day, nothing expires.
    mutating func timerFired(now: Instant, wallTime: WallTime?, into actions: inout [ShardAction]) {
        if timers.retry.fire(now: now) { logStalled(into: &actions) }
        if timers.receipts.fire(now: now) {
            log.logUnloggedReceipts(&accounts, into: &actions)
            if log.hasUnloggedReceipts { timers.receipts = now + Sweep.pause }
        }
        if timers.expiry.fire(now: now), let wallTime, expireMessages(wallTime: wallTime, into: &actions) {
            timers.expiry = now + ReplicaMachine.expiryPortionPause
        }
        if timers.announcements.fire(now: now) { announceOverdue(into: &actions) }
        if timers.gaps.fire(now: now) { gaps.beginSweep(now: now) }
        if now >= gaps.nextDeadline { work += gaps.look(at: accounts, now: now) }
        if now >= waiting.nextDeadline { noteInherited(now: now) }
        if timers.upkeep.fire(now: now) {
            sessions.beginAudit(now: now)
            activity.beginSweep(now: now)
        }
        for user in activity.takeWaiting(now: now) { activity.log(user, &accounts, &log, now: now, into: &actions) }
        if now >= sessions.nextDeadline { sessions.audit(accounts, now: now, into: &actions) }
        forgetEndedSessions(now: now)
        recentlyOpened.timerFired(now: now)
        if now >= accounts.cache.nextDeadline { evictSome(now: now, into: &actions) }
    }

    func messagesBehindGaps(from sender: Address, to recipient: Address?) -> Int {
        accounts.messagesBehindGaps(from: sender, to: recipient)
    }
}

extension Instant {
    /// Returns whether this deadline has come, and then clears it.
    fileprivate mutating func fire(now: Instant) -> Bool {
        guard now >= self else { return false }
        self = .distantFuture
        return true
    }
}
