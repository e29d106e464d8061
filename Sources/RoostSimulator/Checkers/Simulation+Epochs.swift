import RoostCore
import RoostRing

/// I5 and I6: the chain of rings, and the shape of each.
extension Simulation {
    /// A node has adopted a ring.
    mutating func checkAdoption(of ring: EpochRecord, _ table: RingTable, on index: Int) {
        // The ring of an outdated directory is not one that its node has adopted last.
        guard nodes[index].foreignDirectory == nil else { return }
        let node = nodes[index].id
        let before = record.adopted[node] ?? 0
        if ring.number < before {
            violate(.epochChain, "n\(index) falls from epoch \(before) to \(ring.number)")
        }
        record.adopted[node] = ring.number
        guard let known = record.epochs[ring.number] else {
            record.epochs[ring.number] = ring
            return checkNew(ring, table)
        }
        if known != ring { violate(.epochChain, "n\(index) adopts another record of epoch \(ring.number)") }
    }

    private mutating func checkNew(_ ring: EpochRecord, _ table: RingTable) {
        if let previous = record.epochs[ring.number.previous], !ring.follows(previous) {
            violate(.epochChain, "epoch \(ring.number) does not follow from epoch \(previous.number)")
        }
        if let next = record.epochs[ring.number.next], !next.follows(ring) {
            violate(.epochChain, "epoch \(next.number) does not follow from epoch \(ring.number)")
        }
        checkShape(of: ring)
        noteLostMajority(ring)
        guard ring.number > record.ring?.epoch ?? 0 else { return }
        record.ring = table
        record.ringRecord = ring
        checkKept("epoch \(ring.number) is current")
    }

    /// A loss was accepted: messages that none of the remaining owners has may be missing from now on, and no others.
    private mutating func noteLostMajority(_ ring: EpochRecord) {
        guard let previous = record.epochs[ring.number.previous] else { return }
        for (place, entry) in previous.slots.enumerated() {
            let left = entry.owners.map { previous.members[Int($0)].id }.filter { !isLost($0) }
            let owners = ring.slots[place].owners.map { ring.members[Int($0)].id }
            guard entry.owners.count == 3, left.count == 1, owners == left else { continue }
            let slot = Slot(place)
            record.withoutMajority.insert(slot)
            for person in people {
                for outbox in person.outbox where self.slot(of: people[outbox.to].name) == slot {
                    noteLoss(of: outbox, by: person, leaving: left)
                }
            }
        }
    }

    private mutating func noteLoss(of outbox: Person.Outbox, by person: Person, leaving left: [NodeID]) {
        let stream = RunRecord.Stream(sender: person.index, reader: outbox.to)
        let key = StreamKey(device: person.device, stream: Person.streamID)
        let stored = people[outbox.to].watermarks[key] ?? 0
        let sent = record.sent[stream] ?? 0
        record.sentAtLoss[stream] = sent
        for number in stride(from: stored.next, through: max(sent, outbox.written), by: 1) {
            let message = DiskIndex.Message(recipient: people[outbox.to].user, key: key, number: number)
            if left.contains(where: { places[$0].map { nodes[$0].disk.index.holds(message) } ?? false }) {
                record.kept[stream, default: []].insert(number)
            } else if number <= sent {
                record.excused[stream, default: []].insert(number)
            }
        }
    }

    /// Owners are distinct members. While nothing moves, each slot has all of its owners and the shares differ by at
    /// most one.
    private mutating func checkShape(of ring: EpochRecord) {
        let steady = ring.isAtRest
        let wanted = Placement.replicaCount(members: ring.members.count)
        var shares = [Int](repeating: 0, count: ring.members.count)
        for (slot, entry) in ring.slots.enumerated() {
            guard Set(entry.owners).count == entry.owners.count, !entry.owners.isEmpty else {
                return violate(.ring, "epoch \(ring.number): slot \(slot) has the owners \(entry.owners)")
            }
            if steady, entry.owners.count != wanted {
                return violate(
                    .ring, "epoch \(ring.number): slot \(slot) has \(entry.owners.count) of \(wanted) owners")
            }
            for owner in entry.owners { shares[Int(owner)] += 1 }
        }
        guard steady else { return }
        // The shares of two zones may have to differ; those within a zone must not.
        for zone in Set(ring.members.map(\.zone)).sorted() {
            let own = zip(ring.members, shares).filter { $0.0.zone == zone }.map(\.1)
            guard let most = own.max(), let least = own.min(), most - least > 1 else { continue }
            violate(.ring, "epoch \(ring.number): shares from \(least) to \(most) in zone \(zone)")
        }
    }
}
