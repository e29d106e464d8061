import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// One node that owns everything, with a mailbox that many strangers write to.
@Suite struct MailboxShareTests {
    private let node = UniqueID(high: 1, low: 1)
    private let peer = UniqueID(high: 2, low: 2)
    private let now = Instant(nanoseconds: 1_000_000_000)
    private let alice: Address
    private let mallory: Address
    private let bob: Address
    private let slot: Slot
    private var limits = MailboxLimits()
    private var shard: ShardMachine
    private var blocks: UInt32 = 0

    init() throws {
        alice = try #require(Address("alice"))
        mallory = try #require(Address("mallory"))
        bob = try #require(Address("bob"))
        slot = SlotCount.standard.slot(of: "bob")
        let member = Member(id: node, name: "n1", zone: "z", address: "a:1", clientAddress: "a:2")
        let record = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: [member])
        shard = ShardMachine(node: node, nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
        var actions: [ShardAction] = []
        shard.ringAdopted(RingTable(record), now: now, into: &actions)
    }

    private mutating func hear(_ kind: ReplicaRequest.Kind) -> [ShardAction] {
        var actions: [ShardAction] = []
        let request = ReplicaRequest(slot: slot, version: 1, kind: kind)
        shard.peerSent(.request(request), from: peer, now: now, into: &actions)
        return synced(actions)
    }

    /// Carries out appends at once.
    private mutating func synced(_ actions: [ShardAction]) -> [ShardAction] {
        var all: [ShardAction] = []
        for action in actions {
            guard case .append(let records, _, let token) = action else {
                all.append(action)
                continue
            }
            blocks += 1
            let places = records.indices.map { LogLocation(segment: 1, blockOffset: blocks, index: UInt32($0)) }
            var more: [ShardAction] = []
            shard.appended(token, locations: places, now: now, into: &more)
            all += synced(more)
        }
        return all
    }

    private mutating func send(
        _ numbers: ClosedRange<StreamNumber>, from sender: Address, on stream: StreamID = 1, bytes: Int = 1
    ) -> GatewayReply.Kind? {
        let device: DeviceID = sender == alice ? 5 : 6
        let batch = ReplicaRequest.Replicate(
            token: 9, recipient: bob, sender: sender, key: StreamKey(device: device, stream: stream),
            messages: numbers.map {
                .init(
                    number: $0, bodyHash: $0.rawValue, sentAt: WallTime(clamping: 1000 * stream.rawValue),
                    isRetry: false,
                    body: [UInt8](repeating: 0, count: bytes))
            })
        for case .send(_, .reply(let reply)) in hear(.replicate(batch)) where reply.token == 9 { return reply.kind }
        return nil
    }

    /// Adds a device to bob, which has stored a stream up to this number.
    private mutating func store(_ stream: StreamID, of sender: Address, upTo: StreamNumber) {
        let key = StreamKey(device: sender == alice ? 5 : 6, stream: stream)
        _ = hear(.acknowledge(.init(user: bob, by: .device(8), key: key, sender: sender, upTo: upTo)))
    }

    private mutating func register() throws {
        let account = Account(
            name: try #require(bob.user),
            password: PasswordRecord(costLog2: 15, blockSize: 8, parallelism: 3, salt: [1], hash: [2]),
            devices: [.init(id: 8, secretHash: [UInt8](repeating: 1, count: 32), addedAt: 1)])
        let ballot = Ballot(round: 1, proposer: peer)
        _ = hear(.acceptRegister(token: 5, key: bob, ballot: ballot, value: account.encode()))
    }

    private mutating func checkDeletions(afterSeconds seconds: UInt64) {
        var actions: [ShardAction] = []
        shard.timerFired(now: now + .seconds(seconds), wallTime: 0, into: &actions)
        _ = synced(actions)
    }

    @Test mutating func `a sender who fills an offline user's mailbox is refused, and friends are not`() {
        limits.contact = Volume(messages: 40, bytes: 4000)
        limits.stranger = Volume(messages: 40, bytes: 4000)
        shard.setMailboxLimits(limits)
        #expect(send(1...50, from: mallory) == .refused(.shareFull, at: 41))
        #expect(send(1...40, from: alice) == .replicated)
        #expect(shard.counts.pendingMessages == 80)
    }

    @Test mutating func `a new stream for every message closes the mailbox to nobody`() throws {
        try register()
        for stream in (1...300).map({ StreamID($0) }) {
            #expect(send(1...1, from: mallory, on: stream) == .replicated)
            store(stream, of: mallory, upTo: 1)
            if stream.rawValue.isMultiple(of: 10) { checkDeletions(afterSeconds: 2 * stream.rawValue) }
        }
        checkDeletions(afterSeconds: 1000)
        #expect(send(1...1, from: alice) == .replicated)
        // Messages without acks count towards the sender's share.
        var taken = 0
        while send(1...1, from: mallory, on: StreamID(UInt64(1000 + taken))) == .replicated, taken < 1000 { taken += 1 }
        #expect(taken == 64)
        #expect(send(2...2, from: alice) == .replicated)
    }

    /// The gateway's session continues with its old position.
    @Test mutating func `an owner that has forgotten a stream says so, and accepts later messages`() throws {
        try register()
        #expect(send(1...3, from: alice) == .replicated)
        #expect(send(7...7, from: mallory) == .replicatedNewStream)
        store(1, of: alice, upTo: 3)
        #expect(send(4...4, from: alice) == .replicated)
    }

    @Test mutating func `after a replay, a log with many forgotten streams leaves only the remembered ones`() throws {
        func record(_ stream: StreamID, _ reader: StreamReader) -> ReplicaRecord {
            var mark = ReplicaRequest.Acknowledge(
                user: bob, by: reader, key: StreamKey(device: 6, stream: stream), sender: mallory, upTo: 1)
            mark.lastSentAtSeconds = reader == .deleted ? UInt32(stream.rawValue) : 0
            return .watermark(mark)
        }
        var next = ShardMachine(node: node, nodeName: "n1", shard: 0, random: SeededRandom(seed: 2))
        for stream in (1...500).map({ StreamID($0) }) {
            for (place, reader) in [StreamReader.device(8), .deleted].enumerated() {
                let logged = record(stream, reader).logRecord(slot: slot)
                try next.replay(
                    slot: slot, kind: logged.kind, head: logged.head, bodyBytes: 0,
                    at: LogLocation(segment: 3, blockOffset: UInt32(stream.rawValue), index: UInt32(place)))
            }
        }
        var actions: [ShardAction] = []
        next.replayed(into: &actions)
        let place = LogLocation(segment: 3, blockOffset: 500, index: 1)
        #expect(next.isLive(record(500, .deleted), at: place) && next.isLive(record(437, .deleted), at: place))
        #expect(!next.isLive(record(436, .deleted), at: place) && !next.isLive(record(1, .device(8)), at: place))
    }
}
