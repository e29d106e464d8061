import OrderedCollections
import RoostCore
import RoostMessages
import RoostRing

/// Sends digests of a shard's slots to their other owners. Anti-entropy compares a few slots at a time, to find
/// differences that no broken link explains.
struct SlotComparer: Sendable {
    /// Maximum number of comparisons started in one step.
    private static let atOnce = 64
    /// How many records of accounts in memory are hashed in each interval. Idle accounts cost nothing.
    private static let recordsAtOnce = 4096
    private static let interval = TimeSpan.milliseconds(50)
    /// How often each slot is compared with its other owners.
    private static let period = TimeSpan.seconds(600)
    /// Maximum number of steps in that period. Each one wakes this node and the other owners.
    private static let stepsMax = 512
    /// How long links get to connect after the start.
    private static let firstDelay = TimeSpan.seconds(2)

    private struct Comparison: Hashable, Sendable {
        let slot: Slot
        let peer: NodeID
    }

    private let node: NodeID
    private let shard: Int
    private let shardCount: Int
    /// All comparisons share it, because an answer names its slot.
    private let token: GatewayToken
    private var waiting: OrderedSet<Comparison> = []
    /// Other owners' digests that wait for an answer.
    private var asked: OrderedDictionary<Comparison, (digest: UInt64, token: GatewayToken)> = [:]
    private var recordsLeft = 0
    private var refillAt = Instant.zero
    /// How many slots anti-entropy has visited.
    private var visited = 0
    /// When anti-entropy continues.
    private(set) var nextDeadline = Instant.distantFuture

    init(node: NodeID, shard: Int, shardCount: Int, token: GatewayToken) {
        (self.node, self.shard, self.shardCount, self.token) = (node, shard, shardCount, token)
    }

    var isBusy: Bool { !waiting.isEmpty || !asked.isEmpty }

    /// Starts anti-entropy.
    mutating func begin(now: Instant) { nextDeadline = now + SlotComparer.firstDelay }

    /// Queues comparisons of a slot with some of its other current owners.
    mutating func add(_ slot: Slot, in ring: RingTable, with isWanted: (NodeID) -> Bool) {
        for peer in ring.owners(of: slot).current where peer != node && isWanted(peer) {
            waiting.append(Comparison(slot: slot, peer: peer))
        }
    }

    /// Queues the next slots of anti-entropy when they are due.
    mutating func timerFired(in ring: RingTable, now: Instant) {
        guard now >= nextDeadline else { return }
        let count = (ring.slotCount.value - shard + shardCount - 1) / shardCount
        guard count > 0 else { return nextDeadline = .distantFuture }
        let portion = (count + SlotComparer.stepsMax - 1) / SlotComparer.stepsMax
        nextDeadline = now + TimeSpan(nanoseconds: SlotComparer.period.nanoseconds / UInt64(count) * UInt64(portion))
        for _ in 0..<portion {
            let slot = Slot(shard + visited % count * shardCount)
            visited += 1
            if ring.owners(of: slot).isCurrent(node) { add(slot, in: ring) { [node] in $0 > node } }
        }
    }

    /// Queues another owner's digest.
    mutating func add(_ digest: UInt64, of slot: Slot, from peer: NodeID, token: GatewayToken) {
        asked[Comparison(slot: slot, peer: peer)] = (digest, token)
    }

    /// Answers the next digests, and returns the copies that differ.
    mutating func answerNext(
        replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) -> [(slot: Slot, peer: NodeID)] {
        var differing: [(slot: Slot, peer: NodeID)] = []
        while let next = asked.keys.last, afford(next.slot, replica: &replica, now: now) {
            let (digest, token) = asked.removeLast().value
            guard !replica.isQuarantined(next.slot) else { continue }
            let isEqual = digest == replica.digest(of: next.slot)
            actions.reply(.compared(next.slot, isEqual: isEqual), token: token, to: next.peer)
            if !isEqual { differing.append((next.slot, next.peer)) }
        }
        return differing
    }

    /// Whether this interval has room for another digest.
    private mutating func afford(_ slot: Slot, replica: inout ReplicaMachine, now: Instant) -> Bool {
        if now >= refillAt { (recordsLeft, refillAt) = (SlotComparer.recordsAtOnce, now + SlotComparer.interval) }
        guard recordsLeft > 0 else { return false }
        recordsLeft -= replica.costOfDigest(of: slot)
        return true
    }

    /// Sends the next digests. Slots that are being copied are compared afterwards.
    mutating func askNext(
        in ring: RingTable, except isCopying: (Slot) -> Bool, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        var next: [Comparison] = []
        for comparison in waiting where !isCopying(comparison.slot) {
            guard afford(comparison.slot, replica: &replica, now: now) else { break }
            next.append(comparison)
            if next.count == SlotComparer.atOnce { break }
        }
        if !next.isEmpty { waiting.subtract(next) }
        for (slot, peer) in next.map({ ($0.slot, $0.peer) })
        where ring.owners(of: slot).isCurrent(peer) && !replica.isQuarantined(slot) {
            let kind = ReplicaRequest.Kind.compare(token: token, digest: replica.digest(of: slot))
            actions.append(.send(peer, .request(.init(slot: slot, version: ring.version(of: slot), kind: kind))))
        }
    }
}
