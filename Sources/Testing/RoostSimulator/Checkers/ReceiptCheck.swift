import RoostCore

/// Receipts are true, reveal nothing that people hide, and do not come again once they are confirmed.
package final class ReceiptCheck: Checker {
    private struct Name: Hashable {
        let device: Int
        let reader: Int
        let key: StreamKey
    }

    let scene: Scene
    /// All receipts that devices have ever confirmed.
    private var known: [Name: (delivered: StreamNumber, read: StreamNumber, expired: UInt64)] = [:]
    /// No new receipts are due: from now on confirmed ones must not be repeated.
    package var isTellingNothing = false

    package init(scene: Scene) { self.scene = scene }

    package func check(_ receipt: StreamReceipt, by reader: Int, shownTo person: Int) {
        let key = StreamKey(device: receipt.key.device, stream: Person.streamID)
        if receipt.deliveredUpTo > people.storedUpTo(key, by: reader) {
            violate(.watermark, "\(people[person].name) got a receipt for a delivery that has not happened")
        }
        checkRead(receipt.readUpTo, by: reader, key: receipt.key, shownTo: person)
        checkNotice(receipt, by: reader, shownTo: person)
        let old = known[Name(device: person, reader: reader, key: receipt.key)] ?? (0, 0, 0)
        if isTellingNothing, receipt.deliveredUpTo <= old.delivered, receipt.readUpTo <= old.read,
            receipt.expired.count <= old.expired
        {
            violate(.receipts, "\(people[person].name) has confirmed a receipt and got it again")
        }
    }

    package func confirmed(_ receipt: StreamReceipt, by person: Int) {
        guard let (author, stream) = people.outbox(of: receipt, shownTo: person) else { return }
        let name = Name(device: person, reader: people[author].outbox[stream].to, key: receipt.key)
        let old = known[name] ?? (0, 0, 0)
        known[name] = (
            max(old.delivered, receipt.deliveredUpTo), max(old.read, receipt.readUpTo),
            max(old.expired, receipt.expired.count)
        )
    }

    /// People who hide their presence must not reveal it by receipts: others only learn which messages they have read,
    /// if they share that.
    private func checkNotice(_ receipt: StreamReceipt, by reader: Int, shownTo person: Int) {
        guard visibility.isNeverShown(reader, to: person) else { return }
        let isOfRead =
            Person.sharesReads(reader)
            && max(receipt.deliveredUpTo, receipt.expired.runs.last?.upTo ?? 0)
                <= people.seenUpTo(receipt.key, by: reader)
        if !isOfRead {
            violate(.receipts, "\(people[person].name) was told what \(people[reader].name) has stored, who hides it")
        }
    }

    /// Checks that a read receipt is true and shared by both sides.
    func checkRead(_ upTo: StreamNumber, by reader: Int, key: StreamKey, shownTo person: Int) {
        guard upTo > 0 else { return }
        if upTo > people.seenUpTo(key, by: reader) {
            violate(.watermark, "\(people[person].name) got a read receipt for an unread message")
        }
        if !Person.sharesReads(reader) {
            violate(.receipts, "\(people[person].name) was told what \(people[reader].name) has read, who hides it")
        }
        if !Person.sharesReads(people.first(of: person)) {
            violate(.receipts, "\(people[person].name) was told what others have read, and hides it itself")
        }
    }
}
