import RoostCore

/// Computes the table of a ring, as a pure function of the members and the previous table.
///
/// The requirements, in order of precedence (in the manner of Riak's `riak_core_claim_binring_alg`):
/// 1. The owners of a slot are distinct, and their number is ``replicaCount(members:)``.
/// 2. The owners of a slot are in distinct zones if there are enough zones. With fewer zones, the owners are spread as
///    evenly as possible: three owners in two zones are two and one.
/// 3. Every member owns its share by weight, rounded up or down: members of equal weight differ by at most one replica.
///    A member owns at most one replica of every slot, and a zone at most what requirement 2 allows; the excess goes to
///    the other members by weight.
/// 4. Among the tables that meet requirements 1–3, few replicas move. A join moves only the new member's share. A leave
///    moves only what the leaving member owned, unless zones force an exchange through a third member.
/// 5. The same members and table give the same result, in whatever order the members are listed.
/// 6. Members share slots with many others: when one fails, its load spreads over many nodes and not over two
///    neighbours.
///
/// If the members form ``Islands``, each island gets its part of the slots, and requirements 3, 4 and 6 hold within it.
public enum Placement {
    /// The number of replicas of every slot: three, or the number of members if there are fewer.
    public static func replicaCount(members: Int) -> Int {
        min(Owners.countMax, members)
    }

    /// The most owners of one slot in one zone.
    static func ownersPerZone(of members: [Member]) -> Int {
        let zones: Int = max(1, Set(members.map(\.zone)).count)
        return (replicaCount(members: members.count) + zones - 1) / zones
    }

    /// Computes the owners of every slot.
    /// - Parameters:
    ///   - members: the members; not empty, with distinct ids.
    ///   - slotCount: the number of slots.
    /// - Returns: the owners of each slot, in slot order. A remaining owner keeps its position.
    public static func owners(members: [Member], slotCount: SlotCount) -> [[NodeID]] {
        owners(members: members, previous: Array(repeating: [], count: slotCount.value))
    }

    /// Computes the owners of every slot.
    /// - Parameters:
    ///   - members: the members; not empty, with distinct ids.
    ///   - previous: the previous owners of each slot. Nodes that are not members are dropped.
    /// - Returns: the owners of each slot, in slot order. A remaining owner keeps its position.
    public static func owners(members: [Member], previous: [[NodeID]]) -> [[NodeID]] {
        precondition(!members.isEmpty, "a ring without members")
        let islands: Islands = Islands(of: members)
        var table: [[NodeID]] = previous
        for (group, slots) in zip(islands.groups, islands.slots(after: previous)) where !slots.isEmpty {
            var plan = PlacementPlan(members: group.sorted { $0.id < $1.id }, previous: slots.map { previous[$0] })
            plan.fill()
            plan.balance()
            for (slot, owners) in zip(slots, plan.slots) { table[slot] = owners.map { plan.members[$0].id } }
        }
        return table
    }
}
