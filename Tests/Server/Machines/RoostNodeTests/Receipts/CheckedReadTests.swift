import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// A `read` of a message from an earlier connection counts after the owners have checked it.
@Suite struct CheckedReadTests {
    @Test func `a read counts although only a slow owner knows its message`() throws {
        var cluster = try ShardCluster(nodes: 3, shards: 1)
        for name in ["alice", "bob"] { try cluster.register(name) }
        let (key, bob) = (StreamKey(device: ShardCluster.onlyDevice, stream: 1), try #require(Address("bob")))
        let mark = ReplicaRecord.watermark(
            .init(
                user: bob, by: .device(ShardCluster.onlyDevice), key: key, sender: try #require(Address("alice")),
                upTo: 1))
        try cluster.replay(mark, of: bob, node: 2)
        cluster.begin()
        cluster.setSlow(2, true)
        let reader = try cluster.connect("bob", node: 0)
        cluster.say(.read(from: "alice", key, upTo: 1), reader)
        cluster.pass(.seconds(1))
        cluster.setSlow(2, false)
        cluster.pass(.seconds(3))
        #expect(cluster.errors(reader).isEmpty)
        #expect(cluster.receipts(try cluster.connect("alice", node: 0)).last?.readUpTo == 1)
    }

    @Test func `a read whose check times out is checked again`() throws {
        var cluster = try ShardCluster(nodes: 3, shards: 1)
        for name in ["alice", "bob"] { try cluster.register(name) }
        cluster.begin()
        let key = StreamKey(device: ShardCluster.onlyDevice, stream: 1)
        let (alice, first) = (try cluster.connect("alice", node: 0), try cluster.connect("bob", node: 2))
        cluster.send(1, to: "bob", from: alice)
        cluster.say(.ack(key, upTo: 1), first)
        cluster.pass(.seconds(3))
        cluster.leave(first)
        let bob = try cluster.connect("bob", node: 2)
        cluster.cut = [2]
        cluster.say(.read(from: "alice", key, upTo: 1), bob)
        cluster.pass(.seconds(12))
        #expect(cluster.receipts(alice).last?.readUpTo == 0)
        cluster.cut = []
        cluster.pass(.seconds(2))
        #expect(cluster.receipts(alice).last?.readUpTo == 1)
    }
}
