import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Gaps that their senders do not fill. Lost numbers merge by union and drop the messages that they cover, so no owner
/// decides alone: first all owners say that they have none of the numbers, and promise to refuse them.
package struct GapWatch: Sendable {
    /// How many gaps are watched, and how many are promised. The others wait for their turn.
    private static let countMax = 1024
    /// A group cannot be refused, and all its members wait. The owner that has asked for the promise may be dead.
    private static let groupDelay: TimeSpan = .seconds(60)

    /// When each gap was first seen.
    private var seenAt: [Gap: Instant] = [:]
    /// The gaps whose numbers this owner refuses, and since when.
    private var promised: [Gap: Instant] = [:]
    /// The gaps that have waited long enough.
    private var overdue: [Gap] = []
    private var sweep = Sweep(portion: 1024)

    package init() {}

    var nextDeadline: Instant { sweep.nextDeadline }

    package mutating func beginSweep(now: Instant) { sweep.begin(now: now) }

    /// Looks for gaps in the next portion of the mailboxes, notes those that are overdue, and returns its size.
    package mutating func look(at accounts: AccountTable, now: Instant) -> Int {
        let isOpen: (Gap) -> Bool = { accounts.isOpen($0) }
        endPromises(in: accounts, now: now)
        seenAt = seenAt.filter { isOpen($0.key) }
        let users: [Address] = sweep.take(from: accounts.allAddresses, now: now)
        for user in users {
            guard let index = accounts.index(of: user), accounts[index].mailbox.heldMessages > 0 else { continue }
            for (key, run) in accounts[index].mailbox.openGaps where seenAt.count < GapWatch.countMax {
                guard let gap = Gap(user: user, key: key, from: run.from, upTo: run.upTo), isOpen(gap) else { continue }
                seenAt[gap] = seenAt[gap] ?? now
            }
        }
        guard sweep.nextDeadline == .distantFuture else { return users.count }
        overdue = seenAt.filter { now.since($0.value) >= accounts.limits.gapPatience }.keys.sorted {
            ($0.user, $0.key, $0.from, $0.upTo) < ($1.user, $1.key, $1.from, $1.upTo)
        }
        return users.count
    }

    package mutating func takeOverdue() -> [Gap] { exchange(&overdue, with: []) }

    /// Whether this owner has promised to refuse a number.
    mutating func refuses(_ number: StreamNumber, of batch: ReplicaRequest.Replicate) -> Bool {
        guard !promised.isEmpty else { return false }
        return promised.keys.contains { gap in
            gap.key == batch.key && gap.from <= number && number <= gap.upTo && gap.user == batch.recipient
        }
    }

    /// The slots that must not confirm these group messages yet, because a repair may give one of them up.
    func slots(delaying fanOut: FanOut, in accounts: AccountTable, now: Instant) -> Set<Slot> {
        var slots: Set<Slot> = []
        for (gap, since) in promised where now.since(since) < GapWatch.groupDelay && accounts.isUndecided(gap) {
            guard fanOut.messages.contains(where: { gap.from <= $0.number && $0.number <= gap.upTo }) else { continue }
            for one in fanOut.recipients
            where one.member == gap.user && gap.key == StreamKey.ofGroup(fanOut.group, since: one.since) {
                slots.insert(one.slot)
            }
        }
        return slots
    }

    var hasPromises: Bool { !promised.isEmpty }

    /// Promises to refuse the numbers of a gap. Returns false if there is no room.
    mutating func promise(_ gap: Gap, in accounts: AccountTable, now: Instant) -> Bool {
        if promised.count >= GapWatch.countMax { endPromises(in: accounts, now: now) }
        if promised.count < GapWatch.countMax { promised[gap] = now }
        return promised[gap] != nil
    }

    private mutating func endPromises(in accounts: AccountTable, now: Instant) {
        promised = promised.filter { gap, since in
            accounts.isOpen(gap) || now.since(since) < accounts.limits.gapPatience && accounts.isUndecided(gap)
        }
    }

    mutating func endPromise(_ gap: Gap) { promised[gap] = nil }
}

extension AccountTable {
    func lacksAll(of gap: Gap) -> Bool {
        stream(gap.key, of: gap.user)?.lacksAll(of: LostNumbers(from: gap.from, upTo: gap.upTo)) != false
    }

    fileprivate func isUndecided(_ gap: Gap) -> Bool {
        lacksAll(of: gap) && stream(gap.key, of: gap.user)?.isLost(gap.upTo) != true
    }

    func isOpen(_ gap: Gap) -> Bool {
        stream(gap.key, of: gap.user)?.hasOpenGap(LostNumbers(from: gap.from, upTo: gap.upTo)) == true
    }
}
