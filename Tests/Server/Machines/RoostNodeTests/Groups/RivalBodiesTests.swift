import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import Testing

/// The owners of a group hold different bodies under one number.
@Suite struct RivalBodiesTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let group: Address

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
        group = try cluster.createGroup(7, of: [alice, bob])
    }

    /// Gives each node a body while no node hears another.
    private mutating func store(_ bodies: [UInt8]) {
        let slot = cluster.ring.slot(of: group)
        let gateway = cluster.ring.members[0].id
        for node in bodies.indices { cluster.setSlow(node, true) }
        for (node, body) in bodies.enumerated() {
            let bytes = MessageContent(MessageHeader(), body: [body]).bytes
            let batch = ReplicaRequest.Replicate(
                token: 77, recipient: group, sender: Address(bob), key: StreamKey(device: 2, stream: 1),
                messages: [.init(number: 1, bodyHash: SHA256.hash64(bytes), sentAt: 1, isRetry: false, body: bytes)],
                listVersion: 1)
            let request = ReplicaRequest(slot: slot, version: cluster.ring.version(of: slot), kind: .replicate(batch))
            cluster.act(at: node) { $0.peerSent(.request(request), from: gateway, now: $1, into: &$2) }
        }
    }

    private mutating func delivered(hearing nodes: [Int]) -> [[UInt8]] {
        for node in nodes { cluster.setSlow(node, false) }
        cluster.wait(milliseconds: 4000)
        let contents = cluster.deliveries(cluster.connect(alice, 1, at: nodes[0])).map(\.content.parts)
        return contents.filter { $0.0.kind == .plain }.map { Array($0.1) }
    }

    @Test(arguments: [[1, 9, 9], [9, 1, 9], [9, 9, 1]] as [[UInt8]])
    mutating func `members get the body of the majority`(bodies: [UInt8]) {
        store(bodies)
        #expect(delivered(hearing: [0, 1, 2]) == [[9]])
    }

    @Test mutating func `two owners that differ wait for the third`() {
        store([1, 9, 9])
        #expect(delivered(hearing: [0, 1]).isEmpty)
        #expect(delivered(hearing: [2]) == [[9]])
    }

    @Test mutating func `a stream goes on if no body can get a majority`() {
        store([1, 2, 3])
        #expect(delivered(hearing: [0, 1, 2]).count == 1)
    }
}
