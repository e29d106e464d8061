import OrderedCollections
import RoostCore
import RoostRing

/// Decides what each damaged slot of a shard needs before it answers again.
struct SlotRepairs: Sendable {
    enum Outcome: Sendable {
        /// It waits for the log, or for the ring of a rewind.
        case waits
        /// Only the other owners can help.
        case needsCopies
        /// Nothing is missing, and the quarantine is over.
        case isWhole
        /// What is missing was given up, or comes with the move that makes this node an owner.
        case goesOn
    }

    /// How many slots load their idle accounts at a time.
    private static let loadingMax: Int = 8
    private static let ticksBetweenRequests: Int = 20

    private let node: NodeID
    private var waiting: OrderedSet<Slot> = []
    /// Heads are lost only at a start, so any later restoration than that of the first ring covers them.
    private var firstRestoration: Restoration?
    /// The ticks until the rewind is asked for again; `nil` before the first time.
    private var ticksUntilRequest: Int?

    init(node: NodeID) { self.node = node }

    var isBusy: Bool { !waiting.isEmpty }

    func isWaiting(_ slot: Slot) -> Bool { waiting.contains(slot) }

    mutating func begin(with ring: RingTable) { firstRestoration = ring.restoration }

    /// Call it at each tick. Loads some wanted accounts. Removes and returns the waiting slots, which must be advanced.
    mutating func takeWaiting(replica: inout ReplicaMachine, into actions: inout [ShardAction]) -> [Slot] {
        for slot in waiting.elements.filter({ !replica.hasExamined($0) }).prefix(SlotRepairs.loadingMax) {
            replica.loadWantedAccounts(of: slot, into: &actions)
        }
        ticksUntilRequest = ticksUntilRequest.map { $0 - 1 }
        return exchange(&waiting, with: []).elements
    }

    /// Takes a quarantined slot as far as this node can alone.
    mutating func advance(
        _ slot: Slot, in ring: RingTable, replica: inout ReplicaMachine, into actions: inout [ShardAction]
    ) -> Outcome {
        guard replica.hasExamined(slot) else { return wait(slot) }
        if replica.isWholeAgain(slot) {
            replica.liftQuarantine(of: slot, into: &actions)
            return .isWhole
        }
        let owners: Owners = ring.owners(of: slot)
        guard owners.count == 1 else { return owners.isCurrent(node) ? .needsCopies : .goesOn }
        let mayRewind: Bool = firstRestoration?.isUnderWay != true && (ring.canRewind || ticksUntilRequest != nil)
        let rewinds: Bool = mayRewind && replica.hasLostHeads(slot)
        if rewinds, !rewind(slot, in: ring, replica: &replica, into: &actions) { return wait(slot) }
        replica.giveUpMissing(of: slot, hasReadAll: true, into: &actions)
        // A restart finds the damage again while its segment exists, and must not rewind this slot once more.
        if rewinds { replica.endMerge(of: slot, version: ring.version(of: slot), into: &actions) }
        replica.liftQuarantine(of: slot, into: &actions)
        return .goesOn
    }

    /// Devices may be ahead of a single node that has lost unknown records, so it goes on as after a restore. Returns
    /// whether that is on disk.
    private mutating func rewind(
        _ slot: Slot, in ring: RingTable, replica: inout ReplicaMachine, into actions: inout [ShardAction]
    ) -> Bool {
        if let restoration = ring.restoration, restoration != firstRestoration {
            ticksUntilRequest = 0
            return replica.resumeAccounts(of: slot, after: restoration, into: &actions)
        }
        if ticksUntilRequest ?? 0 <= 0 {
            ticksUntilRequest = SlotRepairs.ticksBetweenRequests
            actions.append(.rewind(from: firstRestoration))
        }
        return false
    }

    private mutating func wait(_ slot: Slot) -> Outcome {
        waiting.append(slot)
        return .waits
    }
}
