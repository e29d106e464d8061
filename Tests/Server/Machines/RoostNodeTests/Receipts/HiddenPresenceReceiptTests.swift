import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostServerCore
import Testing

/// People who hide their presence do not reveal it through receipts either.
@Suite struct HiddenPresenceReceiptTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let fromAlice = StreamKey(device: 1, stream: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
    }

    private mutating func show(to audience: Audience, reads: Bool = true) {
        var edit = ProfileEdit()
        (edit.presence, edit.readReceipts) = (audience, reads)
        cluster.change(bob, AccountChange.edit(edit))
    }

    /// The receipts that alice gets when bob's device stores a message and when bob reads it.
    private mutating func reported(_ number: StreamNumber, _ one: ShardCluster.Client, _ reader: ShardCluster.Client)
        -> [[StreamNumber]]
    {
        cluster.send(number, to: "bob", from: one)
        _ = cluster.receipts(one)
        cluster.say(.ack(fromAlice, upTo: number), reader)
        let stored = cluster.receipts(one).last
        cluster.say(.read(from: "alice", fromAlice, upTo: number), reader)
        let read = cluster.receipts(one).last
        return [stored, read].map { receipt in receipt.map { [$0.deliveredUpTo, $0.readUpTo] } ?? [] }
    }

    /// Regression: seed 6058.
    @Test mutating func `an owner that wrongly says to hide stops no receipts`() {
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.reply(.settingsChanged(sharesReads: true, isOpen: false), by: 0, to: reader)
        #expect(reported(1, one, reader) == [[1, 0], [1, 1]])
    }

    @Test(arguments: [false, true]) mutating func `an owner that is out of date cannot end the hiding`(blocks: Bool) {
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.send(1, to: "bob", from: one)
        if blocks { cluster.change(bob, .add(alice, .blocked)) } else { show(to: .nobody) }
        cluster.reply(.settingsChanged(sharesReads: true, isOpen: true), by: 0, to: reader)
        cluster.say(.ack(fromAlice, upTo: 1), reader)
        #expect(cluster.receipts(one).isEmpty)
    }

    @Test mutating func `a read of the settings that began before the person hid does not end the hiding`() {
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.send(1, to: "bob", from: one)
        cluster.setSlow(1, true)
        cluster.reply(.settingsChanged(sharesReads: true, isOpen: false), by: 0, to: reader)
        show(to: .nobody)
        cluster.setSlow(1, false)
        cluster.say(.ack(fromAlice, upTo: 1), reader)
        #expect(cluster.receipts(one).isEmpty)
    }

    /// Regression: seed 211.
    @Test mutating func `a repeated read is reported although the owners know it`() {
        show(to: .nobody, reads: false)
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        #expect(reported(1, one, reader) == [[], []])
        cluster.leave(reader)
        show(to: .nobody)
        cluster.say(.read(from: "alice", fromAlice, upTo: 1), cluster.connect(bob, 2, at: 1))
        cluster.wait(milliseconds: 100)
        #expect(cluster.receipts(one).map(\.readUpTo) == [1])
    }

    @Test mutating func `withheld receipts are sent when the person stops hiding`() {
        show(to: .nobody)
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.send(1, to: "bob", from: one)
        cluster.say(.ack(fromAlice, upTo: 1), reader)
        #expect(cluster.receipts(one).isEmpty)
        show(to: .everyone)
        #expect(cluster.receipts(one).map(\.deliveredUpTo) == [1])
    }

    /// Regression: seed 75781.
    @Test(arguments: [0, 31_000])
    mutating func `owners send receipts for a while after the person has stopped hiding`(milliseconds: UInt64) {
        show(to: .nobody)
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.send(1, to: "bob", from: one)
        cluster.setSlow(1, true)
        show(to: .everyone)
        cluster.wait(milliseconds: milliseconds)
        cluster.say(.ack(fromAlice, upTo: 1), reader)
        cluster.leave(reader)
        cluster.setSlow(1, false)
        #expect(cluster.receipts(one).map(\.deliveredUpTo) == (milliseconds == 0 ? [1] : []))
    }

    /// Regression: seed 12180.
    @Test mutating func `a read is reported however long the gateway takes to learn that nothing is hidden`() {
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.send(1, to: "bob", from: one)
        cluster.setSlow(1, true)
        cluster.reply(.settingsChanged(sharesReads: true, isOpen: false), by: 0, to: reader)
        cluster.say([.ack(fromAlice, upTo: 1), .read(from: "alice", fromAlice, upTo: 1)], reader)
        cluster.wait(milliseconds: 35_000)
        #expect(cluster.receipts(one).isEmpty)
        cluster.setSlow(1, false)
        #expect(cluster.receipts(one).map(\.readUpTo) == [1])
    }

    @Test mutating func `a read of a message from an earlier connection is reported after a wrong hint`() {
        let (one, earlier) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.send(1, to: "bob", from: one)
        cluster.say(.ack(fromAlice, upTo: 1), earlier)
        cluster.leave(earlier)
        let reader = cluster.connect(bob, 2, at: 1)
        _ = cluster.receipts(one)
        // The read waits in the basket while the hint arrives.
        cluster.say(.read(from: "alice", fromAlice, upTo: 1), reader)
        cluster.setSlow(1, true)
        cluster.reply(.settingsChanged(sharesReads: true, isOpen: false), by: 0, to: reader)
        cluster.wait(milliseconds: 1000)
        #expect(cluster.receipts(one).isEmpty)
        cluster.setSlow(1, false)
        #expect(cluster.receipts(one).map(\.readUpTo) == [1])
    }

    @Test mutating func `a stranger gets no receipt until the person reads the message and shares reads`() {
        show(to: .contacts)
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        #expect(reported(1, one, reader) == [[], [1, 1]])
        cluster.change(bob, .add(alice, .contacts))
        #expect(reported(2, one, reader) == [[2, 1], [2, 2]], "a contact may know")
        cluster.change(bob, .remove(alice, .contacts))
        show(to: .nobody, reads: false)
        #expect(reported(3, one, reader) == [[], []])
        show(to: .everyone, reads: false)
        #expect(reported(4, one, reader) == [[4, 2], []])
    }

    @Test mutating func `a blocked sender gets no more receipts`() {
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.send(1, to: "bob", from: one)
        cluster.say(.ack(fromAlice, upTo: 1), reader)
        cluster.change(bob, .add(alice, .blocked))
        _ = cluster.receipts(one)
        cluster.say(.read(from: "alice", fromAlice, upTo: 1), reader)
        #expect(cluster.receipts(one).isEmpty)
    }

    @Test mutating func `queries do not reveal it either`() {
        show(to: .nobody, reads: false)
        let (one, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        _ = reported(1, one, reader)
        cluster.say(.query(id: 1, to: "bob", stream: 1), one)
        let states = cluster.received(one).compactMap { frame in
            if case .state(let state) = frame { return state }
            return nil as ServerFrame.StreamState?
        }
        #expect(states.map(\.deliveredUpTo) == [0])
        let name = MessageName(sender: Address(alice), to: Address(bob), key: fromAlice, number: 1)
        guard case .status(let status?) = cluster.ask(.status(name)) else {
            Issue.record("no status")
            return
        }
        #expect(status.readers.map(\.isDelivered) == [false])
    }

    @Test mutating func `a reaction that expires after a second does not reveal who is online`() {
        show(to: .nobody)
        cluster.leads = [0, 0, 0]
        cluster.wait(milliseconds: 2000)
        let one = cluster.connect(alice, 1)
        func probe(_ number: StreamNumber) -> ClientFrame {
            let header = MessageHeader(
                kind: .reaction, about: MessageReference(key: fromAlice, number: 1), lifetimeSeconds: 1)
            return .send(.init(to: "bob", stream: 1, number: number, content: MessageContent(header, body: [1])))
        }
        cluster.say(probe(1), one)
        cluster.wait(milliseconds: 5000)
        #expect(cluster.receipts(one).isEmpty, "the person is offline")
        let reader = cluster.connect(bob, 2, at: 1)
        cluster.say(.ack(fromAlice, upTo: 1), reader)
        cluster.say(probe(2), one)
        cluster.say(.ack(fromAlice, upTo: 2), reader)
        cluster.wait(milliseconds: 5000)
        #expect(cluster.receipts(one).isEmpty, "the person is online")
    }
}
