import RoostCore
import RoostRing

/// I1: a `sent` message is on the synced disks of a majority of the owners, except for disks that are lost.
extension Simulation {
    /// A gateway reports `sent`. Even if the client does not hear it, it must be true from now on.
    mutating func checkSent(by sender: Int, to reader: Address, upTo: StreamNumber, at node: Int) {
        guard let place = people.firstIndex(where: { $0.user == reader }) else {
            return violate(.delivery, "n\(node) reports a message without recipient as sent")
        }
        let stream = RunRecord.Stream(sender: sender, reader: place)
        let known = record.sent[stream] ?? 0
        guard upTo > known else { return }
        record.sent[stream] = upTo
        checkShare(of: stream, upTo: upTo)
        if let lost = record.reportedLost[stream]?.filter({ $0 > known && $0 <= upTo }).min() {
            return violate(.sentDurable, "n\(node) reports \(lost) as sent, but \(reader) was told that it is lost")
        }
        check(stream, from: known.next, upTo: upTo, "n\(node) says sent")
        checkCopies(stream, from: known.next, upTo: upTo, "n\(node) says sent")
    }

    /// Checks every message that is sent and not delivered, because a disk or the ring has changed.
    mutating func checkKept(_ reason: String) {
        let streams = record.sent.keys.sorted { ($0.sender, $0.reader) < ($1.sender, $1.reader) }
        for stream in streams where violations.isEmpty {
            check(stream, from: 1, upTo: record.sent[stream] ?? 0, reason)
            checkCopies(stream, from: 1, upTo: record.sent[stream] ?? 0, reason)
        }
    }

    private mutating func check(
        _ stream: RunRecord.Stream, from: StreamNumber, upTo: StreamNumber, _ reason: String
    ) {
        let key = people[stream.sender].streamKey
        check(stream, key, in: stream.reader, from: from, upTo: upTo, reason)
    }

    /// Checks the copies that other devices of the sender must get.
    private mutating func checkCopies(
        _ stream: RunRecord.Stream, from: StreamNumber, upTo: StreamNumber, _ reason: String
    ) {
        guard let outbox = people[stream.sender].outbox.first(where: { $0.to == stream.reader }),
            let first = outbox.copiedFrom
        else { return }
        let key = people[stream.sender].copyKey(to: people[stream.reader].user)
        check(stream, key, in: self.first(of: stream.sender), from: max(from, first), upTo: upTo, reason)
    }

    /// Checks one stream, or the copies of it, in a mailbox.
    private mutating func check(
        _ stream: RunRecord.Stream, _ key: StreamKey, in mailbox: Int, from: StreamNumber, upTo: StreamNumber,
        _ reason: String
    ) {
        let reader = people[mailbox]
        let stored = doneUpTo(key, reader: mailbox)
        guard upTo > stored, upTo >= from, let ring = homeRing(of: reader.user) else { return }
        let slot = ring.slot(of: reader.user)
        let owners: [SimulatedNode] = ring.owners(of: slot).current.compactMap { places[$0].map { nodes[$0] } }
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
                record.excused[stream]?.contains(number) != true, !losses.mayBeLost(message),
                !isWaived(stream, number, copies: key.isCopy)
            else { continue }
            let name = "\(people[stream.sender].name) → \(reader.name) \(number)"
            return violate(
                .sentDurable,
                "\(reason): \(holders) of \(owners.count) owners, \(lost) lost or damaged, have \(name) on disk")
        }
    }
}
