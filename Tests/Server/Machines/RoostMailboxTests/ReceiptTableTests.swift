import RoostCore
import RoostMailbox
import RoostServerCore
import Testing

/// Which receipts each device still has to get, and which record of a receipt is live.
@Suite("Receipts")
struct ReceiptTableTests {
    private let key: ReceiptTable.Key
    private var table = ReceiptTable()
    private var freed = FreedSpace()
    private func day(_ number: Int) -> WallTime { 0 + .days(number) }

    init() throws {
        key = .init(stream: StreamKey(device: 1, stream: 5), reader: try #require(Address("bob")))
    }

    private func numbers(unknownTo device: DeviceID, butReads: Bool = false, at wall: WallTime = 0) -> [StreamNumber] {
        table.unknown(to: device, butReads: butReads, wallTime: wall).map(\.progress.deliveredUpTo)
    }

    @Test mutating func `every device gets a receipt until it has confirmed both maxima`() {
        _ = table.merge(key, .init(deliveredUpTo: 4, readUpTo: 2))
        #expect(numbers(unknownTo: 1) == [4] && numbers(unknownTo: 2) == [4])
        let first = table.learn(key, .init(device: 1, deliveredUpTo: 4, readUpTo: 0))
        #expect(first)
        #expect(numbers(unknownTo: 1) == [4], "it does not know what was read")
        #expect(numbers(unknownTo: 1, butReads: true).isEmpty)
        let second = table.learn(key, .init(device: 1, deliveredUpTo: 3, readUpTo: 2))
        #expect(second)
        #expect(numbers(unknownTo: 1).isEmpty && numbers(unknownTo: 2) == [4])
        let third = table.learn(key, .init(device: 1, deliveredUpTo: 4, readUpTo: 1))
        #expect(!third, "confirmed positions never decrease")
        _ = table.merge(key, .init(deliveredUpTo: 5))
        #expect(numbers(unknownTo: 1) == [5])
    }

    @Test mutating func `a full table forgets the oldest confirmed receipts`() {
        let reader = self.key.reader
        func key(_ number: Int) -> ReceiptTable.Key {
            .init(stream: StreamKey(device: 1, stream: StreamID(unchecked: UInt64(number))), reader: reader)
        }
        let most = Limits.mailboxReceiptsMax
        for number in 1...most {
            _ = table.merge(key(number), .init(deliveredUpTo: 1, deliveredAt: 0 + .seconds(UInt64(number))))
            if number > 1 { _ = table.learn(key(number), .init(device: 1, deliveredUpTo: 1, readUpTo: 0)) }
        }
        table.setSegment(3, key: key(2), .init(deliveredUpTo: 1), freed: &freed)
        table.makeRoom(for: key(most), freed: &freed)
        #expect(table.isFull, "a known receipt needs no room")
        table.makeRoom(for: key(most + 1), freed: &freed)
        let missing = (1...most).filter { table.entries[key($0)] == nil }
        #expect(missing == Array(2...most / 16 + 1))
        #expect(freed.segments.map(\.segment) == [3])
    }

    @Test mutating func `a device cannot confirm a receipt that does not exist`() {
        let isLearnt = table.learn(key, .init(device: 1, deliveredUpTo: 4, readUpTo: 0))
        #expect(!isLearnt && table.entries.isEmpty)
    }

    @Test mutating func `receipts are sent for thirty days after they rose`() {
        _ = table.merge(key, .init(deliveredUpTo: 4, deliveredAt: day(100)))
        #expect(numbers(unknownTo: 1, at: day(130)) == [4])
        #expect(numbers(unknownTo: 1, at: day(130) + .milliseconds(1)).isEmpty)
        #expect(numbers(unknownTo: 1, at: day(99)) == [4], "clocks differ")
        _ = table.merge(key, .init(readUpTo: 1, readAt: day(110)))
        #expect(numbers(unknownTo: 1, at: day(130) + .milliseconds(1)) == [4])
    }

    @Test(arguments: 1...20)
    mutating func `a receipt keeps the time at which its number was first reached, whatever the order`(seed: Int) {
        var random = SeededRandom(seed: UInt64(seed))
        var parts = (1...8).map { _ in
            ReceiptProgress(
                deliveredUpTo: StreamNumber(clamping: random.below(4)),
                readUpTo: StreamNumber(clamping: random.below(4)),
                deliveredAt: WallTime(clamping: 1 + random.below(90)), readAt: WallTime(clamping: 1 + random.below(90)),
                known: [
                    .init(
                        device: DeviceID(UInt64(random.below(3))),
                        deliveredUpTo: StreamNumber(clamping: random.below(5)), readUpTo: 0)
                ])
        }
        var one = ReceiptProgress()
        for part in parts { _ = one.merge(part) }
        let highest = parts.map(\.deliveredUpTo).max() ?? 0
        let first = parts.filter { $0.deliveredUpTo == highest }.map(\.deliveredAt).min()
        #expect(one.deliveredUpTo == highest && (highest == 0 || one.deliveredAt == first))
        parts.shuffle(using: &random)
        var other = ReceiptProgress()
        for part in parts { _ = other.merge(part) }
        #expect(one == other)
        let rise = one.merge(other)
        #expect(rise == .init())
    }

    @Test mutating func `a record lives until a later one is in the log`() {
        _ = table.merge(key, .init(deliveredUpTo: 1))
        table.setSegment(7, key: key, .init(deliveredUpTo: 1), freed: &freed)
        _ = table.merge(key, .init(deliveredUpTo: 2))
        #expect(table.isLive(key, .init(deliveredUpTo: 1), in: 7) && freed.segments.isEmpty)
        table.setSegment(8, key: key, .init(deliveredUpTo: 2), freed: &freed)
        #expect(!table.isLive(key, .init(deliveredUpTo: 1), in: 7) && table.isLive(key, .init(deliveredUpTo: 2), in: 8))
        #expect(freed.segments.map(\.segment) == [7])
        freed.clear()
        table.setSegment(9, key: key, .init(deliveredUpTo: 1), freed: &freed)
        #expect(freed.segments.map(\.segment) == [9], "an older one that comes late is dead at once")
        #expect(table.isLive(key, .init(deliveredUpTo: 2), in: 8))
        #expect(!table.isLive(key, .init(deliveredUpTo: 1), in: 8), "one segment may contain both")
        #expect(!table.isLive(key, .init(deliveredUpTo: 2, readUpTo: 1), in: 8))
        table.setSegment(10, key: key, .init(deliveredUpTo: 2), freed: &freed)
        #expect(!table.isLive(key, .init(deliveredUpTo: 2), in: 8), "the same record was written again")
    }

    @Test mutating func `the knowledge of a removed device is forgotten`() {
        var mailbox = Mailbox()
        mailbox.setDevices([1, 2], freed: &freed)
        _ = mailbox.receipts.merge(key, .init(deliveredUpTo: 1))
        for device in [1, 2] as [DeviceID] {
            _ = mailbox.receipts.learn(key, .init(device: device, deliveredUpTo: 1, readUpTo: 0))
        }
        mailbox.setDevices([2], freed: &freed)
        #expect(mailbox.receipts.entries[key]?.progress.known.map(\.device) == [2])
    }

    @Test
    mutating func `a person's reads delete nothing, deliver nothing, and are not taken for a device's ack`() throws {
        let sender = try #require(Address("carol"))
        let stream = StreamKey(device: 9, stream: 1)
        var mailbox = Mailbox()
        mailbox.setDevices([1], freed: &freed)
        for number in 1...4 as ClosedRange<StreamNumber> {
            mailbox.append(
                stream, from: sender, number: number, bodyHash: 1, bodyBytes: 1, sentAt: 1)
        }
        let person = StreamReader.person
        let rises = [3, 2].map { mailbox.acknowledge(stream, from: sender, by: person, upTo: $0, freed: &freed) }
        #expect(rises == [true, false])
        #expect(mailbox.streams[stream]?.seenUpTo == 3 && mailbox.streams[stream]?.deliveredUpTo == 0)
        #expect(mailbox.devices == [1] && mailbox.pendingMessages == 4)
        _ = mailbox.acknowledge(stream, from: sender, by: .device(1), upTo: 4, freed: &freed)
        #expect(mailbox.pendingMessages == 0 && mailbox.streams[stream]?.seenUpTo == 3)
        _ = mailbox.acknowledge(stream, from: sender, by: .skipped, upTo: 6, freed: &freed)
        #expect(mailbox.streams[stream]?.seenUpTo == 6, "skipped numbers are not unread")
        _ = mailbox.acknowledge(stream, from: sender, by: .deleted, upTo: 8, freed: &freed)
        #expect(mailbox.streams[stream]?.seenUpTo == 6, "a message on every device is not necessarily read")
        let isSeen = mailbox.acknowledge(stream, from: sender, by: person, upTo: 7, freed: &freed)
        #expect(isSeen && mailbox.streams[stream]?.seenUpTo == 7)
        _ = mailbox.acknowledge(stream, from: sender, by: person, upTo: 20, freed: &freed)
        #expect(mailbox.streams[stream]?.top == 8, "this message may not exist")
    }
}
