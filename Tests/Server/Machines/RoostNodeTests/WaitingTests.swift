import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// What an owner reports for push notifications after a restart.
@Suite struct WaitingTests {
    private let bob: UserName
    private let ring: RingTable
    private let owners: Owners

    init() throws {
        bob = try #require(UserName("bob"))
        let members = (1...3).map {
            Member(id: UniqueID(high: 1, low: $0), name: "n\($0)", zone: "z", address: "a:\($0)", clientAddress: "b:1")
        }
        ring = RingTable(try EpochRecord.first(clusterID: UniqueID(high: 9, low: 9), members: members))
        owners = ring.owners(of: ring.slot(of: Address(bob)))
    }

    /// An owner with three messages for bob, and no links yet. Message n is record n - 1 of its log.
    private func owner(_ place: Int, isSubscribed: Bool = true) throws -> ShardMachine {
        let (user, alice) = (Address(bob), try #require(Address("alice")))
        let account = Account(
            name: bob, password: .init(costLog2: 15, blockSize: 8, parallelism: 3, salt: [1], hash: [2]),
            devices: [.init(id: 1, secretHash: [1], addedAt: 1)])
        let ballot = Ballot(round: 1, proposer: owners[0])
        var records: [ReplicaRecord] = (1...3).map {
            .message(
                .init(
                    recipient: user, sender: alice, key: StreamKey(device: 9, stream: 1), number: $0, bodyHash: 0,
                    sentAt: WallTime(clamping: $0.rawValue)))
        }
        for (key, value) in [(user, account.encode()), (user.part("push"), isSubscribed ? [1] : [])] {
            records.append(.register(key: key, RegisterState(promised: ballot, accepted: ballot, value: value)))
        }
        var shard = ShardMachine(node: owners[place], nodeName: "n", shard: 0, random: SeededRandom(seed: 1))
        shard.watchWaiting(everybody: false)
        for (index, record) in records.map({ $0.logRecord(slot: ring.slot(of: user)) }).enumerated() {
            try shard.replay(
                slot: record.slot, kind: record.kind, head: record.head, bodyBytes: 1,
                at: LogLocation(segment: 1, blockOffset: 64, index: UInt32(index)))
        }
        var actions: [ShardAction] = []
        shard.replayed(into: &actions)
        shard.ringAdopted(ring, now: .zero, into: &actions)
        return shard
    }

    private func link(_ shard: inout ShardMachine, to place: Int, isUp: Bool = true) -> [WaitingEvent] {
        var actions: [ShardAction] = []
        if isUp {
            shard.nodeReachable(owners[place], now: .zero, into: &actions)
        } else {
            shard.nodeUnreachable(owners[place], now: .zero, into: &actions)
        }
        return shard.takeWaitingEvents()?.map(\.event) ?? []
    }

    /// The number of the message to push, if the log has messages of these kinds.
    private func newest(_ shard: inout ShardMachine, _ kinds: [MessageHeader.Kind]) -> StreamNumber? {
        var actions: [ShardAction] = []
        shard.reportWaiting(of: Address(bob), into: &actions)
        while case .read(let locations, let token) = actions.popLast() {
            let bodies = locations.map { MessageContent(MessageHeader(kind: kinds[Int($0.index)]), body: []).bytes }
            shard.read(token, bodies: bodies, now: .zero, into: &actions)
        }
        guard let events = shard.takeWaitingEvents(), events.count == 1, case .report(let report) = events[0].event
        else {
            Issue.record("expected exactly one report")
            return nil
        }
        return report.devices.first?.newest?.number
    }

    @Test func `only the first live owner reports, and only with a majority`() throws {
        let plain: [MessageHeader.Kind] = [.plain, .plain, .plain]
        var second = try owner(1)
        #expect(link(&second, to: 2) == [])
        #expect(newest(&second, plain) == nil)
        #expect(link(&second, to: 0, isUp: false) == [.inherited])
        #expect(newest(&second, plain) == 3)
        #expect(link(&second, to: 2, isUp: false) == [])
        #expect(newest(&second, plain) == nil)
    }

    @Test func `a user without a subscription has no events`() throws {
        var first = try owner(0, isSubscribed: false)
        #expect(link(&first, to: 1) == [])
    }

    @Test func `the log decides which messages count as unread`() throws {
        var first = try owner(0)
        #expect(link(&first, to: 1) == [.inherited])
        var same = first
        #expect(newest(&first, [.plain, .reaction, .control]) == 1)
        #expect(newest(&same, [.control, .control, .control]) == nil)
    }
}
