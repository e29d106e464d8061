import Logging
import RoostCore
import RoostLog
import Synchronization

extension LogWriterThread {
    /// The shortest time between two searches for a victim: every acknowledgement reports dead bytes.
    private static let cleanerLookInterval = TimeSpan.milliseconds(100)
    /// The time between two searches for segments that are overdue, or that could not be read.
    private static let reviewInterval = TimeSpan.seconds(10)

    /// Carries out any command except an append.
    func carryOut(_ command: LogCommand, now: Instant) throws(StorageError) {
        switch command {
        case .append:
            preconditionFailure("an append is handled elsewhere")
        case .release(let segment, let bytes):
            table.update(segment) { $0.deadBytes += bytes }
            isCleanerDue = true
        case .cleaned(let segment, let shard):
            let step: LogCleaner.Step? = cleaner.cleaned(segment, by: shard, now: now) {
                yieldsToPeople(now: now) && partBytes(at: $0) == CleanerPolicy.partBytesRange.lowerBound
                    && table[segment]?.isOverdue(at: options.wallTime()) == false
            }
            follow(step)
        case .offered(let segment, let shards, let next):
            follow(cleaner.offered(segment, to: shards, next: next, now: now))
        case .notOffered(let segment):
            table.update(segment) { $0.isPostponed = $0.isCleanable }
            cleaner.stop(segment)
            isCleanerDue = true
        case .damaged(let segment, let parts):
            table.update(segment) { $0.damage += parts }
        case .seal(let segment):
            damagedOpenSegment = segment
        case .renewLists:
            isListDue = true
        case .repaired(let segment, _) where lost.contains(segment):
            lost.removeAll { $0 == segment }
            isListDue = true
        case .repaired(let segment, let parts):
            table.update(segment) {
                $0.repairedParts = max($0.repairedParts, min(parts, $0.damage.count))
                $0.deadBytes = $0.accountedBytes
            }
            isCleanerDue = true
        case .run(let work):
            try insist(on: work)
        case .begin:
            break
        case .keysChanged:
            if keys.active != newestKey { try roll() }
            isCleanerDue = true
        }
    }

    /// Starts to clean a segment if that pays off, or if the segment is overdue or does not use the active key.
    func clean(now: Instant) throws(StorageError) {
        follow(cleaner.timerFired(now: now))
        if now >= nextSealLook {
            nextSealLook = .distantFuture
            isCleanerDue = true
        }
        if now >= nextReview {
            nextReview = now + LogWriterThread.reviewInterval
            let time: WallTime = options.wallTime()
            if table.states.contains(where: { $0.isPostponed || $0.isOverdue(at: time) }) { isCleanerDue = true }
            table.review(at: time)
        }
        guard isCleanerDue, cleaner.isIdle, deletions.isEmpty, now >= nextCleanerLook else { return }
        isCleanerDue = false
        nextCleanerLook = now + LogWriterThread.cleanerLookInterval
        let isShort = status.isDiskFull.load(ordering: .relaxed)
        let usages = table.usages
        let time: WallTime = options.wallTime()
        if let victim = options.policy.victim(among: usages, newest: newest, isSpaceShort: isShort) {
            follow(cleaner.begin(victim))
        } else if !isShort, let outdated = table.oldest(notUsing: newestKey, orOverdueAt: time) {
            // A rewrite needs space for the copies and gains none.
            follow(cleaner.begin(outdated))
        } else if !isShort, openUsage.accountedBytes > 0, table[newest]?.isOverdue(at: time) == true {
            try roll()
        } else if exchange(&hasCleaned, with: false), options.policy.isWorthSealingCopies(in: openUsage, beside: usages)
        {
            try roll()
        } else if options.policy.isWorthSealing(openUsage, beside: usages) {
            let delayed: Instant = min(nextSeal + CleanerPolicy.sealDelay(of: openUsage), quietAt)
            let due: Instant = yieldsToPeople(now: now) ? max(nextSeal, delayed) : nextSeal
            if now >= due { try roll() } else { nextSealLook = due }
        }
    }

    private func yieldsToPeople(now: Instant) -> Bool { now < quietAt && !status.isDiskFull.load(ordering: .relaxed) }

    private func partBytes(at offset: Int) -> Int {
        let written: UInt64 = status.bytesWritten.load(ordering: .relaxed) - writtenBeforeCleaning
        return CleanerPolicy.partBytes(at: offset, writtenBytes: Int(written), segmentBytesMax: options.segmentBytesMax)
    }

    private func follow(_ step: LogCleaner.Step?) {
        defer { status.isCleaning.store(!cleaner.isIdle, ordering: .relaxed) }
        switch step {
        case .offer(let segment, let offset):
            guard let state = table[segment], state.isCleanable else {
                isCleanerDue = true
                return cleaner.stop(segment)
            }
            if offset == 0 { writtenBeforeCleaning = status.bytesWritten.load(ordering: .relaxed) }
            reading.offer(state, from: offset, bytes: partBytes(at: offset))
        case .delete(let segment):
            if table[segment]?.isCleanable == true { deletions.append(segment) }
            hasCleaned = true
            isCleanerDue = true
        case .abandon(let segment):
            table.update(segment) { $0.isUnanswered = true }
            logger.error("a shard did not answer: the segment stays", metadata: ["segment": "\(segment)"])
            isCleanerDue = true
        case nil:
            break
        }
    }
}
