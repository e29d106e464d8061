import RoostCore
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// A node that is the only owner of a slot, either after a loss or from the start.
@Suite("Shard with a single remaining owner")
struct ShardLossTests {
    private static let node = UniqueID(high: 1, low: 1)
    private let peer = UniqueID(high: 2, low: 2)
    private let key = StreamKey(device: 5, stream: 1)
    private let alice: Address
    private let bob: Address
    private let slot: Slot
    private let three: EpochRecord
    private let one: EpochRecord
    private let phone: DeviceID = 4
    private var now = Instant(nanoseconds: 1_000_000_000)
    private var rewound: RingTable?
    private var shard = ShardLossTests.empty()
    /// The losses in the receipts that ``asks(_:)`` has left out of its results.
    private var reported = NumberRuns()

    init() throws {
        alice = try #require(Address("alice"))
        bob = try #require(Address("bob"))
        slot = SlotCount.standard.slot(of: "bob")
        let members = (1...3).map { number in
            Member(
                id: UniqueID(high: UInt64(number), low: UInt64(number)), name: "n\(number)", zone: "z",
                address: "a:\(number)", clientAddress: "c:\(number)")
        }
        three = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: members)
        one = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: [members[0]])
    }

    private static func empty() -> ShardMachine {
        ShardMachine(node: node, nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
    }

    /// The ring after the other two owners' disks were given up.
    private func loss() throws -> RingTable {
        RingTable(try three.changed(.acceptLoss([UniqueID(high: 2, low: 2), UniqueID(high: 3, low: 3)], at: 1)))
    }

    private mutating func adopt(_ table: RingTable) -> [ShardAction] {
        var actions: [ShardAction] = []
        shard.ringAdopted(table, now: now, into: &actions)
        return actions
    }

    private mutating func asks(_ kind: ReplicaRequest.Kind) throws -> [ShardAction] {
        var actions: [ShardAction] = []
        let version = try #require(shard.ring?.version(of: slot))
        let request = ReplicaRequest(slot: slot, version: version, kind: kind)
        shard.peerSent(.request(request), from: peer, now: now, into: &actions)
        return actions.filter { action in
            guard case .send(_, .request(let sent)) = action, case .receipt(let receipt, _) = sent.kind else {
                return true
            }
            _ = reported.formUnion(receipt.progress.expired)
            return false
        }
    }

    private func batch(_ numbers: ClosedRange<StreamNumber>) -> ReplicaRequest.Kind {
        .replicate(
            .init(
                token: 9, recipient: bob, sender: alice, key: key,
                messages: numbers.map {
                    .init(number: $0, bodyHash: $0.rawValue, sentAt: 1, isRetry: true, body: [UInt8($0.rawValue)])
                }))
    }

    private func message(_ number: StreamNumber) -> ReplicaRecord {
        .message(
            .init(
                recipient: bob, sender: alice, key: key, number: number, bodyHash: number.rawValue, sentAt: 1))
    }

    private func acknowledgement(_ upTo: StreamNumber) -> ReplicaRequest.Acknowledge {
        .init(user: bob, by: .device(phone), key: key, sender: alice, upTo: upTo)
    }

    private mutating func replay(_ records: [ReplicaRecord]) throws {
        for (place, record) in records.enumerated() {
            let logRecord = record.logRecord(slot: slot)
            try shard.replay(
                slot: slot, kind: logRecord.kind, head: logRecord.head, bodyBytes: 1,
                at: LogLocation(segment: 1, blockOffset: 0, index: UInt32(place)))
        }
    }

    private func append(in actions: [ShardAction]) throws -> (records: [ReplicaRecord], token: UInt64) {
        for case .append(let records, _, let token) in actions {
            return (try records.map { try ReplicaRecord(kind: $0.kind, head: $0.head) }, token)
        }
        throw NothingLogged()
    }

    private struct NothingLogged: Error {}

    private var lost: ReplicaRecord {
        .lost(.init(user: bob, sender: alice, key: key, from: 1, upTo: 3))
    }

    private let part = DamagedBytes(segment: 3, from: 64, upTo: 128)

    private func report(messages: UInt64) -> ShardAction {
        var loss = DataLoss(cause: .damagedLog)
        if messages > 0 { loss.messages = [.init(sender: alice, recipient: bob, count: messages)] }
        (loss.segments, loss.unknownSlots) = ([part.segment], [slot])
        return .lost(loss)
    }

    @Test mutating func `messages that were only on lost disks are given up, and later ones are delivered`() throws {
        try replay([message(4), message(5)])
        #expect(adopt(RingTable(three)).isEmpty)
        let adopted = adopt(try loss())
        #expect(try append(in: adopted).records == [lost])
        guard case .lost(let told) = adopted.first else { throw NothingLogged() }
        #expect(told.cause == .lostOwners && told.unknownSlots.contains(slot))
        #expect(told.messages == [.init(sender: alice, recipient: bob, count: 3)])

        let refusal = GatewayReply(token: 9, kind: .refused(.reused, at: 2))
        #expect(try asks(batch(2...2)) == [.send(peer, .reply(refusal))])
        #expect(reported.runs.map { [$0.from, $0.upTo] } == [[1, 3]])
        let fetch = ReplicaRequest.Fetch(token: 8, user: bob, device: phone, key: key, from: 1, count: 9)
        let read = try asks(.fetch(fetch))
        guard case .read(_, let token) = read.first else { throw NothingLogged() }
        var answered: [ShardAction] = []
        shard.read(token, bodies: [[4], [5]], now: now, into: &answered)
        let answer = GatewayReply.Fetched(
            key: key, sender: alice, watermark: 0,
            messages: [
                .init(number: 4, lostFrom: 1, sentAt: 1, body: [4]),
                .init(number: 5, sentAt: 1, body: [5]),
            ])
        #expect(answered == [.send(peer, .reply(.init(token: 8, kind: .fetched(answer))))])

        let copy = StreamCopy(
            key: key, sender: alice, watermarks: [], lost: [.init(from: 1, upTo: 3)], pending: [4, 5])
        let page = CopyPage(items: [.stream(bob, copy)], next: nil)
        #expect(
            try asks(.pull(token: 7, after: nil)) == [.send(peer, .reply(.init(token: 7, kind: .page(page))))])
    }

    @Test mutating func `an owner gives up nothing while there are others`() throws {
        try replay([message(4)])
        #expect(adopt(RingTable(three)).isEmpty)
        let copy = StreamCopy(key: key, sender: alice, watermarks: [], pending: [4])
        let page = CopyPage(items: [.stream(bob, copy)], next: nil)
        #expect(
            try asks(.pull(token: 7, after: nil)) == [.send(peer, .reply(.init(token: 7, kind: .page(page))))])
    }

    @Test mutating func `the log has a loss before the watermark that passes it, whatever it refuses`() throws {
        try replay([message(4)])
        let adopted = try append(in: adopt(try loss()))
        var actions: [ShardAction] = []
        shard.appendRefused(adopted.token, now: now, into: &actions)
        let acknowledged = try append(in: try asks(.acknowledge(acknowledgement(4))))
        #expect(acknowledged.records == [lost, .watermark(acknowledgement(4))])
        shard.appendRefused(acknowledged.token, now: now, into: &actions)
        let again = try append(in: try asks(.acknowledge(acknowledgement(5))))
        #expect(again.records == [lost, .watermark(acknowledgement(5))])
    }

    @Test mutating func `a loss survives a restart, and so do the messages after it`() throws {
        try replay([lost, .watermark(acknowledgement(4))])
        #expect(adopt(RingTable(three)).isEmpty)
        let refusal = GatewayReply(token: 9, kind: .refused(.reused, at: 2))
        #expect(try asks(batch(2...2)) == [.send(peer, .reply(refusal))])
        let record = lost.logRecord(slot: slot)
        var cleaned: [ShardAction] = []
        let place = LogLocation(segment: 1, blockOffset: 0, index: 0)
        shard.clean(segment: 1, [StoredRecord(record, at: place)], into: &cleaned)
        #expect(try append(in: cleaned).records == [lost], "emptying the segment keeps the record")
    }

    @Test mutating func `another owner's losses are copied too`() throws {
        try replay([message(2), message(4)])
        _ = adopt(RingTable(three))
        let compare = ReplicaRequest(slot: slot, version: 1, kind: .compare(token: 1, digest: 1))
        var actions: [ShardAction] = []
        shard.peerSent(.request(compare), from: peer, now: now, into: &actions)
        var pull: GatewayToken?
        for _ in 0..<20 where pull == nil {
            now = max(now, shard.nextDeadline)
            shard.timerFired(now: now, wallTime: 0, into: &actions)
            for case .send(peer, .request(let request)) in actions {
                if case .pullChanges(let changes) = request.kind { pull = changes.token }
            }
        }
        let copy = StreamCopy(key: key, sender: alice, watermarks: [], lost: [.init(from: 1, upTo: 3)], pending: [4])
        let page = GatewayReply(
            token: try #require(pull), kind: .page(CopyPage(items: [.stream(bob, copy)], next: nil)))
        actions = []
        shard.peerSent(.reply(page), from: peer, now: now, into: &actions)
        #expect(try append(in: actions).records == [lost])
        #expect(shard.counts.pendingMessages == 1)
    }

    @Test mutating func `a single owner gives up the messages of a damaged segment and releases it`() throws {
        try replay([message(3)])
        var actions: [ShardAction] = []
        shard.slotsDamaged([SlotDamage(slot: slot, parts: [part])], now: now, into: &actions)
        #expect(actions.isEmpty && shard.counts.slotsQuarantined == 1)
        // Before version 8, a single node cannot rewind.
        let adopted = adopt(RingTable(try .first(clusterID: one.clusterID, members: one.members, clusterVersion: 7)))
        #expect(adopted.contains(.restored(slot)) && adopted.first == report(messages: 2))
        #expect(shard.counts.slotsQuarantined == 0)
        #expect(try asks(batch(3...3)) == [.send(peer, .reply(.init(token: 9, kind: .replicated)))])

        for case .append(let records, _, let token) in adopted {
            let location = LogLocation(segment: 1, blockOffset: 0, index: 0)
            shard.appended(token, locations: records.map { _ in location }, now: now, into: &actions)
        }
        actions = []
        let later = DamagedBytes(segment: part.segment, from: part.upTo, upTo: part.upTo + 1)
        shard.slotsDamaged([SlotDamage(slot: slot, parts: [later])], now: now, into: &actions)
        actions += pass(seconds: 1, isAnswered: false)
        #expect(actions.contains(report(messages: 0)) && actions.contains(.restored(slot)), "also while it is running")
    }

    /// Lets time pass with a working log. Returns all actions.
    private mutating func pass(seconds: Int, isAnswered: Bool) -> [ShardAction] {
        var actions: [ShardAction] = []
        var place = 0
        for _ in 0..<20 * seconds {
            now = now + .milliseconds(50)
            shard.timerFired(now: now, wallTime: 0, into: &actions)
            while place < actions.count {
                defer { place += 1 }
                switch actions[place] {
                case .append(_, _, let token):
                    let location = LogLocation(segment: 1, blockOffset: 0, index: 0)
                    shard.appended(token, locations: [location], now: now, into: &actions)
                case .send(peer, .request(let request)):
                    guard isAnswered, case .pullChanges(let pull) = request.kind else { continue }
                    let page = GatewayReply(token: pull.token, kind: .page(CopyPage(items: [], next: nil)))
                    shard.peerSent(.reply(page), from: peer, now: now, into: &actions)
                case .rewind:
                    if let table = rewound.take() { actions += adopt(table) }
                default: break
                }
            }
        }
        return actions
    }

    /// Adopts a ring in which slots move, and damages one of them. Returns its version after the rewind.
    private mutating func damageMoving(in record: EpochRecord) throws -> (Slot, SlotVersion) {
        let advanced = try #require(record.advanced(hasMerged: { _, _ in false }))
        let table = RingTable(advanced)
        rewound = RingTable(try advanced.changed(.rewind(Rewind(at: 1), from: nil)))
        let moving = try #require(table.slotCount.slots.first { table.owners(of: $0).isMoving })
        var actions: [ShardAction] = adopt(table)
        shard.slotsDamaged([SlotDamage(slot: moving, parts: [part])], now: now, into: &actions)
        shard.logChecked(now: now, into: &actions)
        return (moving, table.version(of: moving).next)
    }

    @Test mutating func `a damaged single owner reads the joining node first, and then moves what is left`() throws {
        let second = Member(id: peer, name: "n2", zone: "z", address: "a:2", clientAddress: "c:2")
        let (moving, version) = try damageMoving(in: try one.changed(.add(second)))
        #expect(!pass(seconds: 3, isAnswered: false).contains(.restored(moving)))
        let actions = pass(seconds: 5, isAnswered: true)
        #expect(actions.contains(.restored(moving)) && actions.contains(.merged(moving, version: version)))
    }

    @Test mutating func `a repair goes on without a leaving node that stays silent, and says so`() throws {
        let (moving, version) = try damageMoving(in: try three.changed(.remove(UniqueID(high: 3, low: 3))))
        #expect(!pass(seconds: 290, isAnswered: true).contains(.restored(moving)))
        let actions = pass(seconds: 20, isAnswered: true)
        var loss = DataLoss(cause: .damagedLog)
        (loss.segments, loss.unknownSlots) = ([part.segment], [moving])
        #expect(actions.contains(.lost(loss)) && actions.contains(.merged(moving, version: version)))
    }
}
