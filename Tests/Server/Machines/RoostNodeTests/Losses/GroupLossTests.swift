import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRegisters
import RoostServerCore
import Testing

/// bob is away. He is in a group with his contact alice, and strangers have added him to theirs.
@Suite struct GroupLossTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let group: Address
    private let author: ShardCluster.Client
    private let key: StreamKey
    private static let randomStream = StreamID(0x5F0C_2A91_D3E4)

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
        cluster.change(bob, .add(alice, .contacts))
        var limits = MailboxLimits()
        limits.groups.messages = 18
        limits.groupAuthor.messages = 4
        limits.strangersGroups.messages = 4
        limits.groupStrangers.messages = 14
        cluster.setLimits(limits)
        cluster.leads = [0, 0, 0]
        group = try cluster.createGroup(7, of: [alice, bob])
        key = .ofGroup(group, since: 1)
        author = cluster.connect(alice, 1)
    }

    /// Sends messages, and acks each when it comes back.
    private mutating func write(
        _ numbers: ClosedRange<StreamNumber>, to group: Address, from client: ShardCluster.Client,
        stream: StreamID = GroupLossTests.randomStream, lifetime: UInt32 = 0
    ) {
        for number in numbers {
            let content = MessageContent(MessageHeader(lifetimeSeconds: lifetime), body: [1])
            cluster.say(.send(.init(to: group.text, stream: stream, number: number, content: content)), client)
            cluster.say(.ack(.ofGroup(group, since: 1), upTo: number.next), client)
            cluster.wait(milliseconds: 600)
        }
    }

    private mutating func flood() throws {
        for index in 1...4 as ClosedRange<UInt64> {
            let stranger = try cluster.createUser("stranger\(index)", devices: [DeviceID(10 + index)])
            let group = try cluster.createGroup(GroupID(100 + index), of: [stranger, bob])
            let client = cluster.connect(stranger, DeviceID(10 + index))
            write(1...4, to: group, from: client)
        }
    }

    private mutating func showPresence(to audience: Audience) {
        var edit = ProfileEdit()
        edit.presence = audience
        cluster.change(bob, AccountChange.edit(edit))
    }

    /// The kinds of the messages that bob gets from a group when he connects, without events.
    private mutating func backlog(of group: Address) -> [MessageHeader.Kind] {
        let reader = cluster.connect(bob, 2, at: 1)
        return cluster.deliveries(reader).filter { $0.from == group }.map(\.content.header.kind)
            .filter { $0 != .groupEvent }
    }

    @Test mutating func `strangers' groups leave room for the messages of a contact`() throws {
        try flood()
        write(1...2, to: group, from: author)
        #expect(backlog(of: group) == [.plain, .plain])
    }

    @Test mutating func `the events of a group take no room from messages`() throws {
        let stranger = try cluster.createUser("stranger", devices: [3])
        let noisy = try cluster.createGroup(8, of: [stranger, bob])
        for id in 2...20 as ClosedRange<UInt64> {
            let name = try #require(GroupName("name \(id)"))
            _ = cluster.ask(.change(noisy, .group(.edit(.rename(name), by: Address(stranger), id: id, at: 2))))
            cluster.wait(milliseconds: 600)
        }
        write(1...2, to: group, from: author)
        #expect(backlog(of: group) == [.plain, .plain])
        let club = try cluster.createGroup(9, of: [stranger, bob])
        let client = cluster.connect(stranger, 3)
        write(1...1, to: club, from: client)
        #expect(backlog(of: club) == [.plain])
    }

    @Test mutating func `strangers' groups leave room for strangers in a group that the person reads`() throws {
        let carol = try cluster.createUser("carol", devices: [3])
        let club = try cluster.createGroup(8, of: [carol, bob])
        let (reader, key) = (cluster.connect(bob, 2, at: 1), StreamKey.ofGroup(club, since: 1))
        cluster.say([.ack(key, upTo: 1), .read(from: club.text, key, upTo: 1)], reader)
        cluster.leave(reader)
        try flood()
        let client = cluster.connect(carol, 3)
        write(1...2, to: club, from: client)
        #expect(backlog(of: club) == [.plain, .plain])
    }

    @Test(arguments: [false, true])
    mutating func `the reader learns of left-out messages without a further one`(restarts: Bool) throws {
        write(1...7, to: group, from: author)
        if restarts { for node in 0..<3 { try cluster.restart(node) } }
        let reader = cluster.connect(bob, 2, at: 1)
        let messages = cluster.deliveries(reader)
        #expect(messages.map(\.number) == [1, 2, 3, 4, 5, 8])
        let notice = try #require(messages.last)
        #expect(notice.lostFrom == 6 && notice.content.header.kind == .expired)
        #expect(notice.content.header.origin?.number == 7)
    }

    @Test mutating func `a connected reader gets the notice at once`() {
        let reader = cluster.connect(bob, 2, at: 1)
        write(1...5, to: group, from: author)
        #expect(cluster.deliveries(reader).last?.content.header.kind == .expired)
    }

    @Test(arguments: [GroupLossTests.randomStream, 1])
    mutating func `the author learns of left-out messages, under a name that only this stream has`(stream: StreamID) {
        write(1...6, to: group, from: author, stream: stream)
        let receipts = cluster.receipts(author)
        #expect(receipts.lost == [5, 6])
        #expect(Set(receipts.map(\.key)) == [StreamKey(device: 1, stream: stream)])
        #expect(Set(receipts.map(\.reader)) == [stream == 1 ? group : Address(bob)])
    }

    @Test mutating func `the author learns of a message that expired for a member`() {
        write(1...1, to: group, from: author, lifetime: 2)
        cluster.wait(milliseconds: 5000)
        let receipts = cluster.receipts(author)
        #expect(receipts.lost == [1] && Set(receipts.map(\.reader)) == [Address(bob)])
    }

    @Test(arguments: [false, true])
    mutating func `the author learns of a hidden member's expiries as its reads cover them`(restarts: Bool) throws {
        showPresence(to: .nobody)
        // The group's numbers are one higher, and two higher behind the event.
        write(1...2, to: group, from: author, lifetime: 2)
        _ = cluster.ask(.change(group, .group(.edit(.rename("geese"), by: Address(alice), id: 2, at: 2))))
        write(3...3, to: group, from: author, lifetime: 2)
        cluster.wait(milliseconds: 5000)
        #expect(cluster.receipts(author).isEmpty)
        if restarts { for node in 0..<3 { try cluster.restart(node) } }
        let (writer, reader) = (restarts ? cluster.connect(alice, 1) : author, cluster.connect(bob, 2, at: 1))
        cluster.say(.ack(key, upTo: 5), reader)
        cluster.wait(milliseconds: 1000)
        #expect(cluster.receipts(writer).isEmpty)
        for (read, lost) in [(2, [1]), (4, [1, 2]), (5, [1, 2, 3])] as [(StreamNumber, [StreamNumber])] {
            cluster.say(.read(from: group.text, key, upTo: read), reader)
            cluster.wait(milliseconds: 1000)
            let receipts = cluster.receipts(writer)
            #expect(receipts.lost == lost && Set(receipts.map(\.reader)) == [Address(bob)])
        }
    }

    @Test(arguments: [false, true])
    mutating func `the author learns of an expiry at a member who stops hiding`(storesFirst: Bool) {
        showPresence(to: .nobody)
        write(1...1, to: group, from: author, lifetime: 2)
        cluster.wait(milliseconds: 5000)
        let reader = cluster.connect(bob, 2, at: 1)
        if !storesFirst { showPresence(to: .everyone) }
        cluster.say(.ack(key, upTo: 2), reader)
        cluster.wait(milliseconds: 1000)
        if storesFirst { showPresence(to: .everyone) }
        #expect(cluster.receipts(author).lost == [1])
    }

    @Test mutating func `a left-out message does not count as delivered, and the next one does`() throws {
        write(1...5, to: group, from: author)
        let reader = cluster.connect(bob, 2, at: 1)
        cluster.say(.ack(key, upTo: 6), reader)
        cluster.wait(milliseconds: 1000)
        write(6...6, to: group, from: author)
        cluster.say(.ack(key, upTo: 7), reader)
        cluster.say(.watch([group.text]), author)
        cluster.wait(milliseconds: 3000)
        let shown = cluster.received(author).compactMap { frame -> GroupProgress? in
            if case .groupReceipt(_, let progress) = frame { progress } else { nil }
        }
        let counts = try #require(shown.last)
        #expect([5, 6, 7].map { counts.deliveredCount(of: $0) } == [2, 1, 2])
        guard case .readers(let readers) = cluster.ask(.readers(group)) else {
            Issue.record("no readers")
            return
        }
        let progress = try #require(readers.first { $0.user == Address(bob) }).progress
        #expect(!MessageStatus.Reader(Address(bob), number: 6, progress).isDelivered)
    }

    @Test mutating func `counts with more steps than a frame holds are never too high`() throws {
        cluster.setLimits(MailboxLimits())
        for number in 1...StreamNumber(21) {
            write(number...number, to: group, from: author, lifetime: number.rawValue.isMultiple(of: 2) ? 2 : 0)
        }
        cluster.wait(milliseconds: 5000)
        let reader = cluster.connect(bob, 2, at: 1)
        cluster.say(.ack(key, upTo: 22), reader)
        cluster.say(.watch([group.text]), author)
        cluster.wait(milliseconds: 3000)
        let shown = cluster.received(author).compactMap { frame -> GroupProgress? in
            if case .groupReceipt(_, let progress) = frame { progress } else { nil }
        }
        let progress = try #require(shown.last)
        #expect(progress.delivered.count <= GroupProgress.stepsMax && progress.deliveredCount(of: 22) == 2)
        #expect(stride(from: 3 as StreamNumber, to: 22, by: 2).allSatisfy { progress.deliveredCount(of: $0) == 1 })
    }
}
