import RoostCore
import RoostMailbox
import RoostServerCore
import Testing

@Suite("Mailbox")
struct MailboxTests {
    private let key = StreamKey(device: 77, stream: 1)
    private let phone: DeviceID = 1
    private let laptop: DeviceID = 2
    private var mailbox = Mailbox()
    private var freed = FreedSpace()
    private let sender: Address

    init() throws {
        sender = try #require(Address("alice"))
        mailbox.setDevices([phone], freed: &freed)
    }

    private mutating func append(_ number: StreamNumber, durable: Bool = true) {
        mailbox.append(
            key, from: sender, number: number, bodyHash: number.rawValue, bodyBytes: 10, sentAt: 0,
            location: durable ? location(number) : nil)
    }

    private func location(_ number: StreamNumber) -> LogLocation {
        LogLocation(segment: 4, blockOffset: UInt32(number.rawValue), index: 0)
    }

    private mutating func decide(_ number: StreamNumber, hash: UInt64? = nil, isRetry: Bool = false) -> AppendDecision {
        mailbox.decide(key, from: sender, number: number, bodyHash: hash ?? number.rawValue, isRetry: isRetry)
    }

    @Test mutating func `a message is held until the device has stored it, and is then deleted completely`() {
        append(1)
        append(2)
        #expect(mailbox.pendingMessages == 2 && mailbox.pendingBytes == 20)
        #expect(mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 1, freed: &freed))
        #expect(mailbox.pendingMessages == 1)
        #expect(!mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 1, freed: &freed))
        #expect(mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 2, freed: &freed))
        #expect(mailbox.pendingMessages == 0 && mailbox.pendingBytes == 0)
        #expect(mailbox.heldMessages == 2 && freed.segments.isEmpty, "the other owners must confirm first")
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        #expect(mailbox.heldMessages == 0 && mailbox.heldBytes == 0)
        #expect(freed.segments.map(\.segment) == [4])
    }

    @Test mutating func `a device's streams are sorted by time, and each keeps its own order`() {
        let (old, other) = (StreamKey(device: key.device, stream: 9), StreamKey(device: 78, stream: 1))
        let copied: [(StreamKey, StreamNumber, WallTime)] = [
            (key, 1, 30), (other, 1, 99), (key, 2, 5), (old, 1, 10), (old, 2, 20),
        ]
        for (key, number, time) in copied {
            mailbox.append(
                key, from: sender, number: number, bodyHash: 0, bodyBytes: 1, sentAt: time, location: location(number))
        }
        let moved = [mailbox.sortArrivals(), mailbox.sortArrivals()]
        let times = (UInt64(0)..<5).compactMap { mailbox.next(after: $0, for: phone)?.message.sentAt }
        #expect(moved == [true, false] && times == [10, 99, 20, 30, 5])
        #expect(mailbox.backlog(of: phone).map(\.key) == [old, key, other])
    }

    @Test mutating func `a number belongs to one message: retries are recognised, others refused`() {
        append(1)
        #expect(decide(1) == .alreadyHeld)
        #expect(decide(1, hash: 99) == .reused)
        #expect(decide(2) == .append)
        append(2, durable: false)
        #expect(decide(2) == .becomingDurable)
        _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 3, freed: &freed)
        #expect(decide(1, isRetry: true) == .alreadyHeld && decide(2, isRetry: true) == .becomingDurable)
        #expect(decide(3, isRetry: true) == .append, "there may be a device that this replica does not know")
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        #expect(decide(1, isRetry: true) == .becomingDurable, "the mark for the deletion may not be on disk yet")
        #expect(decide(1, isRetry: false) == .reused)
    }

    @Test mutating func `a deleted message counts as logged when the log has the mark`() {
        append(1)
        append(2, durable: false)
        #expect(mailbox.isLogged(key, number: 1) && !mailbox.isLogged(key, number: 2))
        #expect(!mailbox.isLogged(key, number: 3))
        _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 1, freed: &freed)
        mailbox.setWatermarkSegment(5, key: key, by: .device(phone), upTo: 1, freed: &freed)
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        #expect(!mailbox.isLogged(key, number: 1))
        mailbox.setWatermarkSegment(5, key: key, by: .deleted, upTo: 1, freed: &freed)
        #expect(mailbox.isLogged(key, number: 1))
        _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 2, freed: &freed)
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        #expect(mailbox.isLogged(key, number: 1) && !mailbox.isLogged(key, number: 2))
    }

    @Test mutating func `a message is only deleted when every device has stored it`() {
        mailbox.setDevices([phone, laptop], freed: &freed)
        append(1)
        _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 1, freed: &freed)
        #expect(mailbox.pendingMessages == 1)
        #expect(mailbox.next(after: 0, for: phone) == nil)
        #expect(mailbox.next(after: 0, for: laptop)?.message.number == 1)
        // A replica that only has the phone's ack must still accept the message for the laptop.
        #expect(decide(1, isRetry: true) == .alreadyHeld)
        mailbox.setDevices([phone], freed: &freed)
        #expect(mailbox.pendingMessages == 0)
    }

    @Test mutating func `a late ack does not add a removed device again`() {
        mailbox.setDevices([phone, laptop], freed: &freed)
        append(1)
        append(2)
        _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 2, freed: &freed)
        mailbox.setDevices([phone], freed: &freed)
        #expect(!mailbox.acknowledge(key, from: sender, by: .device(laptop), upTo: 1, freed: &freed))
        mailbox.subscribed(laptop, freed: &freed)
        #expect(mailbox.isFormer(laptop) && mailbox.devices == [phone])
        #expect(mailbox.pendingMessages == 0)
        // If it is linked again, messages wait for it again.
        mailbox.setDevices([phone, laptop], freed: &freed)
        #expect(!mailbox.isFormer(laptop))
        append(3)
        _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 3, freed: &freed)
        #expect(mailbox.next(after: 0, for: laptop) != nil)
    }

    @Test mutating func `a replica that missed a message, but got one device's ack, accepts it for the other device`() {
        mailbox.setDevices([phone, laptop], freed: &freed)
        _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 3, freed: &freed)
        #expect(decide(3, isRetry: true) == .append)
        #expect(decide(3, isRetry: false) == .reused)
    }

    @Test mutating func `reading follows the order of arrival, and includes messages that are not durable`() {
        append(2)
        append(1)
        append(3, durable: false)
        append(4)
        let first = mailbox.next(after: 0, for: phone)
        #expect(first?.message.number == 2)
        let second = mailbox.next(after: first?.arrival ?? 0, for: phone)
        #expect(second?.message.number == 1)
        #expect(mailbox.next(after: second?.arrival ?? 0, for: phone)?.message.number == 3)
    }

    @Test mutating func `a message that the log refused and that came again is read in the right order and not lost`() {
        append(1)
        append(2, durable: false)
        mailbox.withdraw(key, number: 2)
        append(3)
        append(2)
        var read: Set<StreamNumber> = []
        var cursor: UInt64 = 0
        while let due = mailbox.next(after: cursor, for: phone) {
            read.insert(due.message.number)
            cursor = due.arrival
        }
        #expect(read == [1, 2, 3])
        #expect(mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 3, freed: &freed))
        #expect(mailbox.next(after: 0, for: phone) == nil)
    }

    @Test func `a waiting message takes 48 bytes`() {
        #expect(MemoryLayout<PendingMessage>.stride == 48)
    }

    @Test mutating func `without a known account, nothing is deleted`() {
        var orphan = Mailbox()
        orphan.append(
            key, from: sender, number: 1, bodyHash: 1, bodyBytes: 1, sentAt: 0, location: location(1))
        var freed = FreedSpace()
        orphan.setDevices([], freed: &freed)
        #expect(orphan.pendingMessages == 1)
        #expect(orphan.backlog(of: phone).map(\.key) == [key])
    }

    @Test mutating func `a message that the log refused was never held`() {
        append(1)
        append(2, durable: false)
        mailbox.withdraw(key, number: 2)
        #expect(mailbox.pendingMessages == 1)
        #expect(mailbox.streams[key]?.top == 1)
        #expect(decide(2) == .append)
    }

    @Test(arguments: 1...20) mutating func `receipts are maxima, whatever their order`(seed: Int) throws {
        var random = SeededRandom(seed: UInt64(seed))
        let reader = try #require(Address("bob"))
        let receiptKey = ReceiptTable.Key(stream: key, reader: reader)
        var delivered: StreamNumber = 0
        var read: StreamNumber = 0
        for _ in 0..<50 {
            let one = StreamNumber(clamping: random.below(100))
            let other = StreamNumber(clamping: random.below(100))
            _ = mailbox.receipts.merge(receiptKey, .init(deliveredUpTo: one, readUpTo: other))
            read = max(read, other)
            delivered = max(delivered, one, read)
            let progress = mailbox.receipts.entries[receiptKey]?.progress
            #expect(progress?.deliveredUpTo ?? 0 == delivered && progress?.readUpTo ?? 0 == read)
        }
    }
}
