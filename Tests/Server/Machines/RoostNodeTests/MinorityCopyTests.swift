import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// Only node 2 has stored a message, and it answers last. The reader is at node 0.
@Suite struct MinorityCopyTests {
    private var cluster: ShardCluster
    private let bob: ShardCluster.Client

    init() throws {
        cluster = try ShardCluster(nodes: 3, shards: 1)
        for name in ["alice", "bob"] { try cluster.register(name) }
        cluster.begin()
        let alice = try cluster.connect("alice", node: 2)
        cluster.say(.send(.init(to: "bob", stream: 7, number: 1, body: [1])), alice)
        cluster.cut = [2]
        cluster.say(.send(.init(to: "bob", stream: 7, number: 2, body: [2])), alice)
        cluster.pass(.seconds(6))
        cluster.leave(alice)
        cluster.cut = []
        try #require(cluster.machines.map { $0[0].counts.pendingMessages } == [1, 1, 2])
        bob = try cluster.connect("bob", node: 0)
        cluster.setSlow(2, true)
    }

    private var received: [StreamNumber] {
        (cluster.frames[bob.token] ?? []).compactMap {
            if case .message(let message) = $0 { message.number } else { nil }
        }
    }

    private var fetchRequests: Int {
        cluster.messages.count {
            if case .request(let request) = $0, case .fetch = request.kind { true } else { false }
        }
    }

    @Test mutating func `a fetch that finds nothing at a majority waits for the last owner`() {
        cluster.pass(.milliseconds(400))
        #expect(received == [1])
        cluster.setSlow(2, false)
        #expect(received == [1, 2])
    }

    @Test mutating func `a silent owner holds up a fetch for only a moment`() {
        cluster.pass(.milliseconds(400))
        let first = fetchRequests
        cluster.pass(.seconds(2))
        #expect(first > 0 && fetchRequests > first)
    }
}
