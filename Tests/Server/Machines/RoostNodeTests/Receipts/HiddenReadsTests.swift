import RoostCore
import RoostFrames
import RoostRegisters
import Testing

/// People who hide their own reads, and what they see of others.
@Suite("Hidden reads")
struct HiddenReadsTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let fromAlice = StreamKey(device: 1, stream: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [9])
    }

    private mutating func share(_ isShared: Bool, _ name: UserName) {
        var edit = ProfileEdit()
        edit.readReceipts = isShared
        cluster.change(name, AccountChange.edit(edit))
    }

    /// Alice sends the next message and bob reads it. Returns bob's progress as shown to alice.
    private mutating func talk(_ number: StreamNumber, _ one: ShardCluster.Client, _ reader: ShardCluster.Client)
        -> [StreamNumber]
    {
        cluster.send(number, to: "bob", from: one)
        cluster.say(.ack(fromAlice, upTo: number), reader)
        cluster.say(.read(from: "alice", fromAlice, upTo: number), reader)
        let last = cluster.receipts(one).last
        return [last?.deliveredUpTo ?? 0, last?.readUpTo ?? 0]
    }

    @Test mutating func `hidden reads count only as delivered, on existing and on new connections`() {
        let one = cluster.connect(alice, 1)
        var reader = cluster.connect(bob, 9, at: 1)
        #expect(talk(1, one, reader) == [1, 1])
        share(false, bob)
        #expect(talk(2, one, reader) == [2, 1])
        cluster.leave(reader)
        reader = cluster.connect(bob, 9, at: 2)
        #expect(talk(3, one, reader) == [3, 1])
        share(true, bob)
        #expect(talk(4, one, reader) == [4, 4])
    }

    @Test
    mutating func `a read of a message that is not stored yet is ignored, and one of an unknown message is refused`() {
        let one = cluster.connect(alice, 1)
        for number in 1...3 as ClosedRange<StreamNumber> { cluster.send(number, to: "bob", from: one) }
        let reader = cluster.connect(bob, 9, at: 1, window: 1)
        #expect(cluster.messages(reader) == [1])
        func codes() -> [ErrorCode] {
            cluster.received(reader).compactMap { if case .error(let error) = $0 { error.code } else { nil } }
        }
        for (upTo, expected) in [(3, []), (4, [.badAck]), (0, [.badAck])] as [(StreamNumber, [ErrorCode])] {
            cluster.say(.read(from: "alice", fromAlice, upTo: upTo), reader)
            #expect(codes() == expected, "up to \(upTo)")
        }
        #expect(cluster.receipts(one).allSatisfy { $0.readUpTo == 0 })
    }

    @Test mutating func `people who hide their own reads see no others, neither in receipts nor in answers`() {
        var one = cluster.connect(alice, 1)
        let reader = cluster.connect(bob, 9, at: 1)
        #expect(talk(1, one, reader) == [1, 1])
        share(false, alice)
        #expect(talk(2, one, reader) == [2, 0])
        cluster.leave(one)
        one = cluster.connect(alice, 1, at: 2)
        #expect(talk(3, one, reader) == [3, 0])
        cluster.say(.query(id: 1, to: "bob", stream: 1), one)
        let states = cluster.received(one).compactMap { frame in
            if case .state(let state) = frame { return state.readUpTo }
            return nil as StreamNumber?
        }
        #expect(states == [0])
        share(true, alice)
        #expect(talk(4, one, reader) == [4, 4])
    }

    @Test mutating func `a lost notice of changed settings is repeated at the next subscription`() {
        let one = cluster.connect(alice, 1)
        let reader = cluster.connect(bob, 9, at: 1)
        #expect(talk(1, one, reader) == [1, 1])
        // The session's node is cut off while the account changes.
        cluster.setCut(true, 1)
        share(false, bob)
        cluster.setCut(false, 1)
        #expect(talk(2, one, reader) == [2, 2])
        cluster.link(1)
        #expect(talk(3, one, reader) == [3, 2])
    }

    @Test mutating func `a receipt whose reads are hidden is not sent again`() {
        share(false, alice)
        var one = cluster.connect(alice, 1)
        #expect(talk(1, one, cluster.connect(bob, 9)) == [1, 0])
        let key = fromAlice
        cluster.say(
            .receiptsKnown([.init(reader: Address(bob), key: key, deliveredUpTo: 1, readUpTo: 0)]), one)
        cluster.leave(one)
        one = cluster.connect(alice, 1)
        #expect(cluster.receipts(one).isEmpty)
        share(true, alice)
        #expect(cluster.receipts(cluster.connect(alice, 1)).map(\.readUpTo) == [1])
    }
}
