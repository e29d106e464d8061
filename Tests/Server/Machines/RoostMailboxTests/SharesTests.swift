import RoostCore
import RoostMailbox
import RoostServerCore
import Testing

/// Waiting messages count towards their author's share, and every share is only a part of the mailbox.
@Suite struct SharesTests {
    private let phone: DeviceID = 1
    private let tablet: DeviceID = 2
    private let alice: Address
    private let carol: Address
    private var limits = MailboxLimits()
    private var mailbox = Mailbox()
    private var freed = FreedSpace()

    init() throws {
        alice = try #require(Address("alice"))
        carol = try #require(Address("carol"))
        limits.whole = Volume(messages: 12, bytes: 1200)
        limits.contact = Volume(messages: 5, bytes: 500)
        limits.stranger = Volume(messages: 2, bytes: 200)
        limits.strangers = Volume(messages: 3, bytes: 300)
        limits.groupAuthor = Volume(messages: 3, bytes: 300)
        limits.groups = Volume(messages: 6, bytes: 600)
        mailbox.setDevices([phone], freed: &freed)
        try know([alice, carol])
    }

    /// Sets the user's contacts.
    private mutating func know(_ contacts: [Address]) throws {
        var consent = Consent()
        for contact in contacts {
            let isAdded = consent.people.add(try #require(contact.user), to: .contacts)
            try #require(isAdded)
        }
        #expect(mailbox.setConsent(consent).isEmpty)
    }

    /// Sends until the mailbox refuses, on one stream per sender. Returns the number of messages and the reason.
    private mutating func fill(from sender: Address, bytes: Int = 10, atMost most: Int = 100) -> (Int, AppendDecision) {
        let key = StreamKey(device: DeviceID(SHA256.hash64(Array(sender.text.utf8))), stream: 1)
        for count in 0..<most {
            let number = (mailbox.streams[key]?.top ?? 0).next
            let decision = mailbox.decide(
                key, from: sender, number: number, bodyHash: number.rawValue, isRetry: false, limits: limits)
            guard decision == .append else { return (count, decision) }
            mailbox.append(
                key, from: sender, number: number, bodyHash: number.rawValue, bodyBytes: bytes, sentAt: 1000,
                location: LogLocation(segment: 1, blockOffset: 0, index: UInt32(number.rawValue)))
        }
        return (most, .append)
    }

    private mutating func store(from sender: Address, by device: DeviceID, upTo: StreamNumber) {
        let key = StreamKey(device: DeviceID(SHA256.hash64(Array(sender.text.utf8))), stream: 1)
        _ = mailbox.acknowledge(key, from: sender, by: .device(device), upTo: upTo, freed: &freed)
    }

    @Test mutating func `a group's backlog stops the senders before it is full itself`() {
        let backlog = Address(group: 7).part("backlog")
        #expect(fill(from: backlog, atMost: 11) == (11, .append))
        #expect(fill(from: alice) == (1, .mailboxFull))
        #expect(fill(from: backlog) == (12, .mailboxFull))
    }

    @Test mutating func `a contact who never stops leaves room for others`() throws {
        #expect(fill(from: alice) == (5, .shareFull))
        #expect(fill(from: carol) == (5, .shareFull))
        #expect(fill(from: try #require(Address("dave"))) == (2, .shareFull))
    }

    @Test mutating func `strangers share a part of the mailbox and leave the rest to contacts`() throws {
        let strangers = try (0..<3).map { try #require(Address("u\($0)")) }
        #expect(fill(from: strangers[0]) == (2, .shareFull))
        #expect(fill(from: strangers[1]) == (1, .mailboxFull))
        #expect(fill(from: strangers[2]) == (0, .mailboxFull))
        #expect(fill(from: alice) == (5, .shareFull))
        // A stranger becomes a contact, and so do their waiting messages.
        try know([alice, carol, strangers[0]])
        #expect(fill(from: strangers[2]) == (2, .shareFull))
        #expect(fill(from: strangers[0]) == (2, .mailboxFull))
    }

    /// With the production limits and the maximum number of messages.
    @Test mutating func `many strangers fill a fifth of the mailbox, and a friend can still write`() throws {
        limits = MailboxLimits()
        var taken = 0
        for number in 0..<16 {
            taken += fill(from: try #require(Address("mallory\(number)")), atMost: Limits.mailboxMessagesMax).0
        }
        #expect(taken == Limits.strangersMessagesMax)
        #expect(fill(from: alice, atMost: Limits.mailboxMessagesMax) == (Limits.contactMessagesMax, .shareFull))
    }

    @Test mutating func `bytes count as well as messages`() {
        #expect(fill(from: alice, bytes: 250) == (2, .shareFull))
        #expect(fill(from: carol) == (5, .shareFull))
    }

    @Test mutating func `messages that any device has stored no longer count towards the share`() {
        _ = fill(from: alice)
        store(from: alice, by: phone, upTo: 3)
        #expect(mailbox.waiting == Volume(messages: 2, bytes: 20))
        #expect(fill(from: alice) == (3, .shareFull))
        store(from: alice, by: phone, upTo: 8)
        #expect(mailbox.waiting == Volume())
        #expect(fill(from: alice) == (5, .shareFull))
    }

    @Test mutating func `a device that is always away prevents nobody from writing`() {
        mailbox.setDevices([phone, tablet], freed: &freed)
        for round in 1...20 as ClosedRange<StreamNumber> {
            #expect(fill(from: alice, atMost: 5) == (5, .append))
            store(from: alice, by: phone, upTo: StreamNumber(clamping: 5 * round.rawValue))
        }
        #expect(mailbox.pendingMessages == 100 && mailbox.waiting == Volume())
    }

    @Test mutating func `a group message without room differs from a known one`() {
        let group = Address(group: 9)
        let key = StreamKey(device: 9, stream: 1)
        for number in 1...3 as ClosedRange<StreamNumber> {
            #expect(mailbox.decide(key, groupMessageOf: alice, number: number, limits: limits) == .append)
            mailbox.append(
                key, from: group, author: alice, number: number, bodyHash: 0, bodyBytes: 10, sentAt: 1)
        }
        #expect(mailbox.decide(key, groupMessageOf: alice, number: 4, limits: limits) == .mailboxFull)
        #expect(mailbox.decide(key, groupMessageOf: carol, number: 4, limits: limits) == .append)
        #expect(mailbox.decide(key, groupMessageOf: alice, number: 3, limits: limits) == .becomingDurable)
    }

    /// Compares the table of shares with a full count, with more authors than the linear search covers.
    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    mutating func `the shares always add up to the waiting messages`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let senders = try (0..<30).map { try #require(Address("u\($0)")) }
        var stored: [Address: StreamNumber] = [:]
        var sent: [Address: StreamNumber] = [:]
        for _ in 0..<600 {
            let sender = senders[random.below(senders.count)]
            if random.below(3) > 0 {
                sent[sender] = (sent[sender] ?? 0).advanced(by: fill(from: sender, atMost: 1 + random.below(3)).0)
            } else {
                let upTo = (stored[sender] ?? 0).advanced(by: random.below(6))
                stored[sender] = min(upTo, sent[sender] ?? 0)
                store(from: sender, by: phone, upTo: stored[sender] ?? 0)
            }
            let waiting = senders.reduce(0) { $0 + (stored[$1] ?? 0).distance(to: sent[$1] ?? 0) }
            #expect(mailbox.waiting == Volume(messages: waiting, bytes: 10 * waiting))
        }
        for sender in senders { store(from: sender, by: phone, upTo: sent[sender] ?? 0) }
        #expect(mailbox.waiting == Volume())
    }

    @Test func `a message's share takes no extra memory`() {
        #expect(MemoryLayout<PendingMessage>.stride == 48)
    }
}
