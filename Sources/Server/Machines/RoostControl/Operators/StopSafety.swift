import RoostCore
import RoostRing

/// Whether a node can stop for a while without users noticing.
public struct StopSafety: Equatable, Sendable {
    /// Number of slots that the node owns or will own.
    public var slots: Int
    /// Number of those that would lose their majority.
    public var slotsLost: Int
    /// Number of those that have no majority already.
    public var slotsLostAlready: Int

    /// Whether all of the node's slots have a majority and keep it.
    public var isSafe: Bool { slotsLost == 0 && slotsLostAlready == 0 }

    /// Checks every slot of a node.
    /// - Parameters:
    ///   - node: the node that will stop.
    ///   - ring: the current ring.
    ///   - dead: nodes that do not answer now.
    public init(of node: NodeID, in ring: RingTable, dead: [NodeID]) {
        (slots, slotsLost, slotsLostAlready) = (0, 0, 0)
        for slot in ring.slotCount.slots {
            let owners = ring.owners(of: slot)
            guard owners.contains(node) else { continue }
            slots += 1
            var away: UInt8 = 0
            for place in owners.indices where dead.contains(owners[place]) { away |= 1 << UInt8(place) }
            guard owners.canReachQuorum(without: away) else {
                slotsLostAlready += 1
                continue
            }
            for place in owners.indices where owners[place] == node { away |= 1 << UInt8(place) }
            if !owners.canReachQuorum(without: away) { slotsLost += 1 }
        }
    }
}
