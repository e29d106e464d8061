import RoostCore
import RoostFrames
import RoostRegisters
import Testing

/// Senders learn from the nodes that a device chain is longer than the one for which they have encrypted.
@Suite struct StaleKeysTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let sender: ShardCluster.Client

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [1, 2])
        sender = cluster.connect(alice, 1)
        _ = cluster.received(sender)
    }

    /// Publishes a chain that lists device 1, or 1 and 2.
    private mutating func publish(_ count: Int, of user: UserName) throws {
        let first = try #require(ChainEntry(unsigned: 1, 1, after: ChainEntry.start(of: user)))
        let second = try #require(ChainEntry(unsigned: 1, 2, after: first.hash))
        let change = KeysChange(of: user, .append(Array([first, second][..<count]), at: 0))
        guard case .value = cluster.ask(.change(Address(user).part(PublishedKeys.part), .keys(change))) else {
            Issue.record("the chain of \(user) was not published")
            return
        }
    }

    private mutating func send(_ number: StreamNumber, seen own: UInt32, _ other: UInt32, isRetry: Bool = false) {
        let content = MessageContent(body: [UInt8(number.rawValue), UInt8(other)])
        let seen = SeenKeys(own: own, other: other)
        cluster.say(
            .send(.init(to: "bob", stream: 1, number: number, content: content, isRetry: isRetry, seen: seen)), sender)
    }

    /// The lengths in the only frame that the sender got since the last call, which must be this error.
    private mutating func staleKeys() -> SeenKeys? {
        let frames = cluster.received(sender)
        guard frames.count == 1, case .error(let error) = frames[0], error.code == .staleKeys else {
            Issue.record("heard \(frames)")
            return nil
        }
        return error.seen
    }

    @Test mutating func `a message for an older chain of the recipient does not use up its number`() throws {
        try publish(2, of: bob)
        send(1, seen: 0, 1)
        #expect(staleKeys() == SeenKeys(own: 0, other: 2))
        #expect(cluster.pending == [0, 0, 0])
        send(1, seen: 0, 2)
        #expect(cluster.received(sender) == [.sent(to: Address(bob), stream: 1, upTo: 1)])
        let reader = cluster.connect(bob, 2, at: 1)
        #expect(cluster.messages(reader) == [1])
    }

    @Test mutating func `a sender learns of a new device of its own account once`() throws {
        send(1, seen: 0, 0)
        #expect(cluster.received(sender) == [.sent(to: Address(bob), stream: 1, upTo: 1)])
        try publish(1, of: alice)
        send(2, seen: 0, 0)
        #expect(staleKeys() == SeenKeys(own: 1, other: 0))
        send(2, seen: 0, 0)
        #expect(
            cluster.received(sender) == [.sent(to: Address(bob), stream: 1, upTo: 2)], "an undecided change ends here")
    }

    @Test mutating func `a retry is never refused, because its bytes must stay the same`() throws {
        try publish(2, of: bob)
        send(1, seen: 0, 1, isRetry: true)
        #expect(cluster.received(sender) == [.sent(to: Address(bob), stream: 1, upTo: 1)])
    }
}
