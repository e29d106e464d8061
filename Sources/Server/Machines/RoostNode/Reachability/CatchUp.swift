import RoostCore
import RoostRing

/// Finds out when a restarted shard holds everything that was `sent` before its start.
///
/// A majority without this node consists of all other owners. So it is enough that a slot has equalled the copy of one
/// of them, or was merged with it.
struct CatchUp: Sendable {
    /// A comparison can get lost, and a slot that is empty here has none. So slots are asked for again.
    private static let askingInterval: TimeSpan = .seconds(1)
    private static let askedAtOnce: Int = 1024

    private let node: NodeID
    private var confirmed: Set<Slot> = []
    private var askAt: Instant = .zero

    init(node: NodeID) {
        self.node = node
    }

    mutating func confirm(_ slots: [Slot]) { confirmed.formUnion(slots) }

    /// The slots that may lack something. One whose other owners are all away does not count: waiting for it would keep
    /// the node from the users of all other slots.
    func behind(among slots: some Sequence<Slot>, in ring: RingTable, isReachable: (NodeID) -> Bool) -> [Slot] {
        slots.filter { slot in
            guard !confirmed.contains(slot) else { return false }
            let owners: Owners = ring.owners(of: slot)
            return owners.isCurrent(node)
                && owners.prefix(owners.currentCount).contains { $0 != node && isReachable($0) }
        }
    }

    /// Those of the slots that must be compared now.
    mutating func due(of behind: [Slot], now: Instant) -> ArraySlice<Slot> {
        guard now >= askAt else { return [] }
        askAt = now + CatchUp.askingInterval
        return behind.prefix(CatchUp.askedAtOnce)
    }
}
