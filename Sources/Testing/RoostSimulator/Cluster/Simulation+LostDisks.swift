import RoostConsensus
import RoostCore
import RoostLog
import RoostNode
import RoostRing
import RoostServerCore

/// Disks that are lost or damaged, within the promises: one at a time, until all of its slots are complete elsewhere.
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
        let isAnyDamaged = nodes.contains { !$0.disk.damagedSlots.isEmpty }
        let isAnyLost = nodes.contains(where: \.isLost)
        return !isAnyDamaged && (!isAnyLost || ring.isAtRest && !ring.members.contains { isLost($0.id) })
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
            !nodes.contains(where: { !$0.disk.damagedSlots.isEmpty })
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

    /// A node dies, and a part of its synced data is damaged.
    mutating func rot(_ index: Int) {
        let node = nodes[index]
        guard mayLose(index), let ring = epochs[region(of: index)].record,
            let segment = node.disk.log.rot(random: &random)
        else {
            return
        }
        trace.note(
            now, .rotten, UInt64(index), UInt64(segment), saying: "n\(index)'s disk damages segment \(segment)")
        node.disk.rotten.insert(segment)
        // All slots are possibly damaged until the start finds out which.
        node.disk.damagedSlots = Set(ring.slots.indices.map { Slot($0) })
        crash(index)
    }

    /// A starting node has found damage: its machine learns of it before it has a ring, as in production.
    mutating func reportDamage(_ corruptions: [LogCorruption], of slotCount: Int, on index: Int) {
        let node = nodes[index]
        node.disk.damage = DamageIndex()
        if node.foreignDirectory != .olderState { node.disk.damagedSlots = [] }
        guard !corruptions.isEmpty else { return }
        if mutant == .quarantineIgnored { return checkKept("n\(index) starts without what was damaged") }
        let (slots, whole) = node.disk.damage.damaged(corruptions, of: (0..<slotCount).map { Slot($0) })
        trace.note(
            now, .damaged, UInt64(index), UInt64(slots.count), UInt64(corruptions.count),
            saying: "n\(index) finds \(corruptions.count) parts damaged, of \(slots.count) slots")
        repaired(whole, on: index)
        node.disk.damagedSlots = Set(slots.map(\.slot))
        shard(index) { machine, now, actions in
            machine.slotsDamaged(slots.map { SlotDamage(slot: $0.slot, parts: $0.parts) }, now: now, into: &actions)
        }
    }

    /// A damaged slot is complete again, or the node does not own it any more.
    mutating func restored(_ slot: Slot, on index: Int) {
        let node = nodes[index]
        trace.note(now, .restored, UInt64(index), UInt64(slot.index), saying: "n\(index) has restored slot \(slot)")
        repaired(node.disk.damage.restored(slot), on: index)
        guard node.foreignDirectory == nil, node.disk.damagedSlots.remove(slot) != nil, node.disk.damagedSlots.isEmpty
        else { return }
        checkKept("n\(index) has restored the lost data of its disk")
    }

    private mutating func repaired(_ segments: [UInt32], on index: Int) {
        for segment in segments { nodes[index].disk.log.repaired(segment: segment) }
        guard !segments.isEmpty else { return }
        eventQueue.add(.clean(node: index, incarnation: nodes[index].incarnation), at: now)
    }
}
