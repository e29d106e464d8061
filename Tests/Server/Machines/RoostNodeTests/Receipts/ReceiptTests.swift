import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// Which devices get receipts, and when they are repeated.
@Suite("Receipts")
struct ReceiptTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let fromAlice = StreamKey(device: 1, stream: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1, 2])
        bob = try cluster.createUser("bob", devices: [9])
    }

    private func receipt(_ deliveredUpTo: StreamNumber, _ readUpTo: StreamNumber) -> StreamReceipt {
        .init(reader: Address(bob), key: fromAlice, deliveredUpTo: deliveredUpTo, readUpTo: readUpTo)
    }

    private mutating func read(_ upTo: StreamNumber, by reader: ShardCluster.Client) {
        cluster.say(.ack(fromAlice, upTo: upTo), reader)
        cluster.say(.read(from: "alice", fromAlice, upTo: upTo), reader)
    }

    @Test mutating func `every device of the sender gets the receipt, whichever device sent the message`() {
        let (one, two) = (cluster.connect(alice, 1), cluster.connect(alice, 2, at: 1))
        let reader = cluster.connect(bob, 9, at: 2)
        cluster.send(1, to: "bob", from: one)
        cluster.say(.ack(fromAlice, upTo: 1), reader)
        #expect(cluster.receipts(one) == [receipt(1, 0)])
        #expect(cluster.receipts(two) == [receipt(1, 0)])
        cluster.say(.read(from: "alice", fromAlice, upTo: 1), reader)
        #expect(cluster.receipts(one) == [receipt(1, 1)])
        #expect(cluster.receipts(two) == [receipt(1, 1)])
    }

    @Test mutating func `a device that was away gets a receipt on each connection, until it confirms it`() {
        let one = cluster.connect(alice, 1)
        let reader = cluster.connect(bob, 9, at: 2)
        cluster.send(1, to: "bob", from: one)
        read(1, by: reader)
        for node in 0..<2 {
            let two = cluster.connect(alice, 2, at: node)
            #expect(cluster.receipts(two) == [receipt(1, 1)])
            cluster.leave(two)
        }
        var two = cluster.connect(alice, 2)
        cluster.say(.receiptsKnown([receipt(1, 0)]), two)
        cluster.leave(two)
        two = cluster.connect(alice, 2, at: 2)
        #expect(cluster.receipts(two) == [receipt(1, 1)], "it knows a part of it")
        cluster.say(.receiptsKnown([receipt(1, 1)]), two)
        cluster.leave(two)
        two = cluster.connect(alice, 2, at: 1)
        #expect(cluster.receipts(two).isEmpty)
        #expect(
            cluster.receipts(cluster.connect(alice, 1, at: 1)) == [receipt(1, 1)], "the other has confirmed nothing")
    }

    @Test mutating func `receipts are no longer sent after thirty days`() {
        let one = cluster.connect(alice, 1)
        cluster.send(1, to: "bob", from: one)
        read(1, by: cluster.connect(bob, 9))
        cluster.wallTime = cluster.wallTime + .days(30)
        #expect(cluster.receipts(cluster.connect(alice, 2)) == [receipt(1, 1)])
        cluster.wallTime = cluster.wallTime + .milliseconds(1)
        #expect(cluster.receipts(cluster.connect(alice, 2)).isEmpty)
    }

    private var receiptRecords: Int {
        cluster.logged.values.reduce(0) { count, records in
            count + records.count { if case .receipt = $0 { true } else { false } }
        }
    }

    @Test mutating func `confirmations are logged with later receipts, and separately only if there are none`() throws {
        let (one, two) = (cluster.connect(alice, 1), cluster.connect(alice, 2))
        let reader = cluster.connect(bob, 9)
        for number in 1...20 as ClosedRange<StreamNumber> {
            cluster.send(number, to: "bob", from: one)
            cluster.say(.ack(fromAlice, upTo: number), reader)
            for device in [one, two] { cluster.say(.receiptsKnown([receipt(number, 0)]), device) }
        }
        #expect(receiptRecords == 3 * 20)
        cluster.wait(milliseconds: 61_000)
        #expect(receiptRecords == 3 * 21)
        for index in 0..<3 { try cluster.restart(index) }
        #expect(cluster.receipts(cluster.connect(alice, 1)).isEmpty)
        #expect(cluster.receipts(cluster.connect(alice, 2)).isEmpty)
        cluster.wait(milliseconds: 61_000)
        #expect(receiptRecords == 3 * 21)
        // A confirmation that was logged with a receipt is not written again.
        let (first, again) = (cluster.connect(alice, 1), cluster.connect(bob, 9))
        for number in 21...22 as ClosedRange<StreamNumber> {
            cluster.send(number, to: "bob", from: first)
            cluster.say(.ack(fromAlice, upTo: number), again)
            if number == 21 { cluster.say(.receiptsKnown([receipt(number, 0)]), first) }
        }
        cluster.wait(milliseconds: 61_000)
        #expect(receiptRecords == 3 * 23)
    }

    @Test mutating func `a crash only undoes recent confirmations, and no receipts`() throws {
        let one = cluster.connect(alice, 1)
        let reader = cluster.connect(bob, 9)
        cluster.send(1, to: "bob", from: one)
        read(1, by: reader)
        cluster.say(.receiptsKnown([receipt(1, 1)]), one)
        for index in 0..<3 { try cluster.restart(index) }
        let again = cluster.connect(alice, 1)
        #expect(cluster.receipts(again) == [receipt(1, 1)])
    }

    @Test mutating func `an owner that missed a receipt gets it when the link is restored`() {
        let one = cluster.connect(alice, 1, at: 1)
        let reader = cluster.connect(bob, 9)
        cluster.send(1, to: "bob", from: one)
        _ = cluster.receipts(one)
        cluster.setCut(true, 0)
        read(1, by: reader)
        #expect(cluster.receipts(one).isEmpty)
        cluster.setCut(false, 0)
        cluster.link(0)
        #expect(cluster.receipts(one).last == receipt(1, 1))
    }

    @Test mutating func `repeated receipts are complete: a later delivery does not undo a read`() {
        let one = cluster.connect(alice, 1, at: 1)
        let reader = cluster.connect(bob, 9)
        for number in 1...2 as ClosedRange<StreamNumber> { cluster.send(number, to: "bob", from: one) }
        _ = cluster.receipts(one)
        cluster.setCut(true, 0)
        read(1, by: reader)
        cluster.say(.ack(fromAlice, upTo: 2), reader)
        cluster.setCut(false, 0)
        cluster.link(0)
        #expect(cluster.receipts(one).last == receipt(2, 1))
    }

    @Test mutating func `an owner forwards a receipt that it copied from another owner`() {
        let one = cluster.connect(alice, 1, at: 1)
        cluster.send(1, to: "bob", from: one)
        cluster.setCut(true, 1)
        // The reader's node fails, and its remembered receipts with it.
        let reader = cluster.connect(bob, 9)
        read(1, by: reader)
        #expect(cluster.receipts(one).isEmpty)
        cluster.setCut(false, 1)
        cluster.link(1, to: [2])
        cluster.wait(milliseconds: 5000)
        #expect(cluster.receipts(one).last == receipt(1, 1))
    }
}
