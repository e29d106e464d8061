import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import Testing

/// What a node gives a client that is connected.
@Suite struct ConnectedClientTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1, 2])
        bob = try cluster.createUser("bob", devices: [9])
    }

    /// Stores a message without a session, so that it can skip a number.
    private mutating func storeOnAllOwners(
        _ number: StreamNumber, from sender: UserName, device: DeviceID, to recipient: UserName
    ) {
        let (slot, gateway) = (cluster.ring.slot(of: Address(recipient)), cluster.ids[0])
        let batch = ReplicaRequest.Replicate(
            token: 5, recipient: Address(recipient), sender: Address(sender), key: StreamKey(device: device, stream: 1),
            messages: [.init(number: number, bodyHash: 1, sentAt: 1, isRetry: false, body: [0, 1])])
        let request = ReplicaRequest(slot: slot, version: cluster.ring.version(of: slot), kind: .replicate(batch))
        for node in 0..<3 {
            cluster.act(at: node) { $0.peerSent(.request(request), from: gateway, now: $1, into: &$2) }
        }
    }

    /// Regression: seed 5086.
    @Test mutating func `drained does not wait for a message that no owner has`() {
        cluster.send(1, to: "bob", from: cluster.connect(alice, 1))
        storeOnAllOwners(3, from: alice, device: 1, to: bob)
        cluster.setCut(true, 2)
        let reader = cluster.connect(bob, 9)
        cluster.wait(milliseconds: 3000)
        #expect(!cluster.received(reader).contains(.drained), "the silent owner may have it")
        cluster.setCut(false, 2)
        cluster.wait(milliseconds: 10_000)
        #expect(cluster.received(reader) == [.drained])
    }

    /// Regression: seed 26518.
    @Test mutating func `no message overtakes one that has failed together with its copy`() {
        let sender = cluster.connect(alice, 1)
        cluster.send(1, to: "bob", from: sender)
        for node in 1...2 { cluster.setCut(true, node) }
        cluster.send(2, to: "bob", from: sender)
        cluster.wait(milliseconds: 6000)
        #expect(cluster.errors(sender) == [.unavailable])
        for node in 1...2 { cluster.setCut(false, node) }
        cluster.send(3, to: "bob", from: sender)
        #expect(cluster.errors(sender) == [.givenUp])
    }

    /// Regression: seed 30595.
    @Test mutating func `owners that hold a message before the batch do not call its stream new`() {
        storeOnAllOwners(2, from: bob, device: 9, to: alice)
        cluster.send(3, to: "alice", from: cluster.connect(bob, 9))
        #expect(cluster.pending == [2, 2, 2])
    }

    @Test(arguments: 0..<3)
    mutating func `the backlog needs no fetch if the gateway's log is faster than the other owners`(node: Int) {
        let sender = cluster.connect(alice, 1)
        for number in 1...3 as ClosedRange<StreamNumber> { cluster.send(number, to: "bob", from: sender) }
        #expect(cluster.messages(cluster.connect(bob, 9, at: node)) == [1, 2, 3])
    }

    @Test mutating func `each session is told of all nodes, from another one on`() {
        let addresses = ["c:1", "c:2", "c:3"]
        for device in [1, 2, 1, 2] as [DeviceID] {
            let client = cluster.connect(alice, device)
            let first = Int(client.token.rawValue % 3)
            let reported = cluster.received(client).compactMap { frame -> [String]? in
                if case .welcome(let welcome) = frame { welcome.nodes } else { nil }
            }
            #expect(reported == [Array(addresses[first...] + addresses[..<first])])
        }
    }

    @Test mutating func `a message to oneself comes once to every device, the one that sent it among them`() {
        let (one, two) = (cluster.connect(alice, 1), cluster.connect(alice, 2, at: 1))
        cluster.send(1, to: "alice", from: one)
        for client in [one, two] {
            let messages = cluster.received(client).compactMap { frame -> ServerFrame.Message? in
                if case .message(let message) = frame { message } else { nil }
            }
            #expect(messages.map(\.key) == [StreamKey(device: 1, stream: 1)])
            #expect(messages.allSatisfy { $0.content.header.origin == nil })
        }
    }

    /// Four times 60,000 bytes leave room in the window, five do not.
    @Test mutating func `a client that acknowledges nothing is given no more bytes than fill its window`() {
        let (writer, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 9, at: 1, window: Limits.windowMax))
        let body = [UInt8](repeating: 7, count: 60_000)
        for number in 1...10 as ClosedRange<StreamNumber> {
            let content = MessageContent(MessageHeader(), body: body)
            cluster.say(.send(.init(to: "bob", stream: 1, number: number, content: content)), writer)
        }
        cluster.wait(milliseconds: 1000)
        #expect(cluster.messages(reader) == [1, 2, 3, 4, 5])
        cluster.say(.ack(StreamKey(device: 1, stream: 1), upTo: 5), reader)
        #expect(cluster.messages(reader).first == 6)
    }
}
