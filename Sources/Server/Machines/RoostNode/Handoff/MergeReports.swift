import OrderedCollections
import RoostCore
import RoostRing

/// Reports merged slots to the voters, but only after the log has been read: another node drops its copy on this word.
/// One reading serves a whole change of members, because its slots move in dozens of waves.
struct MergeReports: Sendable {
    /// A slow or paused change reads the log again after this time.
    private static let checkLifetime: TimeSpan = .seconds(3600)

    /// The members for which the log was last read, or is being read.
    private var members: [Member] = []
    private var checksUnderWay: Int = 0
    private var checkedAt: Instant = .zero
    private var held: OrderedSet<Slot> = []

    /// Has the log read if that is due. Call it when this node becomes a next owner.
    mutating func prepare(for ring: RingTable, now: Instant, into actions: inout [ShardAction]) {
        guard members != ring.members || checksUnderWay == 0 && now >= checkedAt + Self.checkLifetime else { return }
        members = ring.members
        checksUnderWay += 1
        actions.append(.checkLog)
    }

    mutating func report(_ slot: Slot, in ring: RingTable, into actions: inout [ShardAction]) {
        if checksUnderWay > 0 {
            held.append(slot)
        } else {
            actions.append(.merged(slot, version: ring.version(of: slot)))
        }
    }

    /// Handles the end of a reading. Damage that it has found has undone the merges of its slots.
    mutating func checked(
        in ring: RingTable, isMerged: (Slot) -> Bool, now: Instant, into actions: inout [ShardAction]
    ) {
        (checksUnderWay, checkedAt) = (max(0, checksUnderWay - 1), now)
        for slot in exchange(&held, with: []) where isMerged(slot) { report(slot, in: ring, into: &actions) }
    }
}
