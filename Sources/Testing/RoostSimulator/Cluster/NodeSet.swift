import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import RoostRegionLinks
import RoostRing

/// All nodes that a run may ever start, with their machines, their rings and the homes of users.
package final class NodeSet: RandomAccessCollection {
    /// With fewer members, one disk could contain the only copy of a slot, or the only vote.
    private static let membersMin = 3

    private let options: SimulationOptions
    private var nodes: [SimulatedNode] = []
    /// The index of each node.
    private(set) var places: [NodeID: Int] = [:]
    /// The node that runs on each machine.
    private(set) var occupants: [Int]
    /// The rings of each region.
    package var epochs: [EpochChain]
    var homes = HomeLedger()

    package init(options: SimulationOptions, random: inout SeededRandom) {
        (self.options, occupants) = (options, Array(0..<options.machines))
        epochs = Array(repeating: EpochChain(), count: options.regions)
        let known = options.machines + options.wipes + 2 * options.lostMajorities + options.restores
        for index in 0..<(known + options.clones) {
            let node = SimulatedNode(index: index, options: options, random: &random)
            if index < known { places[node.id] = index } else { node.host = options.machines + index - known }
            nodes.append(node)
        }
    }

    package var startIndex: Int { 0 }
    package var endIndex: Int { nodes.count }
    package subscript(index: Int) -> SimulatedNode { nodes[index] }

    /// The node, or the one that has replaced it on its machine.
    func occupant(for index: Int) -> Int { nodes[index].isLost ? occupants[nodes[index].host] : index }

    /// Whether this index is reserved for clones. Each clone has a separate machine.
    func isClonesPlace(_ index: Int) -> Bool { index >= nodes.count - options.clones }

    /// The node that runs at an address.
    func process(at host: Int) -> Int? {
        if occupants.indices.contains(host) { return occupants[host] }
        return nodes.indices.first { isClonesPlace($0) && nodes[$0].host == host }
    }

    /// The index of the node with this identity at an address.
    func place(of node: NodeID, at address: String) -> Int? {
        guard options.clones > 0, let host = SimulatedNode.host(of: address), !occupants.indices.contains(host),
            let clone = process(at: host), nodes[clone].id == node
        else { return places[node] }
        return clone
    }

    /// The index of the node that another one reaches under this identity.
    func route(from index: Int, to peer: NodeID) -> Int? {
        guard options.clones > 0 else { return places[peer] }
        return nodes[index].peers.first { nodes[$0].id == peer } ?? places[peer]
    }

    func link(to node: Int, _ token: GatewayToken) -> HostileClient.Link {
        HostileClient.Link(node: node, incarnation: nodes[node].incarnation, token: token)
    }

    // MARK: Rings and regions

    func region(of node: Int) -> Int { nodes[node].host % options.regions }

    func region(_ id: ClusterID) -> Int? { epochs.firstIndex { $0.ring?.clusterID == id } }

    func all(in region: Int) -> [SimulatedNode] { nodes.filter { self.region(of: $0.index) == region } }

    /// The first complaint that a check has about any region.
    func firstOfRegions(_ check: (Int) -> String?) -> String? {
        for region in epochs.indices { if let text = check(region) { return text } }
        return nil
    }

    /// The current ring of the region in which a user is at home.
    func homeRing(of user: Address) -> RingTable? { epochs[homes.region(of: user) ?? 0].ring }

    func currentOwners(of address: Address) -> [Int] {
        homeRing(of: address).map { $0.owners(of: $0.slot(of: address)).current.compactMap { places[$0] } } ?? []
    }

    func hasWholeCopy(of message: DiskIndex.Message, except index: Int? = nil) -> Bool {
        currentOwners(of: message.recipient).contains { $0 != index && nodes[$0].disk.holdsWhole(message) }
    }

    /// The version of a register's slot, if all of its owners have accepted the same value. That is the confirmed one,
    /// because a majority has accepted it.
    func agreedVersion(of key: Address) -> SlotVersion? {
        guard let ring = homeRing(of: key.whole), case let slot = ring.slot(of: key) else { return nil }
        let accepted = ring.owners(of: slot).map { owner in
            places[owner].map { nodes[$0].disk.index.register(key).accepted } ?? .zero
        }
        return Set(accepted).count == 1 && accepted.first != .zero ? ring.version(of: slot) : nil
    }

    var isRewound: Bool { epochs.contains { $0.record?.restoration != nil } }

    /// The first region has no ring while it waits for its restore.
    var isUpgraded: Bool { epochs[0].ring.map { $0.clusterVersion >= EpochRecord.scaleVersion } ?? options.hasRegions }

    var isMoving: Bool { nodes.contains { $0.isUp && $0.shard.counts.homeMoves > 0 } }

    /// Whether each member reaches all members of the other regions.
    var areRegionsLinked: Bool {
        nodes.allSatisfy { node in
            guard node.isUp, node.hasRing, !node.isRemoved else { return true }
            return node.regionLinks.states.count { $0.members > 0 && $0.reached == $0.members } == options.regions - 1
        }
    }

    // MARK: Lost and damaged disks

    /// The number of members that have joined, are not leaving, and have their disks.
    func solidMembers(of ring: EpochRecord) -> Int {
        ring.members.count { member in
            member.standing == .member && places[member.id].map { !nodes[$0].isLost } ?? false
        }
    }

    /// Whether the promises still hold if this node loses its data.
    func mayLose(_ index: Int) -> Bool {
        guard let ring = epochs[region(of: index)].record, !nodes[index].isLost, !nodes[index].isRemoved,
            nodes[index].foreignDirectory == nil,
            ring.members.contains(where: { $0.id == nodes[index].id && $0.standing == .member }),
            solidMembers(of: ring) >= Self.membersMin
        else { return false }
        return !nodes.contains(where: \.isHarmed) && hasReplacedLostDisks(in: ring)
    }

    /// Whether other nodes keep a whole copy of everything that this one has, even if a change of the ring ends now.
    func mayDamage(_ index: Int) -> Bool {
        guard let ring = epochs[region(of: index)].record, !nodes.contains(where: { $0.index != index && $0.isHarmed })
        else { return false }
        return hasReplacedLostDisks(in: ring) && ring.members.count { $0.standing != .leaving } > 1
            && ring.slots.allSatisfy { $0.owners.count > 1 && $0.next.count != 1 }
    }

    private func hasReplacedLostDisks(in ring: EpochRecord) -> Bool {
        !nodes.contains(where: \.isLost) || ring.isAtRest && !ring.members.contains { isLost($0.id) }
    }

    func isLost(_ node: NodeID) -> Bool { places[node].map { nodes[$0].isLost } ?? false }

    var isAnyForeign: Bool {
        nodes.contains { $0.foreignDirectory == .olderState || $0.foreignDirectory == .clone && $0.isUp }
    }

    /// The node that takes the machine of the next one that is lost.
    var successor: Int {
        let free = indices.first { $0 >= options.machines && nodes[$0].incarnation == 0 && !occupants.contains($0) }
        guard let free else { preconditionFailure("more disks are lost than were planned") }
        return free
    }

    /// Makes a node that the options have not planned, in a run without clones.
    func add(random: inout SeededRandom) -> Int {
        let node: SimulatedNode = SimulatedNode(index: nodes.count, options: options, random: &random)
        places[node.id] = node.index
        nodes.append(node)
        return node.index
    }

    /// A node's disk is lost, and another node takes its machine.
    func replace(_ index: Int, with next: Int) {
        let node = nodes[index]
        node.isLost = true
        node.disk = VirtualDisk(log: VirtualLog(node: node.id, segmentRecords: options.segmentRecords))
        nodes[next].host = node.host
        occupants[node.host] = next
    }
}
