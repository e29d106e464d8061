import RoostCore
import RoostFrames
import RoostNode
import Testing

/// Messages that a person has read on one device are not new on the others.
@Suite struct ReadElsewhereTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let fromAlice = StreamKey(device: 1, stream: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [8, 9])
    }

    private mutating func reads(_ client: ShardCluster.Client) -> [ServerFrame] {
        cluster.received(client).filter { if case .read = $0 { true } else { false } }
    }

    private func read(_ upTo: StreamNumber) -> ServerFrame { .read(from: Address(alice), fromAlice, upTo: upTo) }

    @Test(arguments: 0..<3) mutating func `the other devices are told, wherever they are connected`(at index: Int) {
        let sender = cluster.connect(alice, 1)
        let (one, two) = (cluster.connect(bob, 8, at: 1), cluster.connect(bob, 9, at: index))
        for number in 1...2 as ClosedRange<StreamNumber> { cluster.send(number, to: "bob", from: sender) }
        for device in [one, two] { cluster.say(.ack(fromAlice, upTo: 2), device) }
        _ = (reads(one), reads(two))
        cluster.say(.read(from: "alice", fromAlice, upTo: 2), one)
        #expect(reads(two) == [read(2)])
        #expect(reads(one).isEmpty, "this device has reported it itself")
    }

    @Test mutating func `a device that reconnects learns which messages of its backlog were read`() {
        let sender = cluster.connect(alice, 1)
        let one = cluster.connect(bob, 8)
        for number in 1...3 as ClosedRange<StreamNumber> { cluster.send(number, to: "bob", from: sender) }
        cluster.say(.ack(fromAlice, upTo: 3), one)
        cluster.say(.read(from: "alice", fromAlice, upTo: 2), one)
        #expect(reads(cluster.connect(bob, 9, at: 2)) == [read(2)])
        #expect(reads(cluster.connect(bob, 8, at: 1)).isEmpty, "nothing is waiting for this device")
    }
}
