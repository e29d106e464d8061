import RoostCore
import RoostFrames
import RoostMailbox
import RoostRing

/// A message that its sender has written and its reader still needs.
struct WaitingMessage {
    let message: DiskIndex.Message
    let isSent: Bool
}

/// I1: a `sent` message is on the synced disks of a majority of the owners, except for disks that are lost. No author
/// can fill a mailbox alone.
package final class DurabilityCheck: Checker {
    typealias Due = (stored: StreamNumber, reported: StreamNumber)

    let scene: Scene
    private let losses: LossCheck
    /// The number up to which any gateway reported each stream as `sent`, whether or not the client heard it.
    private(set) var sent: [PersonStream: StreamNumber] = [:]
    /// Slots that lost the majority of their disks, where the loss was accepted. After ruinous damage, all slots.
    private(set) var withoutMajority: Set<Slot> = []
    /// Messages that were `sent` but only on lost disks, when the loss was accepted.
    private var excused: [PersonStream: Set<StreamNumber>] = [:]
    /// Messages of such streams on the remaining owner's disk: they must all be delivered.
    private var kept: [PersonStream: Set<StreamNumber>] = [:]
    /// The number up to which a stream was `sent` when it lost its majority.
    private var sentAtLoss: [PersonStream: StreamNumber] = [:]
    /// Numbers that readers were told are lost.
    private var reportedLost: [PersonStream: Set<StreamNumber>] = [:]

    package init(scene: Scene, losses: LossCheck) { (self.scene, self.losses) = (scene, losses) }

    var excusedCount: Int { excused.values.reduce(0) { $0 + $1.count } }

    func sentUpTo(_ stream: PersonStream) -> StreamNumber { sent[stream] ?? 0 }

    func hasLostMajority(_ name: String) -> Bool { withoutMajority.contains(options.slot(of: name)) }

    func isReportedLost(_ number: StreamNumber, of stream: PersonStream) -> Bool {
        reportedLost[stream]?.contains(number) == true
    }

    var waitingMessages: [WaitingMessage] {
        var waiting: [WaitingMessage] = []
        for person in people {
            for outbox in person.outbox {
                let stream = PersonStream(sender: person.index, reader: outbox.to)
                let done: StreamNumber = people.doneUpTo(person.streamKey, reader: outbox.to)
                guard done < outbox.written else { continue }
                for number in done.next...outbox.written where !people.isWaived(stream, number) {
                    let isSent: Bool = number <= sent[stream] ?? 0
                    waiting.append(WaitingMessage(message: people.message(number, of: stream), isSent: isSent))
                }
            }
        }
        return waiting
    }

    /// A gateway reports `sent`. Even if the client does not hear it, it must be true from now on.
    package func checkSent(by sender: Int, to reader: Address, upTo: StreamNumber, at node: Int) {
        guard let place = people.firstIndex(where: { $0.user == reader }) else {
            return violate(.delivery, "n\(node) reports a message without recipient as sent")
        }
        let stream = PersonStream(sender: sender, reader: place)
        let known = sent[stream] ?? 0
        guard upTo > known else { return }
        sent[stream] = upTo
        checkShare(of: stream, upTo: upTo)
        if let lost = reportedLost[stream]?.filter({ $0 > known && $0 <= upTo }).min() {
            return violate(.sentDurable, "n\(node) reports \(lost) as sent, but \(reader) was told that it is lost")
        }
        check(stream, from: known.next, upTo: upTo, "n\(node) says sent")
    }

    /// Checks every message that is sent and not delivered, because a disk or the ring has changed.
    func checkKept(_ reason: String) {
        let streams = sent.keys.sorted { ($0.sender, $0.reader) < ($1.sender, $1.reader) }
        for stream in streams where violations.isEmpty {
            check(stream, from: 1, upTo: sent[stream] ?? 0, reason)
        }
    }

    /// Records were deleted, or superseded by a bundle: none of them may have been the only one of something needed.
    func checkRemoval(lost registers: [Address], on index: Int, _ deed: String) {
        let node = nodes[index]
        let owned = registers.filter { key in
            // A lost bundle may have hidden an older record. The end of the run looks for the report of that loss.
            if losses.isBeyondPromises, options.bystanders.contains(where: { Address($0) == key }) { return false }
            return node.table.map { $0.owners(of: $0.slot(of: key)).isCurrent(node.id) } ?? false
        }
        if let key = owned.first {
            violate(.syncBeforeAnswer, "n\(index) \(deed), and lost the only record of register \(key)")
        }
        checkKept("n\(index) \(deed)")
    }

    /// Checks a stream, and the copies that other devices of the sender must get.
    private func check(_ stream: PersonStream, from: StreamNumber, upTo: StreamNumber, _ reason: String) {
        check(stream, people[stream.sender].streamKey, in: stream.reader, from: from, upTo: upTo, reason)
        guard let outbox = people[stream.sender].outbox.first(where: { $0.to == stream.reader }),
            let first = outbox.copiedFrom
        else { return }
        let key = people[stream.sender].copyKey(to: people[stream.reader].user)
        check(stream, key, in: people.first(of: stream.sender), from: max(from, first), upTo: upTo, reason)
    }

    /// Checks one stream, or the copies of it, in a mailbox.
    private func check(
        _ stream: PersonStream, _ key: StreamKey, in mailbox: Int, from: StreamNumber, upTo: StreamNumber,
        _ reason: String
    ) {
        let reader = people[mailbox]
        let stored = people.doneUpTo(key, reader: mailbox)
        guard upTo > stored, upTo >= from, let ring = nodes.homeRing(of: reader.user) else { return }
        let slot = ring.slot(of: reader.user)
        let owners: [SimulatedNode] = ring.owners(of: slot).current.compactMap { nodes.places[$0].map { nodes[$0] } }
        for number in max(from, stored.next)...upTo {
            let message = DiskIndex.Message(recipient: reader.user, key: key, number: number)
            let holders: Int = owners.count { $0.disk.holdsWhole(message) }
            guard holders <= owners.count / 2 else { continue }
            let lost: Int = owners.count { owner in
                owner.isLost || owner.disk.damagedSlots.contains(slot)
                    || owner.disk.index.holds(message) && !owner.disk.holdsWhole(message)
            }
            let least: Int = owners.contains { $0.isLost || $0.foreignDirectory != nil } ? 0 : 1
            guard holders < max(least, owners.count / 2 + 1 - lost - losses.hitsBeforeSent(of: message)),
                excused[stream]?.contains(number) != true, !losses.mayBeLost(message),
                !people.isWaived(stream, number, copies: key.isCopy)
            else { continue }
            let name = "\(people[stream.sender].name) → \(reader.name) \(number)"
            return violate(
                .sentDurable,
                "\(reason): \(holders) of \(owners.count) owners, \(lost) lost or damaged, have \(name) on disk")
        }
    }

    /// A gateway reports `sent`: the messages of one author that no device has must not exceed the author's share. One
    /// owner may lack messages that the two others have, so the limit here is one and a half times the share.
    private func checkShare(of stream: PersonStream, upTo: StreamNumber) {
        guard options.mailboxMessages > 0 else { return }
        let stored: StreamNumber = people.storedUpTo(people[stream.sender].streamKey, by: stream.reader)
        let share = options.mailboxLimits.contact.messages
        guard stored.distance(to: upTo) > 2 * share else { return }
        violate(
            .limits,
            "\(stored.distance(to: upTo)) messages of \(people[stream.sender].name) wait for \(people[stream.reader].name), its share is \(share)"
        )
    }

    // MARK: Losses

    /// From now on, owners may know less of any stream than was `sent`.
    package func leavePromises() {
        losses.leavePromises()
        withoutMajority = Set((0..<options.slots).map { Slot($0) })
    }

    /// A loss was accepted: messages that none of the remaining owners has may be missing from now on, and no others.
    func noteLostMajority(_ ring: EpochRecord, in region: Int) {
        guard let previous = nodes.epochs[region].record(of: ring.number.previous) else { return }
        for (place, entry) in previous.slots.enumerated() {
            let left = entry.owners.map { previous.members[Int($0)].id }.filter { !nodes.isLost($0) }
            let owners = ring.slots[place].owners.map { ring.members[Int($0)].id }
            guard entry.owners.count == 3, left.count == 1, owners == left else { continue }
            let slot = Slot(place)
            withoutMajority.insert(slot)
            for person in people {
                for outbox in person.outbox where options.slot(of: people[outbox.to].name) == slot {
                    noteLoss(of: outbox, by: person, leaving: left)
                }
            }
        }
    }

    private func noteLoss(of outbox: Person.Outbox, by person: Person, leaving left: [NodeID]) {
        let stream = PersonStream(sender: person.index, reader: outbox.to)
        let stored = people[outbox.to].watermarks[person.streamKey] ?? 0
        let last: StreamNumber = sentUpTo(stream)
        sentAtLoss[stream] = last
        for number in stride(from: stored.next, through: max(last, outbox.written), by: 1) {
            let message = people.message(number, of: stream)
            if left.contains(where: { nodes.places[$0].map { nodes[$0].disk.index.holds(message) } ?? false }) {
                kept[stream, default: []].insert(number)
            } else if number <= last {
                excused[stream, default: []].insert(number)
            }
        }
    }

    /// Whether a message is the next one for the device. If not, all messages between must have been lost with their
    /// owners, and no remaining owner may have them.
    func mayFollow(
        _ watermark: StreamNumber, _ message: ServerFrame.Message, from sender: Int, to reader: Int
    ) -> Bool {
        guard message.number > watermark.next else { return true }
        let stream = PersonStream(sender: sender, reader: reader)
        let lost = (watermark.next..<message.number).filter { !people.isWaived(stream, $0) }
        guard !lost.isEmpty else { return true }
        return message.lostFrom > 0 && message.lostFrom <= watermark.next && mayBeLost(lost, from: sender, to: reader)
    }

    /// Notes that a device was told of these lost numbers, and returns whether that can be true.
    func mayBeLost(_ lost: [StreamNumber], from sender: Int, to reader: Int) -> Bool {
        let stream = PersonStream(sender: sender, reader: reader)
        reportedLost[stream, default: []].formUnion(lost)
        if losses.isBeyondPromises {
            return lost.allSatisfy { $0 > sent[stream] ?? 0 || losses.mayBeLost(people.message($0, of: stream)) }
        }
        return sentAtLoss[stream] != nil && kept[stream]?.isDisjoint(with: lost) != false
    }

    /// The numbers up to which the reader must have stored a stream and the sender must know it: normally the end of
    /// the stream. If the stream lost its majority: what the remaining owner had, and everything that was `sent` since.
    func due(_ stream: Person.Outbox, of person: Person, isNotified: Bool) -> Due {
        // A removed device gets no receipts.
        let flow = PersonStream(sender: person.index, reader: stream.to)
        let last = lastDue(flow, upTo: stream.sentUpTo)
        if person.revocation != .none { return (last, 0) }
        if let before = sentAtLoss[flow] {
            return (max(kept[flow]?.max() ?? 0, sentUpTo(flow) > before ? sentUpTo(flow) : 0), 0)
        }
        return (last, hasLostMajority(person.name) || !isNotified ? 0 : last)
    }

    /// The highest number up to `upTo` that the reader must get; 0 if there is none.
    private func lastDue(_ stream: PersonStream, upTo: StreamNumber) -> StreamNumber {
        var number = upTo
        while number > 0, people.isWaived(stream, number) || losses.mayBeLost(people.message(number, of: stream)) {
            number = number.previous
        }
        return number
    }
}
