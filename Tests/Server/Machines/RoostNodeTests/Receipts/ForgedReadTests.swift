import RoostCore
import RoostFrames
import RoostNode
import Testing

/// A `read` names the sender of the messages. The owners know the real one.
@Suite("Forged reads")
struct ForgedReadTests {
    private var cluster: ShardCluster
    private let bob: UserName
    private let fromAlice = StreamKey(device: 1, stream: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        _ = try cluster.createUser("alice", devices: [1])
        _ = try cluster.createUser("carol", devices: [3])
        bob = try cluster.createUser("bob", devices: [9])
    }

    private var records: Int { cluster.logged.values.reduce(0) { $0 + $1.count } }

    @Test(arguments: ["carol", "nobody"])
    mutating func `only the sender is told of a read, and nothing is kept for others`(from name: String) throws {
        let (alice, carol) = (try #require(UserName("alice")), try #require(UserName("carol")))
        let (sender, stranger) = (cluster.connect(alice, 1), cluster.connect(carol, 3, at: 1))
        cluster.send(1, to: "bob", from: sender)
        let first = cluster.connect(bob, 9, at: 2)
        cluster.say(.ack(fromAlice, upTo: 1), first)
        cluster.leave(first)
        // The session has to ask for what the device stored on an earlier connection.
        let reader = cluster.connect(bob, 9, at: 2)
        _ = (cluster.received(reader), cluster.received(stranger), cluster.received(sender))
        let before = records
        cluster.say(.read(from: name, fromAlice, upTo: 1), reader)
        #expect(cluster.errors(reader) == [.badAck])
        #expect(cluster.received(stranger).isEmpty)
        #expect(records == before)
        cluster.say(.read(from: "alice", fromAlice, upTo: 1), reader)
        cluster.wait(milliseconds: 100)
        #expect(cluster.receipts(sender).map(\.readUpTo) == [1], "an honest one still counts")
    }
}
