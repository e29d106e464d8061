import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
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
    }

    private static let retryInterval = TimeSpan.seconds(1)
    private static let expiryInterval = TimeSpan.seconds(1)
    private static let expiryPortionPause = TimeSpan.milliseconds(100)

    mutating func setLimits(_ limits: MailboxLimits) { self.limits = limits }

    mutating func setCache(_ policy: CachePolicy) { cache.policy = policy }

    var workDone: Int { work }

    mutating func setDiskFull(_ isFull: Bool) { isDiskFull = isFull }

    func queue(of user: Address) -> QueueFacts { QueueFacts(entries[user]?.mailbox ?? Mailbox()) }

    func messagesBehindGaps(from sender: Address, to recipient: Address?) -> Int {
        let mailboxes = entries.elements.filter { recipient == nil || $0.0 == recipient }.map(\.1.mailbox)
        return mailboxes.flatMap(\.streams.values).filter { $0.sender == sender }.reduce(0) { count, stream in
            let waiting = stream.pending.drop { $0.number <= stream.fullyAckedUpTo }
            return count + (waiting.first?.number == stream.fullyAckedUpTo.next ? 0 : waiting.count)
        }
    }

    func count(into counts: inout ShardMachine.Counts) {
        for entry in entries.values {
            counts.cachedAccounts += entry.isAccount ? 1 : 0
            counts.pendingMessages += entry.mailbox.pendingMessages
            counts.pendingBytes += entry.mailbox.pendingBytes
            counts.fullyAckedMessages += entry.mailbox.fullyAckedMessages
        }
        counts.strayMessages = strayMessages
        counts.pendingMessages += bundles.idle.messages
        counts.pendingBytes += bundles.idle.messageBytes
        counts.mailboxes = entries.count + bundles.idle.addresses
        counts.idleAccounts = bundles.idle.accounts
        counts.accounts = counts.idleAccounts + counts.cachedAccounts
        (counts.loads, counts.evictions) = (cache.loads, cache.evictions)
        counts.slotsQuarantined = missing.quarantinedCount
    }

    /// When to call ``timerFired(now:wallTime:into:)`` next.
    var nextDeadline: Instant {
        let own = min(min(timers.retry, timers.receipts, timers.expiry), timers.announcements, timers.gaps)
        let portions = min(
            gaps.sweep.nextDeadline, waiting.nextDeadline, loads.hasReady ? cache.time : cache.nextDeadline)
        return min(min(own, portions, endedSessions.nextDeadline), presence.nextDeadline, recentlyOpened.nextDeadline)
    }

    /// Sets the timers that there is work for. Call it after each event.
    mutating func schedule(now: Instant) {
        if timers.retry == .distantFuture, isStalled { timers.retry = now + ReplicaMachine.retryInterval }
        if timers.receipts == .distantFuture, !unloggedReceipts.isEmpty {
            timers.receipts = now + ReplicaMachine.receiptPause
        }
        if timers.expiry == .distantFuture, !expiryQueue.isEmpty { timers.expiry = now + ReplicaMachine.expiryInterval }
        if timers.announcements == .distantFuture, !announcements.isEmpty {
            timers.announcements = now + AnnouncementQueue.tickInterval
        }
        if timers.gaps == .distantFuture, !entries.isEmpty {
            timers.gaps = now + TimeSpan(nanoseconds: limits.gapPatience.nanoseconds / 4)
        }
        if presence.nextUpkeep == .distantFuture, needsUpkeep {
            presence.nextUpkeep = now + PresenceRegistry.sessionAuditInterval
        }
        recentlyOpened.schedule(now: now)
        scheduleEvictions(now: now)
    }

    /// Keeps an account that was loaded for its expired messages, and lets them expire soon.
    mutating func expireSoon(in user: Address) {
        cache.use(user, for: ReplicaMachine.expiryInterval)
        timers.expiry = min(timers.expiry, cache.time + ReplicaMachine.expiryPortionPause)
    }

    /// Does the work that is due. Without a time of day, nothing expires.
    mutating func timerFired(now: Instant, wallTime: WallTime?, into actions: inout [ShardAction]) {
        if now >= timers.retry {
            timers.retry = .distantFuture
            logStalled(into: &actions)
        }
        if now >= timers.receipts {
            timers.receipts = .distantFuture
            logUnloggedReceipts(into: &actions)
            if !unloggedReceipts.isEmpty { timers.receipts = now + Sweep.pause }
        }
        if now >= timers.expiry {
            timers.expiry = .distantFuture
            if let wallTime, expireMessages(wallTime: wallTime, into: &actions) {
                timers.expiry = now + ReplicaMachine.expiryPortionPause
            }
        }
        if now >= timers.announcements {
            timers.announcements = .distantFuture
            announceOverdue(into: &actions)
        }
        if now >= timers.gaps {
            timers.gaps = .distantFuture
            gaps.sweep.begin(now: now)
        }
        if now >= gaps.sweep.nextDeadline { lookForGaps(now: now) }
        if now >= waiting.nextDeadline { noteInherited(now: now) }
        if now >= presence.nextDeadline { keepUpPresence(now: now, into: &actions) }
        forgetEndedSessions(now: now)
        recentlyOpened.timerFired(now: now)
        if now >= cache.nextDeadline { evictSome(now: now, into: &actions) }
    }
}
