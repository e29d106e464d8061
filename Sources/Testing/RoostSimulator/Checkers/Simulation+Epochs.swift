import RoostCore
import RoostRing

/// What a new ring means for the messages that were `sent`.
extension Simulation {
    /// A node has adopted a ring.
    mutating func checkAdoption(of ring: EpochRecord, _ table: RingTable, on index: Int) {
        // The ring of an outdated directory is not one that its node has adopted last.
        guard nodes[index].foreignDirectory == nil else { return }
        let region: Int = region(of: index)
        repairs.adopted(table, by: nodes[index].id, on: index)
        let isNew = epochs[region].record(of: ring.number) == nil
        violate(epochs[region].adopt(ring, table, by: nodes[index].id, index: index))
        guard isNew else { return }
        noteLostMajority(ring, in: region)
        for user in homes.movers { checkSingleHome(of: user) }
        guard ring.number == epochs[region].ring?.epoch else { return }
        noteRingForLosses(ring)
        checkKept("epoch \(ring.number) is current")
    }

    /// A loss was accepted: messages that none of the remaining owners has may be missing from now on, and no others.
    private mutating func noteLostMajority(_ ring: EpochRecord, in region: Int) {
        guard let previous = epochs[region].record(of: ring.number.previous) else { return }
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
}
