import RoostCore
import RoostFrames

/// People read their messages, get receipts for those that they sent, and confirm these receipts.
extension Simulation {
    private static let readingMillisecondsMax = 3000
    /// The time between a receipt and its confirmation.
    private static let knowingPause = TimeSpan.seconds(1)

    /// Whether a person shares read receipts: three of four do.
    static func sharesReads(_ index: Int) -> Bool { index % 4 != 2 }

    // MARK: Reading

    /// The person reads its new messages some time later.
    mutating func readLater(_ index: Int) {
        guard !people[index].isReading else { return }
        people[index].isReading = true
        eventQueue.add(
            .readMessages(person: index),
            at: now + .milliseconds(UInt64(receiptRandom.below(Simulation.readingMillisecondsMax))))
    }

    mutating func readMessages(_ index: Int) {
        people[index].isReading = false
        for (key, stored) in people[index].watermarks
        where !key.isCopy && people.contains(where: { $0.device == key.device }) {
            people[index].seen[key] = stored
        }
        sendReads(index)
    }

    /// Reports messages as read once the backlog of the connection is complete. Before that the node may not know what
    /// this device has stored.
    mutating func sendReads(_ index: Int) {
        guard case .online(_, let connection) = people[index].link, people[index].hasDrained else { return }
        for (key, upTo) in people[index].seen.sorted(by: { $0.key < $1.key })
        where upTo > people[index].reportedRead[key] ?? 0 {
            guard let sender = people.first(where: { $0.device == key.device }) else { continue }
            people[index].reportedRead[key] = upTo
            noteUnsent(key, upTo, person: index)
            send(.read(from: sender.name, key, upTo: upTo), person: index, connection: connection)
        }
    }

    /// The number up to which a person has seen a stream, on any of its devices.
    func seenUpTo(_ key: StreamKey, by first: Int) -> StreamNumber {
        everyDevice(of: first).map { reach(people[$0].seen[key] ?? 0, key, on: $0) }.max() ?? 0
    }

    /// A single owner may deliver a message that is not `sent`, and forget that it was stored. A `read` of it is
    /// refused until it arrives again.
    mutating func noteUnsent(_ key: StreamKey, _ number: StreamNumber, person: Int) {
        guard let sender = people.first(where: { $0.device == key.device }),
            number > record.sent[.init(sender: sender.index, reader: first(of: person))] ?? 0
        else { return }
        people[person].unsentReads.insert(number)
    }

    /// The owners have lost the ack of this message, and perhaps also its `read`.
    mutating func readAgain(_ key: StreamKey, _ number: StreamNumber, person: Int) {
        guard number <= people[person].seen[key] ?? 0 else { return }
        people[person].reportedRead[key] = min(people[person].reportedRead[key] ?? 0, number.previous)
        readLater(person)
    }

    /// Whether a `read` is about a message that one owner delivered and no majority ever had. It is delivered again
    /// when it is sent.
    func isUnsentRead(of number: StreamNumber, person: Int) -> Bool {
        people[person].unsentReads.contains(number)
    }

    // MARK: Receipts

    mutating func hear(_ receipt: StreamReceipt, person: Int, connection: Int) {
        guard let (author, stream) = outbox(of: receipt, shownTo: person) else { return }
        let reader = people[author].outbox[stream].to
        if receipt.deliveredUpTo > stored(author, stream) {
            violate(.watermark, "\(people[person].name) got a receipt for a delivery that has not happened")
        }
        checkRead(receipt.readUpTo, by: reader, key: receipt.key, shownTo: person)
        checkNotice(receipt, by: reader, shownTo: person)
        let name = Person.ReceiptName(reader: reader, key: receipt.key)
        let known = people[person].known[name] ?? (0, 0, 0)
        if record.isTellingNothing, receipt.deliveredUpTo <= known.delivered, receipt.readUpTo <= known.read,
            receipt.expired.count <= known.expired
        {
            violate(.receipts, "\(people[person].name) has confirmed a receipt and got it again")
        }
        if author == person {
            people[person].outbox[stream].deliveredUpTo = max(
                people[person].outbox[stream].deliveredUpTo, receipt.deliveredUpTo)
            people[person].outbox[stream].readUpTo = max(people[person].outbox[stream].readUpTo, receipt.readUpTo)
            hearEnded(receipt, author: author, stream: stream)
        }
        if people[person].receiptsDue.isEmpty {
            eventQueue.add(.knowReceipts(person: person, connection: connection), at: now + Simulation.knowingPause)
        }
        people[person].receiptsDue.append(receipt)
    }

    /// The stream of a receipt: it belongs to the receiving device or to the person's other one.
    private func outbox(of receipt: StreamReceipt, shownTo person: Int) -> (author: Int, stream: Int)? {
        guard let author = everyDevice(of: first(of: person)).first(where: { people[$0].device == receipt.key.device })
        else { return nil }
        return outbox(author, to: receipt.reader).map { (author, $0) }
    }

    /// People who hide their presence must not reveal it by receipts: others only learn which messages they have read,
    /// if they share that.
    private mutating func checkNotice(_ receipt: StreamReceipt, by reader: Int, shownTo person: Int) {
        guard isNeverShown(reader, to: person) else { return }
        let isOfRead =
            Simulation.sharesReads(reader)
            && max(receipt.deliveredUpTo, receipt.expired.runs.last?.upTo ?? 0) <= seenUpTo(receipt.key, by: reader)
        if !isOfRead {
            violate(.receipts, "\(people[person].name) was told what \(people[reader].name) has stored, who hides it")
        }
    }

    /// Checks that a read receipt is true and shared by both sides.
    mutating func checkRead(_ upTo: StreamNumber, by reader: Int, key: StreamKey, shownTo person: Int) {
        guard upTo > 0 else { return }
        if upTo > seenUpTo(key, by: reader) {
            violate(.watermark, "\(people[person].name) got a read receipt for an unread message")
        }
        if !Simulation.sharesReads(reader) {
            violate(.receipts, "\(people[person].name) was told what \(people[reader].name) has read, who hides it")
        }
        if !Simulation.sharesReads(first(of: person)) {
            violate(.receipts, "\(people[person].name) was told what others have read, and hides it itself")
        }
    }

    mutating func knowReceipts(_ person: Int, connection: Int) {
        guard case .online(_, connection) = people[person].link else { return }
        let receipts = people[person].receiptsDue
        people[person].receiptsDue = []
        guard !receipts.isEmpty else { return }
        for receipt in receipts {
            guard let (author, stream) = outbox(of: receipt, shownTo: person) else { continue }
            let name = Person.ReceiptName(reader: people[author].outbox[stream].to, key: receipt.key)
            let known = people[person].known[name] ?? (0, 0, 0)
            people[person].known[name] = (
                max(known.delivered, receipt.deliveredUpTo), max(known.read, receipt.readUpTo),
                max(known.expired, receipt.expired.count)
            )
        }
        send(.receiptsKnown(receipts), person: person, connection: connection)
    }

    // MARK: Checks at the end

    /// After all work is done everybody connects three times. At first, owners may repeat receipts whose confirmation
    /// was lost in a crash. Restoring a lost receipt can take two connections of its reader: one for the delivery and
    /// one for the read. After that, no confirmed receipt may come again.
    mutating func checkReceiptsKnown() {
        guard record.withoutMajority.isEmpty else { return }
        awaitNodes()
        reconnectAll()
        reconnectAll()
        record.isTellingNothing = true
        reconnectAll()
        record.isTellingNothing = false
    }

    /// Waits until returned nodes know which receipts are confirmed.
    private mutating func awaitNodes() {
        for _ in 0..<240 where violations.isEmpty {
            let areAllUp = nodes.allSatisfy { node in
                node.foreignDirectory != .olderState
                    && (node.isUp || node.incarnation == 0 || node.isRemoved || node.isLost
                        || node.foreignDirectory == .clone)
            }
            if areAllUp, unequalCopies == nil { return }
            step(until: now + .seconds(5))
        }
    }

    private mutating func reconnectAll() {
        for index in people.indices { breakConnection(index) }
        for _ in 0..<240 where violations.isEmpty {
            step(until: now + .seconds(5))
            let isDone = people.allSatisfy { person in
                if person.revocation != .none { return true }
                if case .online = person.link { return person.receiptsDue.isEmpty && person.hasDrained }
                return false
            }
            if isDone, unequalCopies == nil { return }
        }
        if violations.isEmpty { violate(.liveness, unequalCopies ?? "not everybody has connected again") }
    }
}
