import RoostCore
import RoostMessages
import RoostRing

/// Other regions, as the shell and the shard's events see them. Their nodes are peers like any other.
extension ShardMachine {
    struct Regions: Sendable {
        var moves: HomeMoves
        var areLinked: Bool = false
        var rings: [ClusterID: RingTable] = [:]
        /// The node's ring, followed by those of the other regions.
        var world: RingTable?

        /// The slots of a node's region; `nil` for this one. It is `mutating` to avoid a copy for each message.
        @inline(__always)
        mutating func slots(of node: NodeID) -> RegionSlots? { areLinked ? world?.foreignSlots(of: node) : nil }
    }

    /// Uses the ring of another region, unless a newer one is known. Call it before any event about its nodes.
    public mutating func regionAdopted(_ other: RingTable, now: Instant, into actions: inout [ShardAction]) {
        guard other.epoch > regions.rings[other.clusterID]?.epoch ?? 0 else { return }
        regions.rings[other.clusterID] = other
        guard let ring else { return }
        adoptWithRegions(ring, now: now, into: &actions)
        sequenceGroups(now: now, into: &actions)
        schedule(now: now)
    }

    /// The region of a node, and a message as that node must get it; `nil` if it is in no other region.
    public mutating func export(_ message: PeerMessage, to node: NodeID) -> (region: ClusterID, message: PeerMessage)? {
        regions.slots(of: node).map { ($0.region.id, message.leaving(for: $0)) }
    }

    /// Gives the parts that ask owners the slots of all regions.
    mutating func adoptWithRegions(_ ring: RingTable, now: Instant, into actions: inout [ShardAction]) {
        let world: RingTable = ring.extended(by: regions.rings)
        (regions.world, regions.areLinked) = (world, ring.hasRegions)
        gateway.adopt(world, now: now, into: &actions)
        presence.adopt(world, gateway.currentView, replica: &replica, now: now, into: &actions)
        sequencer.adopt(world, now: now)
        regions.moves.adopt(world, now: now)
    }

    /// Handles an owner's `elsewhere`.
    mutating func refused(
        _ token: GatewayToken, about whole: Address, by owner: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        if token.part == .sequencer, !sequencer.refused(whole, token: token) { return }
        if token == .shard(shard), !presence.refused(whole, by: owner, now: now) { return }
        gateway.refused(token, about: whole, by: owner, now: now, into: &actions)
    }

    mutating func advanceRegions(now: Instant, into actions: inout [ShardAction]) {
        gateway.lend { regions.moves.advance(&$0, &$1, replica: &replica, handoff: &handoff, now: now, into: &actions) }
        for home in gateway.takeFoundHomes() {
            if home.token.part == .sequencer {
                sequencer.found(home)
            } else {
                presence.found(home, gateway.currentView, now: now, into: &actions)
            }
        }
    }

    /// The open operations and held-up groups, by the region that they wait for.
    public var waitingAbroad: [ClusterID: Int] {
        guard regions.areLinked, let world = regions.world else { return [:] }
        let ofGroups: [ClusterID] = sequencer.passedOver.flatMap { members in
            Set(members.map { world.region(ofSlot: gateway.currentView.slot(of: $0, in: world)) })
        }
        let all: [ClusterID] = ofGroups + gateway.awaitedSlots.map(world.region(ofSlot:))
        return Dictionary(all.filter { $0 != world.clusterID }.map { ($0, 1) }, uniquingKeysWith: +)
    }
}

extension RegionEvent {
    /// Passes the event to a shard. Its `RegionOutbox` must have noted it just before.
    public func apply(to machine: inout ShardMachine, now: Instant, into actions: inout [ShardAction]) {
        switch self {
        case .ring(let ring): machine.regionAdopted(ring, now: now, into: &actions)
        case .reachable(let node, _, let capabilities):
            machine.nodeOffered(capabilities, by: node)
            machine.nodeReachable(node, now: now, into: &actions)
        case .unreachable(let node): machine.nodeUnreachable(node, now: now, into: &actions)
        case .restarted(let node): machine.nodeRestarted(node, now: now, into: &actions)
        }
    }
}
