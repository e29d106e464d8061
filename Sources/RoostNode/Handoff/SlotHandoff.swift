import OrderedCollections
import RoostCore
import RoostRing

/// The slots that one shard is copying, comparing or dropping.
struct SlotHandoff: Sendable {
    /// Maximum number of concurrent merges: enough to keep a link busy, few enough not to slow down messages.
    static let mergesAtOnce = 8
    /// How long to wait for a source's answer.
    static let timeout = TimeSpan.seconds(2)
    /// How long a source that was late is avoided if there are others.
    static let silence = TimeSpan.seconds(30)
    /// How often pending work is checked.
    static let tickInterval = TimeSpan.milliseconds(50)
    /// Maximum number of comparisons started per check.
    static let comparisonsAtOnce = 64
    /// How often each slot is compared with its other owners.
    static let comparisonPeriod = TimeSpan.seconds(600)
    /// Maximum number of steps in that period. Each one wakes this node and the other owners.
    static let comparisonStepsMax = 512
    /// How often owners are asked whether a slot may be dropped.
    static let dropRetryInterval = TimeSpan.seconds(1)

    /// Pending and active merges, in the order of their creation.
    var merges: OrderedDictionary<Slot, SlotMerge> = [:]
    /// The copies to compare.
    var comparisons: OrderedSet<Comparison> = []
    /// Slots that are held here but owned by other nodes.
    var obsoleteCopies: OrderedDictionary<Slot, ObsoleteCopy> = [:]
    /// How many bytes may still be requested. Each merge can overdraw it by at most one answer.
    var allowance = 0
    var allowanceAt = Instant.zero
    var nextTick = Instant.distantFuture
    /// The index of the slot that anti-entropy compares next.
    var nextCompared = 0
    /// When anti-entropy compares that slot.
    var nextAntiEntropy = Instant.distantFuture
    /// Sources that did not answer in time, and until when they are avoided.
    var silentUntil: [NodeID: Instant] = [:]
    /// Bytes received in slot copies since the start.
    var bytesCopied = 0

    /// A slot and the node to compare it with.
    struct Comparison: Hashable, Sendable {
        let slot: Slot
        let peer: NodeID
    }

    /// A copy to drop, and the owners that have confirmed that it may go.
    struct ObsoleteCopy: Sendable {
        var token: GatewayToken = 0
        var confirmed: Set<NodeID> = []
        var retryAt = Instant.zero
    }

    var isBusy: Bool { !merges.isEmpty || !comparisons.isEmpty || !obsoleteCopies.isEmpty }

    /// Sets the next tick if there is work.
    mutating func schedule(now: Instant) {
        if nextTick == .distantFuture, isBusy { nextTick = now + SlotHandoff.tickInterval }
    }

    /// Makes this node compare its copy of a slot with those of the other owners.
    mutating func compare(_ slot: Slot, in ring: RingTable, on node: NodeID, now: Instant) {
        for peer in ring.owners(of: slot).current where peer != node {
            comparisons.append(.init(slot: slot, peer: peer))
        }
        schedule(now: now)
    }

    /// How many owners' copies together contain everything that a majority of owners has stored: enough to overlap with
    /// every possible majority.
    static func copiesNeeded(of owners: Int) -> Int {
        owners - (owners / 2 + 1) + 1
    }

    /// Refills the allowance with this shard's part of the node's limit.
    mutating func refill(bytesPerSecond: UInt64, now: Instant) {
        guard bytesPerSecond > 0 else {
            allowance = .max / 2
            return
        }
        let elapsed = min(now.since(allowanceAt).nanoseconds, 1_000_000_000)
        allowanceAt = now
        let rate = Int(clamping: bytesPerSecond)
        let added = Int(Double(rate) * Double(elapsed) / 1e9)
        allowance = min(allowance.addingReportingOverflow(added).partialValue, rate)
    }
}
