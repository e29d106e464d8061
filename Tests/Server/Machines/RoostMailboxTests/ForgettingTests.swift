import RoostCore
import RoostMailbox
import RoostServerCore
import Testing

/// Streams end without notice. A mailbox remembers the latest ones of each sender, and finished streams never block it.
@Suite struct ForgettingTests {
    private let phone: DeviceID = 1
    private let alice: Address
    private let mallory: Address
    private var limits = MailboxLimits()
    private var mailbox = Mailbox()
    private var freed = FreedSpace()

    init() throws {
        alice = try #require(Address("alice"))
        mallory = try #require(Address("mallory"))
        limits.streamsOfSender = 8
        limits.streams = 32
        mailbox.setDevices([phone], freed: &freed)
    }

    private func key(_ stream: UInt64) -> StreamKey { StreamKey(device: 7, stream: StreamID(stream)) }

    /// Sends one message on a new stream. Returns the reason if it is refused.
    private mutating func begin(_ stream: UInt64, from sender: Address, isStored: Bool = true) -> AppendDecision? {
        if let reason = mailbox.makeRoom(for: key(stream), from: sender, limits: limits, freed: &freed) {
            return reason
        }
        mailbox.append(
            key(stream), from: sender, number: 1, bodyHash: 1, bodyBytes: 10, sentAt: WallTime(clamping: stream * 1000),
            location: LogLocation(segment: 1, blockOffset: 0, index: 0))
        if isStored { finish(stream, from: sender) }
        return nil
    }

    private mutating func finish(_ stream: UInt64, from sender: Address) {
        _ = mailbox.acknowledge(key(stream), from: sender, by: .device(phone), upTo: 1, freed: &freed)
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
    }

    @Test mutating func `a new stream for every message blocks nobody`() {
        #expect(begin(1, from: alice) == nil)
        for stream in 2...1000 as ClosedRange<UInt64> { #expect(begin(stream, from: mallory) == nil) }
        #expect(mailbox.streams.count <= 12)
        #expect(mailbox.streams[key(1)] != nil, "alice's stream is remembered")
        #expect(mailbox.streams[key(1000)] != nil && mailbox.streams[key(993)] != nil)
        #expect(begin(1001, from: alice) == nil)
    }

    @Test mutating func `streams with waiting messages count towards the sender's share and are not forgotten`() {
        for stream in 1...8 as ClosedRange<UInt64> { #expect(begin(stream, from: mallory, isStored: false) == nil) }
        #expect(begin(9, from: mallory) == .shareFull)
        #expect(begin(10, from: alice) == nil)
        finish(1, from: mallory)
        #expect(begin(9, from: mallory) == nil)
        #expect((2...8).allSatisfy { mailbox.streams[key($0)]?.pending.count == 1 })
    }

    @Test mutating func `many senders push out the oldest finished streams, not each other`() throws {
        for number in 1...200 as ClosedRange<UInt64> {
            #expect(begin(number, from: try #require(Address("u\(number)"))) == nil)
        }
        #expect(mailbox.streams.count <= 32 && mailbox.streams[key(200)] != nil && mailbox.streams[key(1)] == nil)
    }

    /// The order of arrival and the indices of streams stay correct while other streams are forgotten.
    @Test mutating func `waiting messages keep their order when other streams are forgotten`() {
        var waiting: [UInt64] = []
        for stream in 1...300 as ClosedRange<UInt64> {
            let isStored = stream % 50 != 0
            #expect(begin(stream, from: mallory, isStored: isStored) == nil)
            if !isStored { waiting.append(stream) }
        }
        var cursor: UInt64 = 0
        var read: [UInt64] = []
        while let due = mailbox.next(after: cursor, for: phone) {
            read.append(due.key.stream.rawValue)
            cursor = due.arrival
        }
        #expect(read == waiting)
        for stream in waiting { finish(stream, from: mallory) }
        #expect(mailbox.heldMessages == 0 && mailbox.waiting == Volume())
    }

    @Test mutating func `two owners that forget at different times compare the same streams`() {
        var other = mailbox
        for stream in 1...19 as ClosedRange<UInt64> { #expect(begin(stream, from: mallory) == nil) }
        let own = mailbox
        mailbox = other
        // This owner has missed the first message, so it forgets at different times.
        for stream in 6...19 as ClosedRange<UInt64> { #expect(begin(stream, from: mallory) == nil) }
        other = mailbox
        func compared(_ mailbox: Mailbox) -> Set<StreamKey> {
            Set(mailbox.streams.keys).subtracting(mailbox.surplusStreams(limits: limits))
        }
        #expect(compared(own) == compared(other) && compared(own) == Set((12...19).map(key)))
    }

    /// A group continues its stream and does not depend on what a mailbox remembers.
    @Test mutating func `copies and group memberships are not pushed out by senders`() {
        let copy = StreamKey(device: 2, stream: StreamID(1 << 63 | 7))
        let group = Address(group: 9)
        for (key, sender) in [(copy, alice), (StreamKey(device: 9, stream: 3), group)] {
            mailbox.append(key, from: sender, number: 1, bodyHash: 1, bodyBytes: 1, sentAt: 1)
            _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 1, freed: &freed)
        }
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        for number in 1...200 as ClosedRange<UInt64> { _ = begin(number, from: number % 2 == 0 ? mallory : alice) }
        #expect(mailbox.streams[copy] != nil && mailbox.streams[StreamKey(device: 9, stream: 3)] != nil)
        // If somebody joins a group again and again, the latest memberships are remembered.
        for since in 4...40 as ClosedRange<UInt64> {
            let key = StreamKey(device: 9, stream: StreamID(since))
            _ = mailbox.makeRoom(for: key, from: group, limits: limits, freed: &freed)
            _ = mailbox.acknowledge(key, from: group, by: .skipped, upTo: StreamNumber(clamping: since), freed: &freed)
        }
        #expect(mailbox.streams.keys.count { $0.device == 9 } <= 5)
        #expect(mailbox.streams[StreamKey(device: 9, stream: 40)] != nil)
    }
}
