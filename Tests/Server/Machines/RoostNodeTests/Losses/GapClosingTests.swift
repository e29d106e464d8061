import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import Testing

/// The owners have the second message of a stream. The first one was never `sent`, and its sender stays away.
@Suite struct GapClosingTests {
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName
    private let key = StreamKey(device: 1, stream: 1)

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        var limits = MailboxLimits()
        limits.gapPatience = .seconds(8)
        cluster.setLimits(limits)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
    }

    private mutating func store(
        _ number: StreamNumber, for recipient: Address, in group: Address? = nil, at nodes: [Int] = [0, 1, 2]
    ) {
        let key = group.map { StreamKey.ofGroup($0, since: 1) } ?? key
        let body = MessageContent(body: [UInt8(number.rawValue)]).bytes
        let batch = ReplicaRequest.Replicate(
            token: 0, recipient: recipient, sender: group ?? Address(alice), key: key,
            messages: [.init(number: number, bodyHash: SHA256.hash64(body), sentAt: 1, isRetry: true, body: body)],
            listVersion: recipient.isGroup ? 1 : nil)
        let (slot, ids) = (cluster.ring.slot(of: recipient), cluster.ids)
        let request = ReplicaRequest(slot: slot, version: cluster.ring.version(of: slot), kind: .replicate(batch))
        for node in nodes {
            cluster.act(at: node) { $0.peerSent(.request(request), from: ids[node], now: $1, into: &$2) }
        }
    }

    @Test mutating func `the reader gets the later message, and both sides learn of the missing one`() {
        let reader = cluster.connect(bob, 2, at: 1)
        store(2, for: Address(bob))
        cluster.pass(.seconds(7))
        #expect(cluster.messages(reader).isEmpty)
        cluster.pass(.seconds(12))
        #expect(cluster.deliveries(reader).map { [$0.lostFrom, $0.number] } == [[1, 2]])
        let sender = cluster.connect(alice, 1)
        #expect(cluster.receipts(sender).lost == [1])
        cluster.send(1, to: "bob", from: sender, isRetry: true)
        #expect(cluster.errors(sender) == [.sequenceReused], "a lost number is never `sent`")
    }

    @Test mutating func `a group's order continues with the later message`() throws {
        let group = try cluster.createGroup(7, of: [alice, bob])
        let reader = cluster.connect(bob, 2, at: 1)
        store(2, for: group)
        cluster.pass(.seconds(20))
        #expect(cluster.deliveries(reader).dropFirst().map(\.content.body) == [[2]])
    }

    @Test mutating func `a member's gap that no restore explains is recorded as a loss`() throws {
        let group = try cluster.createGroup(7, of: [alice, bob])
        cluster.pass(.seconds(3))
        store(3, for: Address(bob), in: group)
        let reader = cluster.connect(bob, 2, at: 1)
        cluster.pass(.seconds(20))
        #expect(cluster.deliveries(reader).map { [$0.lostFrom, $0.number] } == [[0, 1], [2, 3]])
        #expect(cluster.losses.map(\.messages) == [[.init(sender: group, recipient: Address(bob), count: 1)]])
    }

    @Test mutating func `a message of a forgotten membership is neither delivered nor a loss`() {
        store(3, for: Address(bob), in: Address(group: 7))
        let reader = cluster.connect(bob, 2, at: 1)
        cluster.pass(.seconds(20))
        #expect(cluster.messages(reader).isEmpty)
        #expect(cluster.losses.isEmpty)
    }

    @Test mutating func `after a rewind, a member's gap is closed only when the sequence is done with it`() throws {
        try cluster.rewind()
        cluster.pass(.seconds(3))
        // A group from before the rewind would go on with much higher numbers, on another stream.
        let group = Address(group: 7)
        let made = Group.create(
            by: Address(alice), name: "hens", with: [Address(bob)], id: 1, at: cluster.wallTime + .days(1))
        _ = cluster.ask(.change(group, .group(.create(try made.get()))))
        cluster.wait(milliseconds: 3000)
        cluster.pass(.seconds(3))
        guard case .value(let stored) = cluster.ask(.read(group.part(.order))) else { throw CancellationError() }
        // Nothing wakes a sequencer, so this number stays in the window.
        let generation = try GroupOrder(decoding: stored).generation
        _ = cluster.ask(.change(group.part(.order), .order(.assign([.message(key, 1)], generation: generation))))
        store(3, for: Address(bob), in: group)
        let reader = cluster.connect(bob, 2, at: 1)
        cluster.pass(.seconds(20))
        #expect(cluster.deliveries(reader).map(\.number) == [1])
        _ = cluster.ask(.change(group.part(.order), .order(.finish(upTo: 2))))
        cluster.pass(.seconds(20))
        #expect(cluster.deliveries(reader).last.map { [$0.lostFrom, $0.number] } == [2, 3])
    }

    @Test(arguments: [false, true])
    mutating func `a message that one owner holds is not given up`(isReachable: Bool) {
        store(1, for: Address(bob), at: [2])
        store(2, for: Address(bob))
        cluster.setCut(!isReachable, 2)
        cluster.pass(.seconds(20))
        cluster.setCut(false, 2)
        cluster.link()
        cluster.pass(.seconds(5))
        let reader = cluster.connect(bob, 2, at: 1)
        cluster.pass(.seconds(1))
        #expect(cluster.messages(reader) == [1, 2])
    }

    @Test mutating func `owners that have promised refuse the number before it is lost`() {
        store(2, for: Address(bob))
        cluster.setCut(true, 2)
        cluster.pass(.seconds(12))
        let sender = cluster.connect(alice, 1)
        cluster.send(1, to: "bob", from: sender, isRetry: true)
        #expect(cluster.errors(sender) == [.sequenceReused])
    }

    @Test mutating func `no gap is closed beside a node of an earlier release`() {
        let old = cluster.ids[2]
        for node in 0..<3 { cluster.machines[node][0].nodeOffered([], by: old) }
        store(2, for: Address(bob))
        cluster.pass(.seconds(20))
        let (sender, reader) = (cluster.connect(alice, 1), cluster.connect(bob, 2, at: 1))
        cluster.send(1, to: "bob", from: sender, isRetry: true)
        cluster.pass(.seconds(1))
        #expect(cluster.messages(reader) == [1, 2])
    }
}
