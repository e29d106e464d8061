import RoostConsensus
import RoostCore
import RoostRing

/// Disks that are lost, within the promises: one at a time, until all of its slots are complete elsewhere.
extension Simulation {
    /// With fewer members, one disk could contain the only copy of a slot, or the only vote.
    private static let membersMin = 3
    /// With fewer members, there are too few voters to lose two.
    private static let membersOfTwoLosses = 5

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
            solidMembers(of: ring) >= Simulation.membersMin
        else { return false }
        return !nodes.contains(where: \.isHarmed) && hasReplacedLostDisks(in: ring)
    }

    func hasReplacedLostDisks(in ring: EpochRecord) -> Bool {
        !nodes.contains(where: \.isLost) || ring.isAtRest && !ring.members.contains { isLost($0.id) }
    }

    func isLost(_ node: NodeID) -> Bool { places[node].map { nodes[$0].isLost } ?? false }

    /// A node's disk is lost, and the node with it. Its machine returns empty, as another node that waits to be added.
    mutating func wipe(_ index: Int) {
        guard mayLose(index) else { return }
        loseDisk(of: index)
        checkKept("n\(index) has lost its disk")
    }

    private mutating func loseDisk(of index: Int) {
        let free = nodes.indices.first {
            $0 >= occupants.count && nodes[$0].incarnation == 0 && !occupants.contains($0)
        }
        guard let next = free else { preconditionFailure("more disks are lost than were planned") }
        trace.note(
            now, .wiped, UInt64(index), UInt64(next), saying: "n\(index) loses its disk, n\(next) takes its place")
        crash(index)
        let node = nodes[index]
        node.isLost = true
        node.disk = VirtualDisk(log: VirtualLog(node: node.id, segmentRecords: options.segmentRecords))
        nodes[next].host = node.host
        occupants[node.host] = next
        eventQueue.add(.restart(node: next), at: now + .milliseconds(200 + UInt64(random.below(8000))))
    }

    /// Two owners of a person's slot lose their disks at once, and enough voters remain to decide what to do. The third
    /// owner has everybody's accounts.
    mutating func loseMajority() {
        guard let ring = epochs[0].ring, let members = epochs[0].record?.members, epochs[0].record?.isAtRest == true,
            members.count >= Simulation.membersOfTwoLosses, !members.contains(where: { isLost($0.id) }),
            !nodes.contains(where: \.isHarmed)
        else { return }
        let owners = ring.owners(of: slot(of: people[random.below(people.count)].name)).current
        let staying = random.below(owners.count)
        let lost = owners.indices.filter { $0 != staying }.compactMap { places[owners[$0]] }
        let isSafe = people.allSatisfy { person in
            let left = ring.owners(of: slot(of: person.name)).current.compactMap { places[$0] }
                .filter { !lost.contains($0) }
            return left.allSatisfy { nodes[$0].disk.index.register(person.user).accepted != .zero }
        }
        guard isSafe else { return }
        for index in lost { loseDisk(of: index) }
    }
}
