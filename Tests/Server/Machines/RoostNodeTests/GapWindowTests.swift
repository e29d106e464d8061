import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import Testing

/// The only node has messages 2 to 9 of a stream, but not the first one. The reader's window is smaller than that.
@Suite struct GapWindowTests {
    private var cluster: ShardCluster
    private let bob: ShardCluster.Client
    private let key = StreamKey(device: 77, stream: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 1, shards: 1)
        for name in ["alice", "bob", "carol"] { try cluster.register(name) }
        cluster.begin()
        bob = try cluster.connect("bob", node: 0, window: 2)
        try store(2...9)
        cluster.pass(.seconds(1))
        try #require(cluster.messages(bob).isEmpty)
    }

    private mutating func store(_ numbers: ClosedRange<UInt64>, on stream: StreamKey? = nil) throws {
        let messages = numbers.map {
            ReplicaRequest.Replicate.Entry(
                number: StreamNumber(unchecked: $0), bodyHash: $0, sentAt: 0, isRetry: true, body: [0, 1])
        }
        let batch = ReplicaRequest.Replicate(
            token: 0, recipient: bob.user, sender: try #require(Address("alice")), key: stream ?? key,
            messages: messages)
        let (slot, node) = (cluster.ring.slot(of: bob.user), cluster.ids[0])
        let request = ReplicaRequest(slot: slot, version: cluster.ring.version(of: slot), kind: .replicate(batch))
        cluster.act(at: 0) { $0.peerSent(.request(request), from: node, now: $1, into: &$2) }
    }

    @Test mutating func `messages behind a gap do not hold up other streams`() throws {
        let carol = try cluster.connect("carol", node: 0)
        cluster.send(1, to: "bob", from: carol)
        #expect(cluster.messages(bob) == [1])
    }

    @Test mutating func `a message that the log was reading when its gap was found takes no room`() throws {
        let carol = try cluster.connect("carol", node: 0)
        cluster.send(1, to: "bob", from: carol)
        let first = cluster.received(bob).compactMap { if case .message(let message) = $0 { message.key } else { nil } }
        let ack = ClientFrame.ack(try #require(first.first), upTo: 1)
        try store(2...4, on: StreamKey(device: 78, stream: 1))
        cluster.withHangingReads { [bob] cluster in
            cluster.say(ack, bob)
            cluster.pass(.seconds(1))
        }
        for number in [2, 3] as [StreamNumber] { cluster.send(number, to: "bob", from: carol) }
        #expect(cluster.messages(bob) == [2, 3])
    }

    @Test mutating func `all messages behind a gap arrive once it is filled`() throws {
        try store(1...1)
        var received: [StreamNumber] = []
        for _ in 0..<10 {
            received += cluster.messages(bob)
            cluster.say(.ack(key, upTo: received.last ?? 0), bob)
            cluster.pass(.milliseconds(50))
        }
        #expect(received == [1, 2, 3, 4, 5, 6, 7, 8, 9])
    }
}
