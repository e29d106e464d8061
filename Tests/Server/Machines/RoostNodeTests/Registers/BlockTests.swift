import RoostCore
import RoostFrames
import RoostNode
import RoostRegisters
import RoostServerCore
import Testing

/// A blocked sender gets the usual answers, but nothing is delivered.
@Suite struct BlockTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let sender: ShardCluster.Client
    private let reader: ShardCluster.Client

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
        sender = cluster.connect(alice, 1, at: 0)
        reader = cluster.connect(bob, 2, at: 1)
        cluster.send(1, to: "bob", from: sender)
        #expect(cluster.messages(reader) == [1])
        cluster.say(.ack(StreamKey(device: 1, stream: 1), upTo: 1), reader)
        _ = cluster.received(sender)
    }

    private static func sent(_ number: StreamNumber, to: UserName) -> ServerFrame {
        .sent(to: Address(to), stream: 1, upTo: number)
    }

    @Test mutating func `nothing is delivered, the sender sees no difference, and the stream continues later`() {
        cluster.change(bob, .add(alice, .blocked))
        cluster.send(2, to: "bob", from: sender)
        cluster.send(3, to: "bob", from: sender)
        #expect(cluster.received(sender) == [Self.sent(2, to: bob), Self.sent(3, to: bob)])
        cluster.send(3, to: "bob", from: sender, isRetry: true)
        #expect(cluster.received(sender) == [Self.sent(3, to: bob)])
        cluster.say(.query(id: 7, to: "bob", stream: 1), sender)
        #expect(
            cluster.received(sender) == [
                .state(
                    .init(id: 7, to: Address(bob), stream: 1, heldUpTo: 3, deliveredUpTo: 1, readUpTo: 0))
            ])
        #expect(cluster.messages(reader).isEmpty)
        #expect(cluster.pending == [0, 0, 0])
        // New messages are delivered now, but never those sent during the block.
        cluster.change(bob, .remove(alice, .blocked))
        cluster.send(4, to: "bob", from: sender)
        #expect(cluster.received(sender) == [Self.sent(4, to: bob), dropped(upTo: 3)])
        #expect(cluster.messages(reader) == [4])
        cluster.say(.ack(StreamKey(device: 1, stream: 1), upTo: 4), reader)
        #expect(cluster.pending == [0, 0, 0])
        let later = cluster.connect(bob, 2, at: 2)
        #expect(cluster.messages(later).isEmpty)
        // A new connection of the sender continues at the right number.
        let again = cluster.connect(alice, 1, at: 2)
        cluster.send(5, to: "bob", from: again)
        #expect(cluster.received(again).contains(Self.sent(5, to: bob)))
        #expect(cluster.messages(later) == [5])
    }

    @Test mutating func `the other direction and other senders are not affected`() throws {
        let carol = try cluster.createUser("carol", devices: [3])
        cluster.change(bob, .add(alice, .blocked))
        let other = cluster.connect(carol, 3)
        _ = cluster.received(other)
        cluster.send(1, to: "bob", from: other)
        #expect(cluster.messages(reader) == [1])
        cluster.send(1, to: "alice", from: reader)
        #expect(cluster.messages(sender) == [1])
    }

    @Test mutating func `an owner that does not know of the block gives up the messages it kept`() {
        cluster.setCut(true, 2)
        cluster.change(bob, .add(alice, .blocked))
        cluster.setCut(false, 2)
        cluster.send(2, to: "bob", from: sender)
        #expect(cluster.received(sender) == [Self.sent(2, to: bob)])
        #expect(cluster.pending == [0, 0, 0])
    }

    private func dropped(upTo: StreamNumber) -> ServerFrame {
        let numbers = NumberRuns([NumberRuns.Run(from: 2, upTo: upTo)].compactMap { $0 })
        let key = StreamKey(device: 1, stream: 1)
        return .receipt(.init(reader: Address(bob), key: key, deliveredUpTo: 1, readUpTo: 0, expired: numbers))
    }

    @Test mutating func `an owner that does not know that a block has ended drops nothing`() {
        cluster.change(bob, .add(alice, .blocked))
        cluster.send(2, to: "bob", from: sender)
        #expect(cluster.received(sender) == [Self.sent(2, to: bob)])
        cluster.setCut(true, 2)
        cluster.change(bob, .remove(alice, .blocked))
        cluster.setCut(false, 2)
        cluster.send(3, to: "bob", from: sender)
        #expect(cluster.received(sender) == [Self.sent(3, to: bob), dropped(upTo: 2)])
        #expect(cluster.messages(reader) == [3])
        #expect(cluster.pending == [1, 1, 0])
    }

    @Test mutating func `a recipient who is offline does not get the messages later either`() {
        cluster.change(bob, .add(alice, .blocked))
        cluster.send(2, to: "bob", from: sender)
        let later = cluster.connect(bob, 2, at: 0)
        let frames = cluster.received(later)
        #expect(frames.contains(.drained))
        #expect(!frames.contains { if case .message = $0 { true } else { false } })
    }
}
