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

    private let node: NodeID
    private var waiting: OrderedSet<Slot> = []

    init(node: NodeID) { self.node = node }

    var isBusy: Bool { !waiting.isEmpty }

    func isWaiting(_ slot: Slot) -> Bool { waiting.contains(slot) }

    /// Call it at each tick. Loads some wanted accounts. Removes and returns the waiting slots, which must be advanced.
    mutating func takeWaiting(replica: inout ReplicaMachine, into actions: inout [ShardAction]) -> [Slot] {
        for slot in waiting.elements.filter({ !replica.hasExamined($0) }).prefix(SlotRepairs.loadingMax) {
            replica.loadWantedAccounts(of: slot, into: &actions)
        }
        return exchange(&waiting, with: []).elements
    }

    /// Takes a quarantined slot as far as this node can alone.
    mutating func advance(
        _ slot: Slot, in ring: RingTable, replica: inout ReplicaMachine, into actions: inout [ShardAction]
    ) -> Outcome {
        guard replica.hasExamined(slot) else { return wait(slot) }
        if replica.isWholeAgain(slot) {
            replica.endRepair(of: slot, into: &actions)
            return .isWhole
        }
        let owners: Owners = ring.owners(of: slot)
        guard owners.count == 1 else { return owners.isCurrent(node) ? .needsCopies : .goesOn }
        guard replica.giveUpMissing(of: slot, hasReadAll: true, into: &actions) else { return wait(slot) }
        // A restart finds the damage again while its segment exists, and must not rewind once more.
        if replica.hasUnknownSenders(slot) {
            replica.endMerge(of: slot, version: ring.version(of: slot), into: &actions)
        }
        replica.liftQuarantine(of: slot, into: &actions)
        return .goesOn
    }

    private mutating func wait(_ slot: Slot) -> Outcome {
        waiting.append(slot)
        return .waits
    }
}
