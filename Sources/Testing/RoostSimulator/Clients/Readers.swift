import RoostCore
import RoostFrames

/// People store, acknowledge and read their messages, and confirm receipts.
final class Readers: Planner {
    private static let readingMillisecondsMax = 3000
    /// The time between a receipt and its confirmation.
    private static let knowingPause = TimeSpan.seconds(1)

    let agenda: Agenda
    private let people: Population
    private let sockets: ClientSockets
    private let durability: DurabilityCheck
    private let receipts: ReceiptCheck
    private var receiptRandom: SeededRandom
    /// Messages that a device has got again.
    private(set) var repeated = 0

    init(
        agenda: Agenda, people: Population, sockets: ClientSockets, durability: DurabilityCheck, receipts: ReceiptCheck
    ) {
        (self.agenda, self.people, self.sockets) = (agenda, people, sockets)
        (self.durability, self.receipts) = (durability, receipts)
        receiptRandom = SeededRandom(seed: agenda.seed ^ 0x4EAD)
    }

    /// Stores a message if it is new. Only then it fills the window: the node may know by now that it was stored
    /// before.
    func store(_ message: ServerFrame.Message, person: Int) -> Bool {
        guard message.number > people[person].watermarks[message.key] ?? 0 else { return false }
        people[person].watermarks[message.key] = message.number
        people[person].inFlight += 1
        return true
    }

    /// Stores a message of an honest person, and reads it later. Returns whether it is new.
    func take(_ message: ServerFrame.Message, person: Int, isOfGroup: Bool) -> Bool {
        guard store(message, person: person) else {
            repeated += 1
            readAgain(message.key, message.number, person: person)
            return false
        }
        noteUnsent(message.key, message.number, person: person)
        if !isOfGroup, people[person].first == nil, !message.key.isCopy { people[person].receivedCount += 1 }
        readLater(person)
        return true
    }

    func acknowledgeLater(_ message: ServerFrame.Message, person: Int, connection: Int) {
        if people[person].unacknowledged.isEmpty {
            agenda.add(
                .acknowledge(person: person, connection: connection),
                inMilliseconds: random.below(options.smallWindows > 0 ? 400 : 20))
        }
        people[person].unacknowledged[message.key] = max(
            people[person].unacknowledged[message.key] ?? 0, message.number)
    }

    func acknowledge(_ person: Int, connection: Int) {
        guard case .online(_, connection) = people[person].link else { return }
        for (key, number) in people[person].unacknowledged.sorted(by: { $0.key < $1.key }) {
            sockets.send(.ack(key, upTo: number), person: person, connection: connection)
        }
        people[person].unacknowledged = [:]
        people[person].inFlight = 0
    }

    // MARK: Reading

    /// The person reads its new messages some time later.
    private func readLater(_ index: Int) {
        guard !people[index].isReading else { return }
        people[index].isReading = true
        agenda.add(.readMessages(person: index), inMilliseconds: receiptRandom.below(Self.readingMillisecondsMax))
    }

    func readMessages(_ index: Int) {
        people[index].isReading = false
        for (key, stored) in people[index].watermarks
        where !key.isCopy && people.index(of: key.device) != nil {
            people[index].seen[key] = stored
        }
        sendReads(index)
    }

    func drained(_ person: Int) {
        people[person].hasDrained = true
        people[person].reportedRead = [:]
        sendReads(person)
    }

    /// Reports messages as read once the backlog of the connection is complete. Before that the node may not know what
    /// this device has stored.
    private func sendReads(_ index: Int) {
        guard case .online(_, let connection) = people[index].link, people[index].hasDrained else { return }
        for (key, upTo) in people[index].seen.sorted(by: { $0.key < $1.key })
        where upTo > people[index].reportedRead[key] ?? 0 {
            guard let sender = people.index(of: key.device) else { continue }
            people[index].reportedRead[key] = upTo
            noteUnsent(key, upTo, person: index)
            sockets.send(.read(from: people[sender].name, key, upTo: upTo), person: index, connection: connection)
        }
    }

    /// A single owner may deliver a message that is not `sent`, and forget that it was stored. A `read` of it is
    /// refused until it arrives again.
    private func noteUnsent(_ key: StreamKey, _ number: StreamNumber, person: Int) {
        guard let sender = people.index(of: key.device),
            number > durability.sentUpTo(.init(sender: sender, reader: people.first(of: person)))
        else { return }
        people[person].unsentReads.insert(number)
    }

    /// The owners have lost the ack of this message, and perhaps also its `read`.
    private func readAgain(_ key: StreamKey, _ number: StreamNumber, person: Int) {
        guard number <= people[person].seen[key] ?? 0 else { return }
        people[person].reportedRead[key] = min(people[person].reportedRead[key] ?? 0, number.previous)
        readLater(person)
    }

    // MARK: Receipts

    func confirmLater(_ receipt: StreamReceipt, person: Int, connection: Int) {
        if people[person].receiptsDue.isEmpty {
            agenda.add(.knowReceipts(person: person, connection: connection), at: now + Self.knowingPause)
        }
        people[person].receiptsDue.append(receipt)
    }

    func knowReceipts(_ person: Int, connection: Int) {
        guard case .online(_, connection) = people[person].link else { return }
        let due: [StreamReceipt] = exchange(&people[person].receiptsDue, with: [])
        guard !due.isEmpty else { return }
        for receipt in due { receipts.confirmed(receipt, by: person) }
        sockets.send(.receiptsKnown(due), person: person, connection: connection)
    }
}
