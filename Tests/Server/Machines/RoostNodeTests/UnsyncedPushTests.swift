import RoostCore
import RoostFrames
import RoostNode
import Testing

/// A reader who is online does not wait for the disks. The sender does.
@Suite struct UnsyncedPushTests {
    private var cluster: ShardCluster
    private let group = Address(group: 7)
    private let alice: ShardCluster.Client
    private let carol: ShardCluster.Client

    init() throws {
        cluster = try ShardCluster(nodes: 3, shards: 1)
        for name in ["alice", "bob", "carol"] { try cluster.register(name) }
        try cluster.register(group: group, of: ["alice", "carol"])
        cluster.begin()
        alice = try cluster.connect("alice", node: 0)
        carol = try cluster.connect("carol", node: 2)
        cluster.pass(.seconds(1))
        for client in [alice, carol] { _ = cluster.received(client) }
    }

    private mutating func senders(of reader: ShardCluster.Client) -> [Address] {
        cluster.received(reader).compactMap { if case .message(let message) = $0 { message.from } else { nil } }
    }

    @Test mutating func `a message arrives before the sync and only once, and is sent after it`() throws {
        let bob = try cluster.connect("bob", node: 1)
        cluster.setLogs(.hanging)
        cluster.send(1, to: "bob", from: alice)
        #expect(cluster.messages(bob) == [1])
        #expect(cluster.received(alice).isEmpty)
        cluster.setLogs(.working)
        #expect(cluster.received(alice) == [.sent(to: bob.user, stream: 1, upTo: 1)])
        cluster.pass(.seconds(2))
        #expect(cluster.messages(bob).isEmpty)
    }

    @Test mutating func `a message that found the window full arrives with the sync`() throws {
        let bob = try cluster.connect("bob", node: 1, window: 1)
        cluster.setLogs(.hanging)
        cluster.send(1, to: "bob", from: alice)
        cluster.say(.send(.init(to: "bob", stream: 2, number: 1, body: [2])), carol)
        cluster.say(.ack(StreamKey(device: ShardCluster.onlyDevice, stream: 1), upTo: 1), bob)
        #expect(senders(of: bob) == [alice.user])
        cluster.setLogs(.working)
        #expect(senders(of: bob) == [carol.user])
    }

    @Test mutating func `a message that the log has refused does not hide the next one`() throws {
        let bob = try cluster.connect("bob", node: 1)
        cluster.setLogs(.refusing)
        cluster.send(1, to: "bob", from: alice)
        #expect(cluster.errors(alice) == [.overloaded])
        cluster.setLogs(.working)
        cluster.say(.send(.init(to: "bob", stream: 2, number: 1, body: [2])), carol)
        #expect(senders(of: bob) == [alice.user, carol.user])
    }

    @Test mutating func `a person with two devices waits for the sync`() throws {
        let dave = try cluster.createUser("dave", devices: [1, 2])
        let phone = cluster.connect(dave, 1, at: 1)
        cluster.setLogs(.hanging)
        cluster.send(1, to: "dave", from: alice)
        #expect(cluster.messages(phone).isEmpty)
        cluster.setLogs(.working)
        #expect(cluster.messages(phone) == [1])
    }

    @Test mutating func `a group's message arrives before the members' mailboxes are synced`() {
        cluster.send(1, to: group.text, from: alice)
        _ = cluster.received(carol)
        cluster.setLogs(.hanging)
        cluster.send(2, to: group.text, from: alice)
        // The first sync is that of the group's mailbox, the second that of the number.
        cluster.syncOnce()
        #expect(senders(of: carol).isEmpty)
        cluster.syncOnce()
        #expect(senders(of: carol) == [group])
    }
}
