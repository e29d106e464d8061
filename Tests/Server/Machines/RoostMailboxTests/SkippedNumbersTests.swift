import RoostCore
import RoostMailbox
import RoostServerCore
import Testing

/// Streams whose first numbers were never meant for this mailbox.
@Suite struct SkippedNumbersTests {
    let key = StreamKey(device: 7, stream: 1)
    let sender = Address(group: 9)
    var freed = FreedSpace()
    var mailbox = Mailbox()

    init() {
        mailbox.setDevices([1, 2], freed: &freed)
    }

    private mutating func append(_ number: StreamNumber) {
        mailbox.append(
            key, from: sender, number: number, bodyHash: number.rawValue, bodyBytes: 10, sentAt: 1,
            location: LogLocation(segment: 1, blockOffset: 0, index: UInt32(number.rawValue)))
    }

    @Test mutating func `it begins after them for every device, and nothing counts as delivered`() {
        #expect(mailbox.acknowledge(key, from: sender, by: .skipped, upTo: 4, freed: &freed))
        append(5)
        let stream = mailbox.streams[key]
        #expect(stream?.watermark(of: 1) == 4)
        #expect(stream?.watermark(of: 99) == 4)
        #expect(stream?.deliveredUpTo == 0)
        #expect(stream?.skippedUpTo == 4)
        #expect(mailbox.devices == [1, 2])
        #expect(mailbox.next(after: 0, for: 1)?.message.number == 5)
        #expect(mailbox.backlog(of: 2).map(\.stream.top) == [5])
    }

    @Test mutating func `a session is told of them until its device has passed them, even without waiting messages`() {
        _ = mailbox.acknowledge(key, from: sender, by: .skipped, upTo: 4, freed: &freed)
        #expect(mailbox.backlog(of: 1).map(\.stream.skippedUpTo) == [4], "another owner may not know")
        append(5)
        _ = mailbox.acknowledge(key, from: sender, by: .device(1), upTo: 5, freed: &freed)
        #expect(mailbox.backlog(of: 1).isEmpty)
        #expect(mailbox.backlog(of: 2).map(\.stream.top) == [5])
    }

    @Test mutating func `a new device is told of them, even if the messages were deleted before`() {
        _ = mailbox.acknowledge(key, from: sender, by: .deleted, upTo: 4, freed: &freed)
        _ = mailbox.acknowledge(key, from: sender, by: .skipped, upTo: 4, freed: &freed)
        #expect(mailbox.backlog(of: 3).map(\.stream.skippedUpTo) == [4], "another owner may have missed both")
    }

    @Test mutating func `a message with a skipped number is treated as not meant for this mailbox`() {
        _ = mailbox.acknowledge(key, from: sender, by: .skipped, upTo: 4, freed: &freed)
        #expect(mailbox.decide(key, from: sender, number: 4, bodyHash: 4, isRetry: true) == .becomingDurable)
        #expect(mailbox.decide(key, from: sender, number: 4, bodyHash: 4, isRetry: false) == .reused)
        #expect(mailbox.decide(key, from: sender, number: 5, bodyHash: 5, isRetry: false) == .append)
        append(4)
        #expect(mailbox.pendingMessages == 0)
        #expect(mailbox.isGone(key, number: 4))
    }

    @Test mutating func `a held message that turns out to be skipped is dropped`() {
        for number in 1...6 as ClosedRange<StreamNumber> { append(number) }
        #expect(mailbox.acknowledge(key, from: sender, by: .skipped, upTo: 4, freed: &freed))
        #expect(mailbox.pendingMessages == 2)
        #expect(freed.segments.map(\.bytes) == [4 * (10 + PendingMessage.headBytesEstimate)])
        #expect(!mailbox.acknowledge(key, from: sender, by: .skipped, upTo: 3, freed: &freed))
        #expect(mailbox.acknowledge(key, from: sender, by: .device(1), upTo: 6, freed: &freed))
        #expect(mailbox.pendingMessages == 2)
        #expect(mailbox.streams[key]?.deliveredUpTo == 6)
        #expect(mailbox.acknowledge(key, from: sender, by: .device(2), upTo: 6, freed: &freed))
        #expect(mailbox.pendingMessages == 0)
    }
}
