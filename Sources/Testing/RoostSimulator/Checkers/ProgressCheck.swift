import RoostCore
import RoostNode

/// Liveness: after all faults have healed, every message is sent, stored and confirmed, and leaves the nodes.
package struct ProgressCheck: Checker {
    let scene: Scene
    private let durability: DurabilityCheck
    private let groupOrder: GroupOrderCheck

    package init(scene: Scene, durability: DurabilityCheck, groupOrder: GroupOrderCheck) {
        (self.scene, self.durability, self.groupOrder) = (scene, durability, groupOrder)
    }

    package var isDone: Bool {
        people.allSatisfy(isDone) && missingOnDevice == nil
            && nodes.allSatisfy { $0.keepsNothing && (!$0.isUp || $0.shard.counts.fullyAckedMessages == 0) }
    }

    private func isDone(_ person: Person) -> Bool {
        person.left == 0 && person.groupLeft == 0
            && person.groupOutbox.allSatisfy { $0.sentUpTo == $0.produced }
            && person.outbox.allSatisfy { stream in
                let (stored, reported) = due(stream, of: person)
                return stream.sentUpTo == stream.produced && self.stored(stream, of: person) >= stored
                    && stream.deliveredUpTo >= reported && stream.readUpTo >= readDue(stream, of: person)
            }
    }

    private func stored(_ stream: Person.Outbox, of person: Person) -> StreamNumber {
        let key = person.streamKey
        return max(people[stream.to].watermarks[key] ?? 0, people[stream.to].missed[key] ?? 0)
    }

    /// A sender learns in the end what its reader has stored, if the reader shows its presence by then: it can ask.
    private func due(_ stream: Person.Outbox, of person: Person) -> DurabilityCheck.Due {
        durability.due(stream, of: person, isNotified: visibility.isShown(stream.to, to: person.index))
    }

    /// The number up to which a sender must know that a stream was read, if both share read receipts.
    private func readDue(_ stream: Person.Outbox, of person: Person) -> StreamNumber {
        let isBlocked = visibility.everBlocked.contains(.init(owner: stream.to, other: people.first(of: person.index)))
        guard Person.sharesReads(people.first(of: person.index)), Person.sharesReads(stream.to), !isBlocked
        else { return 0 }
        return due(stream, of: person).reported
    }

    package func checkStreams() {
        for person in people { for stream in person.outbox { check(stream, of: person) } }
    }

    private func check(_ stream: Person.Outbox, of person: Person) {
        let reader = people[stream.to]
        if stream.sentUpTo < stream.produced {
            violate(
                .liveness,
                "\(person.name) wrote \(stream.produced) messages to \(reader.name), only \(stream.sentUpTo) are sent")
        }
        let stored = stored(stream, of: person)
        let due = due(stream, of: person)
        if stored < due.stored {
            violate(.liveness, "\(reader.name) has stored \(stored) of \(due.stored) messages sent by \(person.name)")
        }
        if stream.deliveredUpTo < due.reported {
            violate(
                .liveness,
                "\(person.name) was told of \(stream.deliveredUpTo) of \(stream.sentUpTo) deliveries to \(reader.name)")
        }
        if stream.readUpTo < readDue(stream, of: person) {
            violate(
                .liveness,
                "\(person.name) was told that \(reader.name) has read \(stream.readUpTo) of \(stream.sentUpTo)")
        }
    }

    func checkGroupStreams() {
        for person in people {
            for outbox in person.groupOutbox where outbox.sentUpTo < outbox.produced {
                let written: String = "\(person.name) wrote \(outbox.produced) messages to group \(outbox.to)"
                violate(.liveness, "\(written), only \(outbox.sentUpTo) are sent")
            }
        }
    }

    func checkMailboxes() {
        for node in nodes where node.isUp {
            let abandoned = abandonedMessages(in: node.shard)
            guard node.shard.counts.pendingMessages > node.shard.counts.strayMessages + abandoned else { continue }
            violate(.liveness, "n\(node.index) still keeps \(node.shard.counts.pendingMessages) messages")
        }
        for node in nodes where node.isUp && node.shard.counts.fullyAckedMessages > 0 {
            let count: Int = node.shard.counts.fullyAckedMessages
            violate(.liveness, "n\(node.index) still keeps \(count) messages that every device has stored")
        }
    }

    /// Messages that wait behind one without `sent` for longer than the run. A hostile client does not resend that
    /// one. Nor does a person whom a group has refused.
    private func abandonedMessages(in shard: ShardMachine) -> Int {
        guard options.gapSeconds == 0 else { return 0 }
        var count = people.hostile.reduce(0) { $0 + shard.messagesBehindGaps(from: $1) }
        for person in people {
            for outbox in person.groupOutbox where outbox.refusals > 0 {
                count += shard.messagesBehindGaps(from: person.user, to: groupOrder.groups[outbox.to].address)
            }
        }
        return count
    }

    /// The first message that a device still lacks; `nil` if there is none.
    var missingOnDevice: String? {
        for person in people {
            for stream in person.outbox {
                for device in people.devices(of: stream.to) where people[device].first != nil {
                    guard !people.isDone(person.streamKey, stream.sentUpTo, device: device) else { continue }
                    return "\(people[device].name)'s device \(device) lacks \(stream.sentUpTo) of \(person.name)"
                }
                let key = person.copyKey(to: people[stream.to].user)
                for sibling in people.devices(of: people.first(of: person.index)) where sibling != person.index {
                    guard stream.copiedFrom != nil, !people.isDone(key, stream.sentUpTo, device: sibling)
                    else { continue }
                    return "\(person.name)'s device \(sibling) lacks the copy of \(stream.sentUpTo) of \(person.index)"
                }
            }
        }
        return people.contains { $0.linking != nil } ? "somebody could not link a device" : nil
    }

    /// The first message within one region that is not `sent` and delivered; `nil` if there is none.
    var stalledAtHome: String? {
        for person in people.prefix(options.people) {
            for stream in person.outbox where nodes.homes.areNeighbours(person.user, people[stream.to].user) {
                let isStored: Bool = people.isDone(person.streamKey, stream.produced, device: stream.to)
                if stream.sentUpTo == stream.produced, isStored { continue }
                return
                    "\(stream.produced) of \(person.name) does not reach \(people[stream.to].name) in the same region"
            }
            for stream in person.groupOutbox {
                let group: GroupOrderCheck.SimulatedGroup = groupOrder.groups[stream.to]
                let locals: Set<Int> = groupOrder.membersInTheEnd(of: stream.to).filter {
                    nodes.homes.areNeighbours(people[$0].user, group.address)
                }
                guard locals.contains(person.index) else { continue }
                let last = GroupOrderCheck.Message(
                    author: person.index, stream: Person.streamID, number: stream.produced)
                if let place = group.places[last], locals.allSatisfy({ groupOrder.isSettled(place, in: group, on: $0) })
                {
                    continue
                }
                return "\(last) does not reach the members of group \(stream.to) in its region"
            }
        }
        return nil
    }
}
