import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostServerCore
import Testing

/// A sender learns of every message that its reader will not get, at the latest with a receipt that covers it.
@Suite struct LossReportTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private var sender: ShardCluster.Client
    private let key = StreamKey(device: 1, stream: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
        cluster.leads = [0, 0, 0]
        cluster.wait(milliseconds: 2000)
        sender = cluster.connect(alice, 1)
    }

    private mutating func edit(_ change: (inout ProfileEdit) -> Void) {
        var edit = ProfileEdit()
        change(&edit)
        cluster.change(bob, AccountChange.edit(edit))
    }

    /// Sends message 1, which expires, and message 2, which waits.
    private mutating func letFirstExpire() {
        let content = MessageContent(MessageHeader(lifetimeSeconds: 1), body: [1])
        cluster.say(.send(.init(to: "bob", stream: 1, number: 1, content: content)), sender)
        cluster.send(2, to: "bob", from: sender)
        cluster.wait(milliseconds: 5000)
    }

    @discardableResult
    private mutating func store(upTo number: StreamNumber) -> ShardCluster.Client {
        let reader = cluster.connect(bob, 2, at: 1)
        cluster.say(.ack(key, upTo: number), reader)
        cluster.wait(milliseconds: 3000)
        return reader
    }

    private mutating func statuses(of numbers: [StreamNumber]) -> [MessageStatus.Reader?] {
        numbers.map { number in
            let name = MessageName(sender: Address(alice), to: Address(bob), key: key, number: number)
            guard case .status(let status) = cluster.ask(.status(name)) else { return nil }
            return status?.readers.first
        }
    }

    @Test(arguments: [false, true])
    mutating func `a reader who hides presence reveals an expiry with the read that covers it`(restarts: Bool) throws {
        edit { $0.presence = .nobody }
        letFirstExpire()
        cluster.leave(store(upTo: 2))
        #expect(cluster.receipts(sender).isEmpty)
        if restarts {
            for node in 0..<3 { try cluster.restart(node) }
            sender = cluster.connect(alice, 1)
        }
        let reader = cluster.connect(bob, 2, at: 1)
        cluster.say(.read(from: "alice", key, upTo: 2), reader)
        cluster.wait(milliseconds: 100)
        let first = try #require(cluster.receipts(sender).first)
        #expect(first.readUpTo == 2 && [first].lost == [1])
        #expect(statuses(of: [1]).map { $0?.isDelivered } == [false])
    }

    @Test(arguments: [false, true])
    mutating func `a reader who stops hiding reveals an expiry with the delivery`(storesFirst: Bool) {
        edit { ($0.presence, $0.readReceipts) = (.nobody, false) }
        letFirstExpire()
        if storesFirst { cluster.leave(store(upTo: 2)) }
        edit { $0.presence = .everyone }
        if !storesFirst { store(upTo: 2) }
        #expect(cluster.receipts(sender).lost == [1])
        #expect(statuses(of: [1, 2]).map { $0?.isDelivered } == [false, true])
    }

    @Test mutating func `a request that expired is reported although its reader hides presence`() {
        edit { ($0.presence, $0.firstMessages) = (.nobody, .nobody) }
        letFirstExpire()
        cluster.change(bob, .accept(alice, at: 1))
        let reader = store(upTo: 2)
        cluster.say(.read(from: "alice", key, upTo: 2), reader)
        #expect(cluster.receipts(sender).lost == [1])
    }

    @Test mutating func `messages that a block has dropped are reported only with a later delivery`() {
        cluster.send(1, to: "bob", from: sender)
        cluster.change(bob, .add(alice, .blocked))
        #expect(cluster.ask(.drop(user: Address(bob), from: Address(alice))) == .erased)
        cluster.send(2, to: "bob", from: sender)
        cluster.change(bob, .remove(alice, .blocked))
        cluster.send(3, to: "bob", from: sender)
        #expect(cluster.receipts(sender).isEmpty)
        store(upTo: 3)
        #expect(Array(cluster.receipts(sender).prefix(1)).lost == [1, 2], "no second tick comes before the report")
        #expect(statuses(of: [1, 2, 3]).map { $0?.isDelivered } == [false, false, true])
    }

    @Test mutating func `the senders of a deleted account's waiting messages are told`() {
        cluster.send(1, to: "bob", from: sender)
        cluster.leave(store(upTo: 1))
        for number in [2, 3] as [StreamNumber] { cluster.send(number, to: "bob", from: sender) }
        cluster.change(bob, AccountChange.close)
        cluster.change(bob, AccountChange.delete)
        #expect(cluster.receipts(sender).lost == [2, 3])
        #expect(statuses(of: [1, 2, 4]).map { $0?.hasExpired } == [false, true, nil])
    }

    @Test mutating func `messages wait for the next device when the last one is removed`() throws {
        cluster.send(1, to: "bob", from: sender)
        cluster.change(bob, .removeDevice(2))
        cluster.wait(milliseconds: 3000)
        cluster.change(bob, .putDevice(.init(id: 3, secretHash: ShardCluster.token(bob, 3).secretHash, addedAt: 1)))
        let reader = cluster.connect(bob, 3)
        #expect(cluster.messages(reader) == [1])
    }

    @Test mutating func `a sender who returns after more than 30 days learns of an expiry`() {
        letFirstExpire()
        cluster.leave(sender)
        store(upTo: 2)
        cluster.wallTime = cluster.wallTime + .seconds(31 * 24 * 60 * 60)
        cluster.wait(milliseconds: 3000)
        sender = cluster.connect(alice, 1)
        #expect(cluster.receipts(sender).lost == [1])
    }

    @Test mutating func `a connected sender learns of more ranges than a receipt holds`() {
        let numbers = 1...StreamNumber(520)
        for number in numbers {
            let header = MessageHeader(lifetimeSeconds: UInt32(number.rawValue % 2))
            let content = MessageContent(header, body: [1])
            cluster.say(.send(.init(to: "bob", stream: 1, number: number, content: content)), sender)
        }
        cluster.wait(milliseconds: 5000)
        #expect(cluster.receipts(sender).lost == numbers.filter { $0.rawValue % 2 == 1 })
    }
}
