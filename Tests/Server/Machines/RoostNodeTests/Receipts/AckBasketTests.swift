import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// When a client's acks and reads leave its gateway.
@Suite("Basket of acks")
struct AckBasketTests {
    private var cluster: ShardCluster
    private let group = Address(group: 7)
    private let fromAlice = StreamKey(device: 9, stream: 7)
    private let fromGroup = StreamKey.ofGroup(Address(group: 7), since: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 3, shards: 1)
        for name in ["alice", "bob", "carol"] { try cluster.register(name, sharesReads: name != "carol") }
        try cluster.register(group: group, of: ["alice", "bob", "carol"])
        cluster.begin()
    }

    /// Connects a reader, and lets alice send it messages.
    private mutating func reader(
        _ name: String = "bob", of count: Int, to recipient: String, bytes: Int = 1, window: Int = 0
    ) throws -> ShardCluster.Client {
        let (alice, reader) = (
            try cluster.connect("alice", node: 0), try cluster.connect(name, node: 1, window: window)
        )
        cluster.pass(.seconds(1))
        for number in 1...count {
            let body = [UInt8](repeating: 1, count: bytes)
            cluster.say(
                .send(.init(to: recipient, stream: 7, number: StreamNumber(clamping: number), body: body)), alice)
        }
        return reader
    }

    /// The receipts that have left since the last call, as "delivered read".
    private mutating func receipts() -> [String] {
        var texts: [String] = []
        for case .request(let request) in exchange(&cluster.messages, with: []) {
            guard case .receipt(let receipt, _) = request.kind else { continue }
            let text = "\(receipt.progress.deliveredUpTo) \(receipt.progress.readUpTo)"
            if texts.last != text { texts.append(text) }
        }
        return texts
    }

    @Test mutating func `the first ack leaves at once, and those right after it leave as one`() throws {
        let bob = try reader(of: 3, to: "bob")
        cluster.say(.ack(fromAlice, upTo: 1), bob)
        #expect(receipts() == ["1 0"])
        cluster.say(.ack(fromAlice, upTo: 2), bob)
        cluster.say(.read(from: "alice", fromAlice, upTo: 2), bob)
        cluster.say(.ack(fromAlice, upTo: 3), bob)
        #expect(receipts() == [])
        cluster.pass(.milliseconds(40))
        #expect(receipts() == ["3 2"])
    }

    @Test mutating func `on an idle loop only the acks of groups wait`() throws {
        let bob = try reader(of: 2, to: "bob")
        cluster.act(at: 1) { machine, _, _ in machine.setLoopIdle(true) }
        cluster.say(.ack(fromAlice, upTo: 1), bob)
        cluster.say(.ack(fromAlice, upTo: 2), bob)
        cluster.say(.ack(fromGroup, upTo: 1), bob)
        #expect(receipts() == ["1 0", "2 0"])
    }

    @Test mutating func `acks of a group's messages wait for half a second`() throws {
        let bob = try reader(of: 2, to: group.text)
        for number in 1...3 as ClosedRange<StreamNumber> { cluster.say(.ack(fromGroup, upTo: number), bob) }
        cluster.pass(.milliseconds(450))
        #expect(receipts() == [])
        cluster.pass(.milliseconds(50))
        #expect(receipts() == ["3 0"])
    }

    @Test(arguments: [("bob", ["2 2"], []), ("carol", [], ["2 0"])] as [(String, [String], [String])])
    mutating func `only a shared read makes a group's ack leave early`(name: String, early: [String], late: [String])
        throws
    {
        let reader = try reader(name, of: 1, to: group.text)
        cluster.say([.ack(fromGroup, upTo: 2), .read(from: group.text, fromGroup, upTo: 2)], reader)
        cluster.pass(.milliseconds(450))
        #expect(receipts() == early)
        cluster.pass(.milliseconds(50))
        #expect(receipts() == late)
    }

    @Test(arguments: [(1, 8), (60_000, 0)])
    mutating func `a backlog drains without waiting for the basket`(bytes: Int, window: Int) throws {
        let bob = try reader(of: 60, to: group.text, bytes: bytes, window: window)
        var received = cluster.numbers(bob).count
        #expect(received < 30, "the window is full")
        for number in 1...61 where number <= received {
            cluster.say(.ack(fromGroup, upTo: StreamNumber(clamping: number)), bob)
            received += cluster.numbers(bob).count
        }
        #expect(received == 61)
    }

    @Test(arguments: [false, true]) mutating func `acks leave before their session or node ends`(isNode: Bool) throws {
        let bob = try reader(of: 1, to: group.text)
        cluster.say(.ack(fromGroup, upTo: 2), bob)
        if isNode { cluster.drain(1) } else { cluster.leave(bob) }
        #expect(receipts() == ["2 0"])
        let again = try cluster.connect("bob", node: 2)
        cluster.pass(.seconds(1))
        #expect(cluster.numbers(again) == [])
    }
}
