import OrderedCollections
import RoostCore
import RoostRing

/// Decides what each damaged slot of a shard needs before it answers again.
struct SlotRepairs: Sendable {
    /// What a slot waits for.
    enum Stage: Sendable {
        /// The log, to know what is missing. A single node then also waits for the ring of its rewind.
        case examining
        /// Its idle accounts, which a rewind may change.
        case loading
        /// The log's answers to these changes.
        case logging
    }

    enum Outcome: Sendable {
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
    private var waiting: OrderedDictionary<Slot, Stage> = [:]
    /// Heads are lost only at a start, so any later restoration than that of the first ring covers them.
    private var firstRestoration: Restoration?
    private var hasAskedForRewind: Bool = false

    init(node: NodeID) { self.node = node }

    var isBusy: Bool { !waiting.isEmpty }

    func isWaiting(_ slot: Slot) -> Bool { waiting[slot] != nil }

    mutating func begin(with ring: RingTable) { firstRestoration = ring.restoration }

    /// Loads some of the wanted accounts. Removes and returns the waiting slots, which must be advanced.
    mutating func takeWaiting(replica: inout ReplicaMachine, into actions: inout [ShardAction]) -> [(Slot, Stage)] {
        for slot in waiting.keys.filter({ !replica.hasExamined($0) }).prefix(SlotRepairs.loadingMax) {
            replica.loadWantedAccounts(of: slot, into: &actions)
        }
        return exchange(&waiting, with: [:]).map { ($0.key, $0.value) }
    }

    /// Takes a quarantined slot as far as this node can alone.
    mutating func advance(
        _ slot: Slot, from stage: Stage, in ring: RingTable, replica: inout ReplicaMachine,
        into actions: inout [ShardAction]
    ) -> Outcome {
        guard replica.hasExamined(slot) else { return wait(slot, at: stage) }
        let owners: Owners = ring.owners(of: slot)
        if replica.isWholeAgain(slot) {
            replica.liftQuarantine(of: slot, into: &actions)
            return .isWhole
        }
        guard owners.count == 1 else { return owners.isCurrent(node) ? .needsCopies : .goesOn }
        if replica.hasLostHeads(slot), ring.canRewind, firstRestoration?.isUnderWay != true {
            if let next = rewind(slot, from: stage, in: ring, replica: &replica, into: &actions) {
                return wait(slot, at: next)
            }
        } else {
            replica.giveUpMissing(of: slot, hasReadAll: true, into: &actions)
        }
        replica.liftQuarantine(of: slot, into: &actions)
        return .goesOn
    }

    /// Devices may be ahead of a single node that has lost unknown records, so it goes on as after a restore. Returns
    /// the next stage; `nil` at the end. A crash before that finds the damage again, and begins another rewind.
    private mutating func rewind(
        _ slot: Slot, from stage: Stage, in ring: RingTable, replica: inout ReplicaMachine,
        into actions: inout [ShardAction]
    ) -> Stage? {
        guard let restoration = ring.restoration, restoration != firstRestoration else {
            if !exchange(&hasAskedForRewind, with: true) { actions.append(.rewind) }
            return .examining
        }
        if stage == .examining, replica.wantIdleAccounts(.all, of: slot) { return .loading }
        if stage != .logging {
            replica.giveUpMissing(of: slot, hasReadAll: true, into: &actions)
            replica.resumeAccounts(of: slot, after: restoration, into: &actions)
        }
        return replica.logResumed(slot, into: &actions) ? nil : .logging
    }

    private mutating func wait(_ slot: Slot, at stage: Stage) -> Outcome {
        waiting[slot] = stage
        return .waits
    }
}
