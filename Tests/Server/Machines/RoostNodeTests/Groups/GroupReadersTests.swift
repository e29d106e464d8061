import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import Testing

/// The progress of a group's members, as reported by its owners.
@Suite("Readers of a group")
struct GroupReadersTests {
    private var cluster: ShardCluster
    private let group = Address(group: 7)
    private let alice: UserName
    private let bob: UserName
    private let carol: UserName

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
        carol = try cluster.createUser("carol", devices: [3])
        let list = Group.create(
            by: Address(alice), name: "hens", with: [Address(bob), Address(carol)], id: 1, at: 1)
        _ = cluster.ask(.change(group, .group(.create(try list.get()))))
        cluster.wait(milliseconds: 3000)
    }

    private mutating func readers(at index: Int = 0) -> [String] {
        guard case .readers(let readers) = cluster.ask(.readers(group), at: index) else { return ["?"] }
        return readers.map { "\($0.user) \($0.since) \($0.progress.deliveredUpTo) \($0.progress.readUpTo)" }.sorted()
    }

    /// Acks the group's messages for a client, and optionally reads them.
    private mutating func acknowledge(_ client: ShardCluster.Client, upTo number: StreamNumber, isReading: Bool = false)
    {
        let key = StreamKey.ofGroup(group, since: 1)
        cluster.say(.ack(key, upTo: number), client)
        if isReading { cluster.say(.read(from: group.text, key, upTo: number), client) }
        cluster.wait(milliseconds: 600)
    }

    @Test mutating func `every owner reports each member with receipts exactly once`() {
        let (one, two) = (cluster.connect(bob, 2), cluster.connect(carol, 3, at: 1))
        cluster.send(1, to: group.text, from: cluster.connect(alice, 1, at: 2))
        cluster.wait(milliseconds: 3000)
        #expect(readers().isEmpty)
        acknowledge(one, upTo: 2, isReading: true)
        acknowledge(two, upTo: 1)
        for index in 0..<3 { #expect(readers(at: index) == ["bob 1 2 2", "carol 1 1 0"]) }
    }

    @Test(arguments: 0..<3) mutating func `the others report what one owner has missed`(cut: Int) {
        let reader = cluster.connect(bob, 2, at: (cut + 1) % 3)
        acknowledge(reader, upTo: 1)
        cluster.setCut(true, cut)
        cluster.say(.read(from: group.text, .ofGroup(group, since: 1), upTo: 1), reader)
        cluster.setCut(false, cut)
        for index in 0..<3 { #expect(readers(at: index) == ["bob 1 1 1"]) }
    }

    @Test mutating func `removed members are not reported`() {
        let (one, two) = (cluster.connect(bob, 2), cluster.connect(carol, 3, at: 1))
        acknowledge(one, upTo: 1)
        acknowledge(two, upTo: 1)
        #expect(readers() == ["bob 1 1 0", "carol 1 1 0"])
        _ = cluster.ask(
            .change(group, .group(.edit(.remove([Address(carol)]), by: Address(alice), id: 2, at: 2))))
        cluster.wait(milliseconds: 3000)
        #expect(readers() == ["bob 1 1 0"])
    }

    @Test func `an owner reports the current members, without what devices know`() throws {
        let node = UniqueID(high: 1, low: 1)
        let member = Member(id: node, name: "n1", zone: "z", address: "a:1", clientAddress: "c:1")
        let ring = RingTable(try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: [member]))
        let slot = ring.slot(of: group)
        var list = try Group.create(
            by: Address(alice), name: "hens", with: [Address(bob), Address(carol)], id: 1, at: 1
        ).get()
        // This change is not sequenced yet, so the list still contains her membership.
        try list.make(.remove([Address(carol)]), by: Address(alice), id: 2, at: 2)
        let ballot = Ballot(round: 1, proposer: node)
        let progress = ReceiptProgress(
            deliveredUpTo: 4, readUpTo: 2, deliveredAt: 17, readAt: 19,
            known: [.init(device: 5, deliveredUpTo: 1, readUpTo: 1)])
        let records: [ReplicaRecord] =
            [.register(key: group, RegisterState(promised: ballot, accepted: ballot, value: list.encode()))]
            + [bob, carol].map {
                .receipt(.init(user: group, key: .ofGroup(group, since: 1), reader: Address($0), progress))
            }
        var shard = ShardMachine(node: node, nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
        for (place, record) in records.enumerated() {
            let logged = record.logRecord(slot: slot)
            try shard.replay(
                slot: slot, kind: logged.kind, head: logged.head, bodyBytes: 0,
                at: LogLocation(segment: 1, blockOffset: 0, index: UInt32(place)))
        }
        var actions: [ShardAction] = []
        shard.replayed(into: &actions)
        let now = Instant(nanoseconds: 1_000_000_000)
        shard.ringAdopted(ring, now: now, into: &actions)
        actions = []
        let question = ReplicaRequest(
            slot: slot, version: ring.version(of: slot), kind: .askReaders(token: 5, group: group))
        shard.peerSent(.request(question), from: node, now: now, into: &actions)
        let reported = GroupReader(user: Address(bob), since: 1, progress: progress.known(toNoneBut: []))
        #expect(
            actions.filter { if case .send = $0 { true } else { false } }
                == [.send(node, .reply(GatewayReply(token: 5, kind: .readers([reported]))))])
    }
}
