import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// A node that takes over slots.
@Suite("Shard that takes over slots")
struct ShardHandoffTests {
    private let node = UniqueID(high: 2, low: 2)
    private let owner = UniqueID(high: 1, low: 1)
    private var shard: ShardMachine
    private var now = Instant(nanoseconds: 1_000_000_000)
    /// A user whose slot moves.
    private let user: Address
    private let slot: Slot
    private let version: SlotVersion
    private let ballot: Ballot

    init() throws {
        let old = Member(id: owner, name: "n1", zone: "z", address: "a:1", clientAddress: "a:2")
        let new = Member(id: node, name: "n2", zone: "z", address: "b:1", clientAddress: "b:2")
        let first = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: [old])
        let joint = try #require(try first.changed(.add(new)).advanced(hasMerged: { _, _ in false }))
        let table = RingTable(joint)
        let names = (0..<2000).compactMap { Address("user-\($0)") }
        user = try #require(names.first { table.owners(of: table.slot(of: $0)).isNext(UniqueID(high: 2, low: 2)) })
        slot = table.slot(of: user)
        version = table.version(of: slot)
        ballot = Ballot(round: 1, proposer: owner)
        shard = ShardMachine(node: node, nodeName: "n2", shard: 0, random: SeededRandom(seed: 1))
        var actions: [ShardAction] = []
        shard.ringAdopted(table, now: now, into: &actions)
        #expect(actions.count { $0 == .checkLog } == 1)
    }

    /// Lets time pass until the node requests a copy of the slot. Returns the token of the request.
    private mutating func pull() throws -> GatewayToken {
        for _ in 0..<1000 {
            var actions: [ShardAction] = []
            now = max(now, shard.nextDeadline)
            shard.timerFired(now: now, wallTime: 0, into: &actions)
            for case .send(_, .request(let request)) in actions {
                guard case .pullChanges(let pull) = request.kind else { continue }
                let token: GatewayToken = pull.token
                if request.slot == slot { return token }
                // All other slots are empty.
                let emitted = hears(.page(CopyPage(items: [], next: nil)), token: token)
                let mark = try #require(ShardHandoffTests.append(.merged, in: emitted))
                var ended: [ShardAction] = []
                let place = LogLocation(segment: 1, blockOffset: 0, index: 0)
                shard.appended(mark, locations: [place], now: now, into: &ended)
            }
        }
        throw Silence()
    }

    private struct Silence: Error {}

    private mutating func hears(_ kind: GatewayReply.Kind, token: GatewayToken) -> [ShardAction] {
        var actions: [ShardAction] = []
        shard.peerSent(.reply(.init(token: token, kind: kind)), from: owner, now: now, into: &actions)
        return actions
    }

    private static func append(_ kind: ReplicaRecord.Kind, in actions: [ShardAction]) -> UInt64? {
        for case .append(let records, true, let token) in actions
        where records.contains(where: { $0.kind == kind.rawValue }) {
            return token
        }
        return nil
    }

    private let part = DamagedBytes(segment: 3, from: 64, upTo: 128)

    @Test mutating func `a register that the log refused is logged before its copy counts as complete`() throws {
        let state = RegisterState(promised: ballot, accepted: ballot, value: [1])
        let page = CopyPage(items: [.register(user, state)], next: nil)
        for _ in 0..<3 {
            let emitted = hears(.page(page), token: try pull())
            let token = try #require(ShardHandoffTests.append(.register, in: emitted))
            var actions: [ShardAction] = []
            shard.appendRefused(token, now: now, into: &actions)
        }
        let emitted = hears(.page(page), token: try pull())
        let token = try #require(ShardHandoffTests.append(.register, in: emitted))
        #expect(ShardHandoffTests.append(.merged, in: emitted) == nil, "the log may still refuse it")
        var actions: [ShardAction] = []
        shard.appended(token, locations: [LogLocation(segment: 1, blockOffset: 0, index: 0)], now: now, into: &actions)
        #expect(ShardHandoffTests.append(.merged, in: actions) != nil)
    }

    @Test(arguments: [false, true])
    mutating func `a merge is reported only after the log was read and found whole`(isDamaged: Bool) throws {
        let emitted = hears(.page(CopyPage(items: [], next: nil)), token: try pull())
        let mark = try #require(ShardHandoffTests.append(.merged, in: emitted))
        var actions: [ShardAction] = []
        shard.appended(mark, locations: [LogLocation(segment: 1, blockOffset: 0, index: 0)], now: now, into: &actions)
        #expect(!actions.contains(.merged(slot, version: version)))
        if isDamaged { shard.slotsDamaged([SlotDamage(slot: slot, parts: [part])], now: now, into: &actions) }
        shard.logChecked(now: now, into: &actions)
        #expect(actions.contains(.merged(slot, version: version)) != isDamaged)
    }

    @Test mutating func `a slot that is damaged after its merge is merged again and not reported as complete`() throws {
        let emitted = hears(.page(CopyPage(items: [], next: nil)), token: try pull())
        let mark = try #require(ShardHandoffTests.append(.merged, in: emitted))
        var actions: [ShardAction] = []
        shard.appended(mark, locations: [LogLocation(segment: 1, blockOffset: 0, index: 0)], now: now, into: &actions)
        shard.logChecked(now: now, into: &actions)
        #expect(actions.contains(.merged(slot, version: version)))
        actions = []
        shard.slotsDamaged([SlotDamage(slot: slot, parts: [part])], now: now, into: &actions)
        #expect(actions.isEmpty)
        #expect(shard.counts.slotsQuarantined == 1)
        _ = try pull()
    }

    @Test mutating func `refused records are logged again, even without other appends`() throws {
        let state = RegisterState(promised: ballot, accepted: ballot, value: [1])
        let emitted = hears(.page(CopyPage(items: [.register(user, state)], next: nil)), token: try pull())
        let token = try #require(ShardHandoffTests.append(.register, in: emitted))
        let place = LogLocation(segment: 7, blockOffset: 0, index: 0)
        var actions: [ShardAction] = []
        shard.appended(token, locations: [place], now: now, into: &actions)
        let record = ReplicaRecord.register(key: user, state).logRecord(slot: slot)
        actions = []
        shard.clean(segment: 7, [StoredRecord(record, at: place)], into: &actions)
        let move = try #require(ShardHandoffTests.append(.register, in: actions))
        shard.appendRefused(move, now: now, into: &actions)
        var again: UInt64?
        for _ in 0..<100 where again == nil {
            now = max(now, shard.nextDeadline)
            actions = []
            shard.timerFired(now: now, wallTime: 0, into: &actions)
            again = ShardHandoffTests.append(.register, in: actions)
        }
        actions = []
        shard.appended(
            try #require(again), locations: [LogLocation(segment: 8, blockOffset: 0, index: 0)], now: now,
            into: &actions)
        #expect(actions.contains(.cleaned(segment: 7)))
    }

    @Test mutating func `a message that the log confirms after its watermark has passed is dead at once`() throws {
        let key = StreamKey(device: 5, stream: 1)
        let watermark = ReplicaRecord.watermark(
            .init(user: user, by: .deleted, key: key, sender: user, upTo: 3))
        let batch = ReplicaRequest.Replicate(
            token: 9, recipient: user, sender: user, key: key,
            messages: [
                .init(
                    number: 2, bodyHash: 1, sentAt: 1, isRetry: false,
                    body: [UInt8](repeating: 1, count: 100))
            ])
        var before = shard
        var emitted: [ShardAction] = []
        before.peerSent(
            .request(.init(slot: slot, version: version, kind: .replicate(batch))), from: owner, now: now,
            into: &emitted)
        guard case .append(let messages, _, _) = emitted.first else { return #expect(emitted.count == 1) }
        let account = Account(
            name: try #require(user.user),
            password: .init(costLog2: 15, blockSize: 8, parallelism: 3, salt: [1], hash: [2]),
            devices: [.init(id: 4, secretHash: [UInt8](repeating: 1, count: 32), addedAt: 1)])
        let register = ReplicaRecord.register(
            key: user, RegisterState(promised: ballot, accepted: ballot, value: account.encode()))
        let records = [register.logRecord(slot: slot), watermark.logRecord(slot: slot)] + messages
        for (place, record) in records.enumerated() {
            try shard.replay(
                slot: slot, kind: record.kind, head: record.head, bodyBytes: record.body.count,
                at: LogLocation(segment: UInt32(place + 1), blockOffset: 0, index: 0))
        }
        var actions: [ShardAction] = []
        shard.replayed(into: &actions)
        #expect(actions == [.freed(segment: 3, bytes: 164)])
        #expect(shard.counts.fullyAckedMessages == 0)
    }
}
