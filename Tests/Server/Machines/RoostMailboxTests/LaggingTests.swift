import RoostCore
import RoostMailbox
import RoostServerCore
import Testing

/// Messages for a device that is away have a separate limit. Beyond it the oldest are dropped, and the device is told
/// what it has missed.
@Suite struct LaggingTests {
    private let key = StreamKey(device: 7, stream: 1)
    private let phone: DeviceID = 1
    private let tablet: DeviceID = 2
    private let sender: Address
    private let limit = Volume(messages: 8, bytes: 1000)
    private var mailbox = Mailbox()
    private var freed = FreedSpace()

    init() throws {
        sender = try #require(Address("alice"))
        mailbox.setDevices([phone, tablet], freed: &freed)
    }

    private mutating func append(_ numbers: ClosedRange<StreamNumber>, on key: StreamKey, bytes: Int = 10) {
        for number in numbers {
            mailbox.append(
                key, from: sender, number: number, bodyHash: number.rawValue, bodyBytes: bytes, sentAt: 1,
                location: LogLocation(segment: 1, blockOffset: 0, index: UInt32(number.rawValue)))
        }
    }

    private mutating func store(_ upTo: StreamNumber, by device: DeviceID, on key: StreamKey) {
        _ = mailbox.acknowledge(key, from: sender, by: .device(device), upTo: upTo, freed: &freed)
        mailbox.dropForLaggingDevices(limit: limit)
    }

    private mutating func confirm() -> [Mailbox.Floor] {
        mailbox.beginDeletionCheck()
        return mailbox.confirmed(freed: &freed)
    }

    private func next(for device: DeviceID, in mailbox: Mailbox) -> (StreamNumber, lostFrom: StreamNumber)? {
        var mailbox = mailbox
        return mailbox.next(after: 0, for: device).map { ($0.message.number, $0.lostFrom) }
    }

    @Test mutating func `messages that no device has do not lag, however many there are`() {
        append(1...50, on: key)
        mailbox.dropForLaggingDevices(limit: limit)
        #expect(confirm().isEmpty && mailbox.pendingMessages == 50)
    }

    @Test mutating func `a device that is away loses the oldest messages and is told so`() throws {
        append(1...2, on: key)
        store(2, by: phone, on: key)
        store(2, by: tablet, on: key)
        _ = confirm()
        append(3...10, on: key)
        store(10, by: phone, on: key)
        #expect(mailbox.lagging.messages == 7)
        let floors = confirm()
        #expect(
            floors == [
                .init(key: key, sender: sender, reader: .missed(tablet), upTo: 3),
                .init(key: key, sender: sender, upTo: 3),
            ])
        #expect(mailbox.heldMessages == 7)
        let due = try #require(next(for: tablet, in: mailbox))
        #expect(due == (4, lostFrom: 3))
        #expect(mailbox.streams[key]?.watermark(of: tablet) == 2, "it is told its last position")
        // Its next ack removes the mark.
        store(10, by: tablet, on: key)
        #expect(mailbox.streams[key]?.hasMissed(tablet) == false)
        append(11...11, on: key)
        #expect(try #require(next(for: tablet, in: mailbox)) == (11, lostFrom: 0))
    }

    @Test mutating func `an ack behind the mark of deleted messages refutes an older mark of missed ones`() {
        let marks: [(StreamReader, StreamNumber)] = [(.deleted, 4), (.device(tablet), 4), (.missed(tablet), 2)]
        for (reader, upTo) in marks {
            _ = mailbox.acknowledge(key, from: sender, by: reader, upTo: upTo, freed: &freed)
        }
        #expect(mailbox.streams[key]?.hasMissed(tablet) == false)
        #expect(mailbox.streams[key]?.lostEnd(key, for: tablet) == nil)
    }

    @Test mutating func `a device that has missed the end of a stream has it in its backlog`() {
        append(1...8, on: key)
        store(8, by: phone, on: key)
        _ = confirm()
        _ = mailbox.acknowledge(key, from: sender, by: .deleted, upTo: 8, freed: &freed)
        #expect(mailbox.streams[key]?.lostEnd(key, for: tablet) == LostNumbers(from: 1, upTo: 8))
        #expect(mailbox.backlog(of: tablet).map(\.key) == [key] && mailbox.backlog(of: phone).isEmpty)
    }

    /// Regression: seed 14025.
    @Test mutating func `a device that has missed messages also misses those that another owner has deleted`() throws {
        append(1...8, on: key)
        store(8, by: phone, on: key)
        _ = confirm()
        #expect(try #require(next(for: tablet, in: mailbox)) == (2, lostFrom: 1))
        _ = mailbox.acknowledge(key, from: sender, by: .deleted, upTo: 4, freed: &freed)
        #expect(try #require(next(for: tablet, in: mailbox)) == (5, lostFrom: 1))
    }

    @Test mutating func `a device that is linked later has missed nothing`() throws {
        append(1...20, on: key)
        store(20, by: phone, on: key)
        _ = confirm()
        let watch: DeviceID = 3
        mailbox.setDevices([phone, tablet, watch], freed: &freed)
        #expect(try #require(next(for: watch, in: mailbox)).lostFrom == 0)
        #expect(try #require(next(for: tablet, in: mailbox)).lostFrom == 1)
    }

    @Test mutating func `the latest message of each stream is kept longest, to report the loss`() {
        let other = StreamKey(device: 7, stream: 2)
        append(1...1, on: other)
        append(1...20, on: key)
        store(1, by: phone, on: other)
        store(20, by: phone, on: key)
        _ = confirm()
        #expect(mailbox.streams[other]?.pending.count == 1)
        // With one message on each of many streams, the oldest ones are dropped as well.
        for stream in 3...40 as ClosedRange<UInt64> {
            let key = StreamKey(device: 7, stream: StreamID(stream))
            append(1...1, on: key)
            store(1, by: phone, on: key)
        }
        _ = confirm()
        #expect(mailbox.heldMessages <= 8 && mailbox.streams[other]?.pending.isEmpty == true)
    }

    @Test mutating func `bytes count as well as messages`() {
        append(1...4, on: key, bytes: 400)
        store(4, by: phone, on: key)
        _ = confirm()
        #expect(mailbox.heldBytes < 1000 && mailbox.heldMessages > 0)
    }

    @Test mutating func `copies for one's other devices lag from the start`() {
        let copies = StreamKey(device: phone, stream: StreamID(1 << 63 | 5))
        append(1...20, on: copies)
        #expect(mailbox.waiting == Volume())
        mailbox.dropForLaggingDevices(limit: limit)
        _ = confirm()
        #expect(mailbox.heldMessages == 7)
    }
}
