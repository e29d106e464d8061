import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore

/// Keeps a shard's copies of slots right: it copies slots that arrive or are damaged, compares them with those of the
/// other owners, and drops slots that have left.
struct SlotHandoff: Sendable {
    /// How often pending work is checked.
    private static let tickInterval = TimeSpan.milliseconds(50)

    private let node: NodeID
    private let shard: Int
    private let shardCount: Int
    private var ring: RingTable?
    private var copier: SlotCopier
    private var comparer: SlotComparer
    private var obsolete: ObsoleteCopies
    private var reports = MergeReports()
    private var repairs: SlotRepairs
    private var nextTick = Instant.distantFuture

    /// Makes a handoff whose tokens belong to the same shard and the same start as `token`.
    init(node: NodeID, shard: Int, shardCount: Int, token: GatewayToken) {
        (self.node, self.shard, self.shardCount) = (node, shard, shardCount)
        copier = SlotCopier(node: node, token: token.first(of: .copier))
        comparer = SlotComparer(node: node, shard: shard, shardCount: shardCount, token: token.first(of: .comparer))
        obsolete = ObsoleteCopies(token: token.first(of: .obsoleteCopies))
        repairs = SlotRepairs(node: node)
    }

    /// When to call ``timerFired(replica:now:into:)`` next.
    var nextDeadline: Instant { min(nextTick, comparer.nextDeadline) }

    /// Adds the numbers for `status`.
    func count(into counts: inout ShardMachine.Counts) {
        counts.slotsArriving = copier.slotsArriving
        counts.bytesCopied = copier.bytesCopied
        counts.obsoleteSlots = obsolete.count
    }

    // MARK: The ring and the log

    /// Starts what a new ring requires of this shard: copying slots, and dropping copies.
    mutating func adopt(
        _ ring: RingTable, replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) {
        let old = exchange(&self.ring, with: ring)
        if old == nil { comparer.begin(now: now) }
        let first: Int = actions.count
        for slot in ring.slots(ofShard: shard, of: shardCount) where old?.version(of: slot) != ring.version(of: slot) {
            copier.cancel(slot)
            obsolete.cancel(slot)
            let owners = ring.owners(of: slot)
            guard owners.contains(node) else {
                replica.liftQuarantine(of: slot, into: &actions)
                if replica.holdsAnything(of: slot) { obsolete.add(slot) }
                continue
            }
            if owners.currentCount == 1, owners.isCurrent(node),
                ring.lossVersion(of: slot) != old?.lossVersion(of: slot) ?? 0
            {
                var accepted = DataLoss(cause: .lostOwners)
                accepted.unknownSlots = [slot]
                // A start repeats this. New gaps then come from damage, which nobody has accepted.
                if old != nil { actions.append(.lost(accepted)) }
                replica.closeGaps(of: slot, into: &actions)
            }
            if owners.isNext(node) { reports.prepare(for: ring, now: now, into: &actions) }
            start(slot, in: ring, replica: &replica, into: &actions)
        }
        actions.joinLosses(from: first)
        schedule(now: now)
    }

    /// Quarantines slots with unreadable parts: they report nothing until they have their data back.
    mutating func damaged(
        _ slots: [SlotDamage], replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) {
        let first: Int = actions.count
        copier.damagedAt = now
        let hasShares: Bool = replica.distrust(slots)
        for damage in slots where damage.slot.shard(of: shardCount) == shard {
            guard replica.quarantine(damage, hasShares: hasShares, on: node, into: &actions), let ring else { continue }
            // A future owner may already have reported that it holds everything, and may become an owner at any moment.
            // It merges again.
            copier.cancel(damage.slot)
            start(damage.slot, in: ring, replica: &replica, into: &actions)
        }
        actions.joinLosses(from: first)
        if ring != nil { replica.flushFreed(into: &actions) }
        schedule(now: now)
    }

    /// Handles the log's answers to merges. Call it after each answer of the log.
    mutating func logAnswered(replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]) {
        guard let results = replica.takeMergeResults(), let ring else { return }
        for result in results {
            guard let merge = copier.logAnswered(result, in: ring, replica: &replica, now: now, into: &actions) else {
                continue
            }
            if merge.purpose == .restore { replica.liftQuarantine(of: merge.slot, into: &actions) }
            if ring.owners(of: merge.slot).isMoving { reports.report(merge.slot, in: ring, into: &actions) }
        }
        schedule(now: now)
    }

    mutating func logChecked(replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]) {
        guard let ring else { return }
        reports.checked(
            in: ring, isMerged: { replica.isMerged($0, at: ring.version(of: $0)) }, now: now, into: &actions)
    }

    /// Starts the work on a slot that this node owns or will own: repairing lost log data, or copying the owners' data.
    private mutating func start(
        _ slot: Slot, in ring: RingTable, replica: inout ReplicaMachine, into actions: inout [ShardAction]
    ) {
        let owners = ring.owners(of: slot)
        if replica.isQuarantined(slot) {
            switch repairs.advance(slot, in: ring, replica: &replica, into: &actions) {
            case .waits: return
            case .needsCopies: return copier.start(slot, .restore, in: ring, replica: &replica)
            // It has ignored the comparisons of other owners meanwhile.
            case .isWhole: if owners.isCurrent(node) { comparer.add(slot, in: ring) { _ in true } }
            case .goesOn: break
            }
        }
        guard owners.isNext(node) else { return }
        if replica.isMerged(slot, at: ring.version(of: slot)) {
            reports.report(slot, in: ring, into: &actions)
        } else {
            copier.start(slot, .move, in: ring, replica: &replica)
        }
    }

    /// Goes on with repairs that have waited for the log. A repair that has all its messages back needs no further
    /// source, so it also ends while an owner is away.
    private mutating func continueRepairs(
        in ring: RingTable, replica: inout ReplicaMachine, into actions: inout [ShardAction]
    ) {
        let first: Int = actions.count
        let waiting: [Slot] = repairs.takeWaiting(replica: &replica, into: &actions).filter { !copier.isCopying($0) }
        for slot in waiting + copier.restoring.filter(replica.isWholeAgain) where replica.isQuarantined(slot) {
            copier.cancel(slot)
            start(slot, in: ring, replica: &replica, into: &actions)
        }
        actions.joinLosses(from: first)
    }

    // MARK: Time

    /// Continues all copies, comparisons and drops that are due.
    mutating func timerFired(replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]) {
        guard now >= nextDeadline, let ring else { return }
        comparer.timerFired(in: ring, now: now)
        if now >= nextTick {
            nextTick = .distantFuture
            continueRepairs(in: ring, replica: &replica, into: &actions)
            let limit = ring.bytesPerSecondMax
            let share = limit == 0 ? 0 : max(1, limit / UInt64(shardCount))
            copier.tick(bytesPerSecond: share, replica: &replica, now: now, into: &actions)
            answerNext(replica: &replica, now: now, into: &actions)
            comparer.askNext(in: ring, except: copier.isCopying, replica: &replica, now: now, into: &actions)
            obsolete.ask(in: ring, now: now, into: &actions)
        }
        schedule(now: now)
    }

    private mutating func schedule(now: Instant) {
        guard nextTick == .distantFuture, copier.isBusy || comparer.isBusy || obsolete.count > 0 || repairs.isBusy
        else { return }
        nextTick = now + SlotHandoff.tickInterval
    }

    // MARK: Peers

    /// Handles a restored link to a node. Messages to it may be lost, so its copies are compared.
    mutating func reachable(_ peer: NodeID, replica: inout ReplicaMachine, now: Instant) {
        copier.reachable(peer)
        compareAll(with: peer, replica: &replica, now: now)
    }

    mutating func note(_ peer: NodeID, takesPromises: Bool) { copier.note(peer, takesPromises: takesPromises) }

    mutating func unreachable(_ peer: NodeID) { copier.unreachable(peer) }

    /// Compares this shard's slots with one node, or with all owners. Empty slots are left to the owners that hold
    /// something, and to anti-entropy.
    mutating func compareAll(with one: NodeID?, replica: inout ReplicaMachine, now: Instant) {
        guard let ring else { return }
        for slot in ring.slots(ofShard: shard, of: shardCount)
        where replica.holdsAnything(of: slot) && ring.owners(of: slot).isCurrent(node) {
            comparer.add(slot, in: ring) { one == nil || $0 == one }
        }
        schedule(now: now)
    }

    /// Compares a slot with all other owners.
    mutating func compare(_ slot: Slot, now: Instant) {
        guard let ring else { return }
        comparer.add(slot, in: ring) { _ in true }
        schedule(now: now)
    }

    /// Answers another owner's digest of a slot. If the copies differ, both owners copy from each other.
    mutating func answer(
        _ digest: UInt64, of slot: Slot, from peer: NodeID, token: GatewayToken, replica: inout ReplicaMachine,
        now: Instant, into actions: inout [ShardAction]
    ) {
        comparer.add(digest, of: slot, from: peer, token: token)
        answerNext(replica: &replica, now: now, into: &actions)
        schedule(now: now)
    }

    private mutating func answerNext(replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]) {
        for (slot, peer) in comparer.answerNext(replica: &replica, now: now, into: &actions) {
            repair(slot, from: peer, now: now)
        }
    }

    /// Handles an owner's answer.
    mutating func replied(
        _ reply: GatewayReply, from peer: NodeID, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        switch reply.kind {
        case .compared(let slot, let isEqual):
            if !isEqual { repair(slot, from: peer, now: now) }
        case .confirmed where reply.token.part != .restorer:
            guard let ring, let slot = obsolete.confirmed(reply.token, by: peer, in: ring) else { return }
            if replica.hasMovingBundles(in: slot) { obsolete.add(slot) } else { replica.drop(slot, into: &actions) }
        default:
            copier.replied(reply, from: peer, replica: &replica, now: now, into: &actions)
        }
    }

    /// Copies what is missing here from another owner whose copy differs.
    private mutating func repair(_ slot: Slot, from peer: NodeID, now: Instant) {
        guard let ring, slot.shard(of: shardCount) == shard else { return }
        let owners = ring.owners(of: slot)
        guard owners.isCurrent(node), owners.isCurrent(peer), peer != node else { return }
        // The end of a damaged slot's repair compares it again.
        guard !repairs.isWaiting(slot) else { return }
        if copier.isCopying(slot) {
            comparer.add(slot, in: ring) { $0 == peer }
        } else {
            copier.repair(slot, at: ring.version(of: slot), from: peer)
        }
        schedule(now: now)
    }
}

extension RingTable {
    /// The slots that belong to a shard.
    func slots(ofShard shard: Int, of shardCount: Int) -> some Sequence<Slot> {
        stride(from: shard, to: slotCount.value, by: shardCount).lazy.map { Slot($0) }
    }
}
