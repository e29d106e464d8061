import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import Testing

/// Unread counts and the status of messages.
@Suite("Questions about mailboxes")
struct MailboxQuestionTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1, 2])
        bob = try cluster.createUser("bob", devices: [9])
    }

    private mutating func unread(_ name: UserName, at index: Int = 0) -> [String] {
        guard case .unread(let conversations) = cluster.ask(.unread(Address(name)), at: index) else { return ["?"] }
        return conversations.map { "\($0.with) \($0.unread)" }
    }

    private mutating func status(_ number: StreamNumber, device: DeviceID = 1) -> MessageAnswer {
        let name = MessageName(
            sender: Address(alice), to: Address(bob), key: StreamKey(device: device, stream: 1), number: number)
        guard case .status(let status) = cluster.ask(.status(name), at: 2) else { return .none }
        guard let reader = status?.readers.first else { return .nothing }
        return .reader(
            [reader.isDelivered, reader.isRead], [reader.deliveredBy, reader.readBy])
    }

    private enum MessageAnswer: Equatable {
        case none
        case nothing
        case reader([Bool], [WallTime])
    }

    @Test mutating func `messages are unread until any device reads them, whether stored or not`() throws {
        let carol = try cluster.createUser("carol", devices: [7])
        let (fromBob, fromCarol) = (cluster.connect(bob, 9), cluster.connect(carol, 7, at: 1))
        for number in 1...3 as ClosedRange<StreamNumber> { cluster.send(number, to: "alice", from: fromBob) }
        cluster.send(1, to: "alice", from: fromCarol)
        #expect(unread(alice) == ["bob 3", "carol 1"])
        #expect(unread(bob).isEmpty)
        let key = StreamKey(device: 9, stream: 1)
        let (one, two) = (cluster.connect(alice, 1), cluster.connect(alice, 2, at: 1))
        for device in [one, two] { cluster.say(.ack(key, upTo: 3), device) }
        #expect(unread(alice) == ["bob 3", "carol 1"], "stored is not read")
        cluster.say(.read(from: "bob", key, upTo: 2), one)
        #expect(unread(alice, at: 1) == ["bob 1", "carol 1"])
        cluster.say(.read(from: "bob", key, upTo: 3), two)
        #expect(unread(alice, at: 2) == ["carol 1"])
        for index in 0..<3 { try cluster.restart(index) }
        #expect(unread(alice, at: 1) == ["carol 1"])
    }

    @Test mutating func `copies of one's own messages are not unread`() {
        let one = cluster.connect(alice, 1)
        cluster.send(1, to: "bob", from: one)
        #expect(unread(alice).isEmpty)
        #expect(unread(bob) == ["alice 1"])
    }

    @Test mutating func `all devices of a sender form one conversation`() {
        for device in [1, 2] as [DeviceID] {
            cluster.send(1, to: "bob", from: cluster.connect(alice, device))
        }
        #expect(unread(bob) == ["alice 2"])
    }

    @Test mutating func `a majority of owners can answer, fewer cannot`() {
        cluster.send(1, to: "bob", from: cluster.connect(alice, 1))
        cluster.setCut(true, 1)
        #expect(unread(bob) == ["alice 1"])
        cluster.setCut(true, 2)
        #expect(cluster.ask(.unread(Address(bob))) == .unavailable)
    }

    @Test mutating func `an owner that missed a read does not make messages unread again`() {
        cluster.send(1, to: "bob", from: cluster.connect(alice, 1))
        let reader = cluster.connect(bob, 9)
        cluster.say(.ack(StreamKey(device: 1, stream: 1), upTo: 1), reader)
        cluster.setCut(true, 2)
        cluster.say(.read(from: "alice", StreamKey(device: 1, stream: 1), upTo: 1), reader)
        cluster.setCut(false, 2)
        for index in 0..<3 { #expect(unread(bob, at: index).isEmpty) }
    }

    @Test(arguments: 0..<3) mutating func `a message is unread even if one owner did not get it`(cut: Int) {
        let one = cluster.connect(alice, 1, at: (cut + 1) % 3)
        cluster.send(1, to: "bob", from: one)
        cluster.setCut(true, cut)
        cluster.send(2, to: "bob", from: one)
        cluster.setCut(false, cut)
        for index in 0..<3 { #expect(unread(bob, at: index) == ["alice 2"]) }
    }

    @Test func `the reader's owners know of a delivery that the sender's owners have missed`() throws {
        let node = UniqueID(high: 1, low: 1)
        let member = Member(id: node, name: "n1", zone: "z", address: "a:1", clientAddress: "c:1")
        let record = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: [member])
        let now = Instant(nanoseconds: 1_000_000_000)
        var shard = ShardMachine(node: node, nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
        var actions: [ShardAction] = []
        shard.ringAdopted(RingTable(record), now: now, into: &actions)
        actions = []
        let name = MessageName(
            sender: Address(alice), to: Address(bob), key: StreamKey(device: 1, stream: 1), number: 2)
        shard.mailboxRequested(.status(name), token: 7, now: now, into: &actions)
        var held = GatewayReply.StreamFacts()
        (held.exists, held.top, held.deliveredUpTo) = (true, 3, 2)
        var emitted = GatewayReply.StreamFacts()
        emitted.receipt = ReceiptProgress(deliveredUpTo: 1, deliveredAt: 17)
        for (mailbox, facts) in [(name.to, held), (name.sender, emitted)] {
            guard case .send(node, .request(let request)) = actions.first, case .ask(let question) = request.kind else {
                Issue.record("no question was sent: \(actions)")
                return
            }
            #expect(question.mailbox == mailbox)
            actions = []
            shard.peerSent(
                .reply(GatewayReply(token: question.token, kind: .facts(facts))), from: node, now: now, into: &actions)
        }
        guard case .mailboxAnswer(token: 7, .status(let status?)) = actions.first, let reader = status.readers.first
        else {
            Issue.record("no status: \(actions)")
            return
        }
        #expect(reader.isDelivered && reader.deliveredBy == 0)
    }

    @Test mutating func `a message's status says who has it, and by when`() {
        let one = cluster.connect(alice, 1)
        #expect(status(1) == .nothing)
        for number in 1...3 as ClosedRange<StreamNumber> { cluster.send(number, to: "bob", from: one) }
        #expect(status(3) == .reader([false, false], [0, 0]))
        #expect(status(4) == .nothing)
        #expect(status(1, device: 2) == .nothing)
        let reader = cluster.connect(bob, 9, at: 1)
        let key = StreamKey(device: 1, stream: 1)
        cluster.wallTime = 1_700_000_005_000
        cluster.say(.ack(key, upTo: 2), reader)
        cluster.wallTime = 1_700_000_009_000
        cluster.say(.read(from: "alice", key, upTo: 1), reader)
        #expect(status(1) == .reader([true, true], [1_700_000_005_000, 1_700_000_009_000]))
        #expect(status(2) == .reader([true, false], [1_700_000_005_000, 0]))
        #expect(status(3) == .reader([false, false], [0, 0]))
        cluster.say(.ack(key, upTo: 3), reader)
        #expect(status(1) == .reader([true, true], [1_700_000_009_000, 1_700_000_009_000]), "an upper bound")
    }
}
