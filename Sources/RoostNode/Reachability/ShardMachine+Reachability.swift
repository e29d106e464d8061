import RoostCore
import RoostRing
import RoostSession

/// A node that has lost contact with the cluster sends its clients to other nodes.
extension ShardMachine {
    /// Whether this node serves clients: it reaches a majority of the owners of most slots, or did so a few seconds
    /// ago.
    public var reachesMajority: Bool { reach.isEnough }

    /// Counts the slots with a reachable majority.
    mutating func updateReachability(now: Instant) {
        guard let ring else { return }
        var seen = 0
        var possible = 0
        for index in 0..<ring.slotCount.value {
            let owners = ring.owners(of: Slot(index))
            var up: UInt8 = 0
            var down: UInt8 = 0
            for (place, owner) in owners.enumerated() {
                if owner == node || linked.contains(owner) { up |= 1 << UInt8(place) }
                if gateway.unreachable.contains(owner) { down |= 1 << UInt8(place) }
            }
            if owners.isQuorum(up) { seen += 1 }
            if owners.canReachQuorum(without: down) { possible += 1 }
            updateNotifier(of: Slot(index), owners, hasQuorum: owners.isQuorum(up))
        }
        let half = ring.slotCount.value / 2
        reach.update(isSeen: seen > half, isPossible: possible > half, now: now)
    }

    mutating func tickReach(now: Instant, into actions: inout [ShardAction]) {
        guard reach.tick(now: now) else { return }
        for token in gateway.sessions.keys.sorted() {
            gateway.step(token, now: now, into: &actions) { machine, output in
                machine.expel(
                    .unavailable, .init(.unavailable, "this node cannot reach the cluster: connect to another node"),
                    into: &output)
            }
        }
    }
}
