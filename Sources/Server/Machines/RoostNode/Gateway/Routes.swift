import RoostCore
import RoostRing

/// A node's view of the cluster, for choosing an owner where one is enough.
struct Routes: Sendable {
    let node: NodeID
    let ring: RingTable
    /// Nodes whose link is down.
    let unreachable: Set<NodeID>

    /// The position of this node if it owns the slot, otherwise of a reachable owner, spread by slot. Only current
    /// owners count: one that is still copying the slot may lack earlier messages.
    func preferredPlace(of slot: Slot) -> Int {
        let owners = ring.owners(of: slot)
        let count = owners.currentCount
        if let own = owners.firstIndex(of: node), own < count { return own }
        let start = Int(slot.index) / 7 % count
        return (start..<start + count).first { !unreachable.contains(owners[$0 % count]) }.map { $0 % count } ?? start
    }

    /// The owner at ``preferredPlace(of:)``, or one of the current owners after it.
    func preferredOwner(of slot: Slot, skipping: Int = 0) -> NodeID {
        let owners = ring.owners(of: slot)
        return owners[(preferredPlace(of: slot) + skipping) % owners.currentCount]
    }
}
