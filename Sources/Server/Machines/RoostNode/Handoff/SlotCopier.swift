import OrderedCollections
import RoostCore
import RoostMessages
import RoostRing

/// Copies slots from other owners and merges them into this node's replica, a few at a time and at a limited rate.
struct SlotCopier: Sendable {
    /// Maximum number of concurrent merges: enough to keep a link busy, few enough not to slow down messages.
    private static let atOnce = 8
    /// How long to wait for a source's answer.
    private static let timeout = TimeSpan.seconds(2)
    /// How long a source that was late is avoided if there are others.
    private static let silence = TimeSpan.seconds(30)
    /// How long a repair waits for a leaving node. The ring does not say whether that was given up as dead.
    private static let patience: TimeSpan = .seconds(300)
    /// How long to wait after a source had another version of the slot. One of the two will learn the newer one soon.
    private static let stalePause = TimeSpan.milliseconds(100)

    /// A source that did not answer in time.
    private struct Silence: Sendable {
        var avoidedUntil: Instant = .zero
        /// `nil` once it is heard again.
        var since: Instant?
        /// Whether it has been silent beyond the patience.
        var isGone: Bool = false
    }

    private let node: NodeID
    private var lastToken: GatewayToken
    /// Pending and active merges, in the order of their turns.
    private var merges: OrderedDictionary<Slot, SlotMerge> = [:]
    /// How many bytes may still be requested. Each merge can overdraw it by at most one answer.
    private var allowance = 0
    private var allowanceAt = Instant.zero
    private var silences: [NodeID: Silence] = [:]
    private var brokenLinks: Set<NodeID> = []
    private var withoutPromises: Set<NodeID> = []
    /// When the latest damage was found.
    var damagedAt: Instant = .zero
    /// Bytes received in slot copies since the start.
    private(set) var bytesCopied = 0

    init(node: NodeID, token: GatewayToken) {
        (self.node, lastToken) = (node, token)
    }

    var isBusy: Bool { !merges.isEmpty }

    var slotsArriving: Int { merges.values.count { $0.purpose == .move } }

    func isCopying(_ slot: Slot) -> Bool { merges.index(forKey: slot) != nil }

    /// The damaged slots that are being copied now.
    var restoring: [Slot] { merges.values.prefix(SlotCopier.atOnce).filter { $0.purpose == .restore }.map(\.slot) }

    // MARK: Events

    /// Starts to copy a slot from enough owners to overlap with every possible majority. Together they have everything
    /// that a majority has stored.
    mutating func start(_ slot: Slot, _ purpose: SlotMerge.Purpose, in ring: RingTable, replica: inout ReplicaMachine) {
        let owners = ring.owners(of: slot)
        let ownCopy = owners.isCurrent(node) && !replica.isQuarantined(slot) ? 1 : 0
        // What a single owner has lost may have reached the node that joins it.
        let sources: [NodeID] = purpose == .restore && owners.currentCount == 1 ? owners.next : owners.current
        var merge = SlotMerge(
            slot: slot, version: ring.version(of: slot), purpose: purpose,
            sources: sources.filter { $0 != node }, needed: (owners.currentCount + 1) / 2 - ownCopy)
        if purpose == .restore { merge.leaving = ring.members.filter { $0.standing == .leaving }.map(\.id) }
        merge.damagedAt = damagedAt
        merges[slot] = merge
    }

    /// Starts to copy a slot from one owner.
    mutating func repair(_ slot: Slot, at version: SlotVersion, from peer: NodeID) {
        merges[slot] = SlotMerge(slot: slot, version: version, purpose: .repair, sources: [peer], needed: 1)
    }

    mutating func cancel(_ slot: Slot) { merges.removeValue(forKey: slot) }

    mutating func note(_ peer: NodeID, takesPromises: Bool) {
        if takesPromises { withoutPromises.remove(peer) } else { withoutPromises.insert(peer) }
    }

    mutating func reachable(_ peer: NodeID) {
        brokenLinks.remove(peer)
        heard(from: peer)
    }

    private mutating func heard(from peer: NodeID) {
        silences[peer] = silences[peer].map { Silence(avoidedUntil: $0.avoidedUntil) }
    }

    /// Ends the repairs from a node whose link has broken. The copies are compared again when it returns.
    mutating func unreachable(_ peer: NodeID) {
        brokenLinks.insert(peer)
        merges.removeAll { $1.purpose == .repair && $1.sources == [peer] }
    }

    /// Continues the first merges. A rate of 0 means no limit.
    mutating func tick(
        bytesPerSecond: UInt64, replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) {
        refill(bytesPerSecond: bytesPerSecond, now: now)
        postponeUnanswered(now: now)
        for index in merges.keys.indices.prefix(SlotCopier.atOnce) {
            resume(at: index, replica: &replica, now: now, into: &actions)
        }
    }

    /// Handles a source's answer: a page of its copy, message bodies, a promise, or another version of the slot.
    mutating func replied(
        _ reply: GatewayReply, from peer: NodeID, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let index = merges.values.prefix(SlotCopier.atOnce).firstIndex(where: { $0.token == reply.token }),
            merges.values[index].sources.first == peer
        else { return }
        let slot = merges.keys[index]
        heard(from: peer)
        switch reply.kind {
        case .page(let page):
            let wholes = OrderedSet(page.items.map { Whole(of: $0.cursor.user, in: slot) }).elements
            guard replica.admit(.message(.reply(reply), from: peer), about: wholes, into: &actions) else { return }
            spend(page.bytes)
            guard page.bundles.allSatisfy({ !wholes.contains(Whole(of: $0.head.whole, in: slot)) }),
                replica.take(page.bundles, of: slot, into: &actions)
            else { return merges.values[index].step = .waiting(until: now) }
            merges.values[index].began(page, missing: replica.merge(page, of: slot, into: &actions))
        case .fetched(let answer):
            guard let run = merges.values[index].runs.first,
                replica.admit(
                    .message(.reply(reply), from: peer), about: [Whole(of: run.user, in: slot)], into: &actions)
            else { return }
            spend(answer.messages.reduce(0) { $0 + $1.body.count + 32 })
            guard replica.merge(answer.messages, of: run, slot: slot, into: &actions) else {
                return merges.values[index].step = .waiting(until: now)
            }
            guard !answer.isDamaged else { return merges.values[index].turnToNextSource(at: now + SlotCopier.timeout) }
            merges.values[index].read(answer.messages)
        case .confirmed, .behind:
            merges.values[index].notePromise(isGiven: reply.kind == .confirmed, now: now)
            return resume(at: index, replica: &replica, now: now, into: &actions)
        case .stale:
            return merges.values[index].turnToNextSource(at: now + SlotCopier.stalePause)
        default:
            return
        }
        merges.values[index].advance(now: now)
        resume(at: index, replica: &replica, now: now, into: &actions)
    }

    /// Handles the log's answer to the records of a merge. Returns the merge if it is complete.
    mutating func logAnswered(
        _ result: CopyProgress.MergeResult, in ring: RingTable, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) -> SlotMerge? {
        switch result {
        case .refused(let slot):
            guard let purpose = merges[slot]?.purpose else { break }
            start(slot, purpose, in: ring, replica: &replica)
            merges[slot]?.step = .waiting(until: now + SlotCopier.timeout)
        case .copied(let slot):
            guard let index = merges.index(forKey: slot), merges.values[index].step == .logging else { break }
            resume(at: index, replica: &replica, now: now, into: &actions)
        case .merged(let slot, let version):
            guard let merge = merges[slot], merge.version == version, merge.step == .ending else { break }
            replica.noteMerged(slot, at: version)
            return merges.removeValue(forKey: slot)
        }
        return nil
    }

    // MARK: Requests

    /// Moves merges whose source is late to the end of the queue. Otherwise a few merges that have no other source
    /// would keep all others waiting.
    private mutating func postponeUnanswered(now: Instant) {
        for (slot, var merge) in Array(merges.prefix(SlotCopier.atOnce)) {
            guard case .asking(_, let until) = merge.step, now >= until else { continue }
            if let source = merge.sources.first { noteSilence(of: source, now: now) }
            merge.turnToNextSource(at: now)
            merges.removeValue(forKey: slot)
            merges[slot] = merge
        }
    }

    private mutating func noteSilence(of source: NodeID, now: Instant) {
        // Silence counts only while the source is asked again and again.
        let old: Silence = silences[source] ?? Silence()
        let since: Instant = now < old.avoidedUntil ? old.since ?? now : now
        silences[source] = Silence(
            avoidedUntil: now + SlotCopier.silence, since: since,
            isGone: old.isGone || now.since(since) >= SlotCopier.patience)
    }

    /// Sends a merge's next request, unless it still waits for an answer.
    private mutating func resume(
        at index: Int, replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) {
        var merge = merges.values[index]
        defer { merges.values[index] = merge }
        switch merge.step {
        case .waiting(let until): guard now >= until else { return }
        case .logging: break
        case .asking, .ending: return
        }
        merge.begunAt = merge.begunAt ?? now
        merge.skip { silences[$0]?.isGone == true }
        if merge.purpose == .restore, merge.needed == 0, !replica.isLoggingCopies(of: merge.slot) {
            // The refusers' logs may still be writing the messages.
            if merge.returnToRefusers() { return merge.step = .waiting(until: now + SlotCopier.timeout) }
            // A message that was on its way to the sources can become `sent` with this owner's lost copy.
            if merge.readAgain(after: replica.countingTime(of: merge.slot, hasReadAll: !merge.hasSkippedSource)) {
                return
            }
            let gaps: [Gap] = replica.gapsToGiveUp(in: merge.slot, hasReadAll: !merge.hasSkippedSource)
            merge.askForPromises(gaps, except: withoutPromises)
        }
        guard merge.needed > 0 else {
            guard !replica.isLoggingCopies(of: merge.slot) else { return merge.step = .logging }
            guard
                merge.purpose != .restore
                    || replica.giveUpMissing(of: merge.slot, hasReadAll: !merge.hasSkippedSource, into: &actions)
            else { return merge.step = .waiting(until: now) }
            merge.step = .ending
            return replica.endMerge(of: merge.slot, version: merge.version, into: &actions)
        }
        guard !replica.isAheadOfLog(merge.slot) else { return merge.step = .logging }
        guard allowance > 0, replica.acceptsCopies else { return }
        for source in merge.sources.dropLast() {
            guard brokenLinks.contains(source) || now < silences[source]?.avoidedUntil ?? .zero else { break }
            merge.turnToNextSource(at: now)
        }
        guard let source = merge.sources.first else { return }
        lastToken = lastToken.next
        let token: GatewayToken =
            merge.purpose == .restore ? lastToken.restoring(isBlind: replica.isBlind(merge.slot)) : lastToken
        merge.step = .asking(token, until: now + SlotCopier.timeout)
        actions.append(.send(source, .request(merge.request(to: source, token: token, replica: &replica))))
    }

    private mutating func spend(_ bytes: Int) {
        allowance -= bytes
        bytesCopied += bytes
    }

    private mutating func refill(bytesPerSecond: UInt64, now: Instant) {
        guard bytesPerSecond > 0 else { return allowance = .max / 2 }
        let elapsed = min(now.since(allowanceAt).nanoseconds, 1_000_000_000)
        allowanceAt = now
        let rate = Int(clamping: bytesPerSecond)
        let added = Int(Double(rate) * Double(elapsed) / 1e9)
        allowance = min(allowance.addingReportingOverflow(added).partialValue, rate)
    }
}
