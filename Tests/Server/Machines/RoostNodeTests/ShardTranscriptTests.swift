import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// One node that owns everything, driven by peers' and clients' messages.
@Suite("Shard")
struct ShardTranscriptTests {
    private let node = UniqueID(high: 1, low: 1)
    private let peer = UniqueID(high: 2, low: 2)
    private var shard: ShardMachine
    private let now = Instant(nanoseconds: 1_000_000_000)
    private let alice: Address
    private let bob: Address
    private let slot: Slot

    init() throws {
        alice = try #require(Address("alice"))
        bob = try #require(Address("bob"))
        slot = SlotCount.standard.slot(of: "bob")
        let member = Member(id: node, name: "n1", zone: "z", address: "a:1", clientAddress: "a:2")
        let record = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: [member])
        shard = ShardMachine(node: node, nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
        var actions: [ShardAction] = []
        shard.ringAdopted(RingTable(record), now: now, into: &actions)
        #expect(actions.isEmpty)
    }

    private mutating func peerSays(_ kind: ReplicaRequest.Kind, version: SlotVersion = 1) -> [ShardAction] {
        var actions: [ShardAction] = []
        let request = ReplicaRequest(slot: slot, version: version, kind: kind)
        shard.peerSent(.request(request), from: peer, now: now, into: &actions)
        return actions
    }

    private func batch(_ numbers: ClosedRange<StreamNumber>, isRetry: Bool = false, hash: UInt64 = 0)
        -> ReplicaRequest.Kind
    {
        .replicate(
            .init(
                token: 9, recipient: bob, sender: alice, key: StreamKey(device: 5, stream: 1),
                messages: numbers.map {
                    .init(
                        number: $0, bodyHash: $0.rawValue + hash, sentAt: 1, isRetry: isRetry,
                        body: [UInt8($0.rawValue)])
                }))
    }

    private func appendToken(_ actions: [ShardAction]) -> (records: [LogRecord], isDurable: Bool, token: UInt64)? {
        for case .append(let records, let isDurable, let token) in actions { return (records, isDurable, token) }
        return nil
    }

    @Test mutating func `a batch is answered when it is on disk, and not before`() throws {
        let first = peerSays(batch(1...2))
        let append = try #require(appendToken(first))
        #expect(append.isDurable && append.records.count == 2)
        #expect(first.count == 1, "only the append: \(first)")
        // The gateway asks again. There is still no answer, because nothing is durable. It comes with the sync of what
        // is written by now.
        let again = peerSays(batch(1...2, isRetry: true))
        let barrier = try #require(appendToken(again))
        #expect(again == [.append([], isDurable: true, token: barrier.token)])
        var actions: [ShardAction] = []
        let places = (0..<2).map { LogLocation(segment: 1, blockOffset: 0, index: UInt32($0)) }
        shard.appended(append.token, locations: places, now: now, into: &actions)
        #expect(actions == [.send(peer, .reply(.init(token: 9, kind: .replicated)))])
        // Now a retry is answered at once, and nothing is logged again.
        #expect(peerSays(batch(1...2, isRetry: true)) == actions)
    }

    @Test mutating func `only the user's own devices can write to a stream of copies`() {
        let key = StreamKey.copy(of: 5, to: bob, stream: 1)
        func batch(from sender: Address) -> ReplicaRequest.Kind {
            .replicate(
                .init(
                    token: 9, recipient: bob, sender: sender, key: key,
                    messages: [.init(number: 1, bodyHash: 1, sentAt: 1, isRetry: false, body: [1])]))
        }
        let refusal = GatewayReply(token: 9, kind: .refused(.notAClientStream, at: 1))
        #expect(peerSays(batch(from: alice)) == [.send(peer, .reply(refusal))])
        #expect(appendToken(peerSays(batch(from: bob)))?.records.count == 1)
    }

    @Test mutating func `a request for another version of the slot is answered with stale and changes nothing`() {
        #expect(peerSays(batch(1...1), version: 2) == [.send(peer, .reply(.init(token: 9, kind: .stale(epoch: 1))))])
        #expect(shard.counts.pendingMessages == 0)
    }

    @Test mutating func `another message with a known number is refused, together with all that follow it`() {
        _ = peerSays(batch(1...1))
        let actions = peerSays(batch(1...3, hash: 100))
        #expect(actions == [.send(peer, .reply(.init(token: 9, kind: .refused(.reused, at: 1))))])
        #expect(shard.counts.pendingMessages == 1)
    }

    @Test mutating func `with a full disk, messages are refused but acks are accepted`() {
        _ = peerSays(batch(1...1))
        shard.setDiskFull(true)
        #expect(peerSays(batch(2...2)) == [.send(peer, .reply(.init(token: 9, kind: .refused(.diskFull, at: 2))))])
        let acknowledge = ReplicaRequest.Acknowledge(
            user: bob, by: .device(4), key: StreamKey(device: 5, stream: 1), sender: alice, upTo: 1)
        let actions = peerSays(.acknowledge(acknowledge))
        #expect(appendToken(actions).map { !$0.isDurable } == true)
    }

    @Test mutating func `messages that the log refused were never held`() throws {
        let append = try #require(appendToken(peerSays(batch(1...2))))
        var actions: [ShardAction] = []
        shard.appendRefused(append.token, now: now, into: &actions)
        #expect(actions == [.send(peer, .reply(.init(token: 9, kind: .refused(.overloaded, at: 1))))])
        #expect(shard.counts.pendingMessages == 0)
    }

    private mutating func clean(_ segment: UInt32, holding records: [LogRecord] = []) -> [ShardAction] {
        var actions: [ShardAction] = []
        let located = records.enumerated().map { place, record in
            StoredRecord(record, at: LogLocation(segment: segment, blockOffset: 0, index: UInt32(place)))
        }
        shard.clean(segment: segment, located, into: &actions)
        return actions
    }

    @Test(arguments: [false, true])
    mutating func `a segment is released after the marks that end its records are logged`(isRefused: Bool) throws {
        let receipt = ReplicaRequest.Receipt(
            user: bob, key: StreamKey(device: 5, stream: 1), reader: alice, .init(deliveredUpTo: 3))
        let mark = try #require(appendToken(peerSays(.receipt(receipt, token: 1))))
        #expect(!mark.isDurable)
        var actions: [ShardAction] = []
        if isRefused { shard.appendRefused(mark.token, now: now, into: &actions) }
        let place = LogLocation(segment: 8, blockOffset: 0, index: 0)
        if isRefused {
            let move = try #require(appendToken(clean(7)))
            #expect(move.isDurable && move.records == mark.records)
            shard.appended(move.token, locations: [place], now: now, into: &actions)
            #expect(actions.contains(.cleaned(segment: 7)))
        } else {
            #expect(clean(7) == [.cleaned(segment: 7)], "the mark comes before anything that releases the segment")
            shard.appended(mark.token, locations: [place], now: now, into: &actions)
        }
        #expect(clean(6) == [.cleaned(segment: 6)], "the log has every mark")
        let again = try #require(appendToken(clean(8, holding: mark.records + mark.records)))
        #expect(again.records == mark.records, "a mark that is in the segment twice is moved once")
    }

    @Test mutating func `a push to a session that is gone is answered with forget`() {
        var actions: [ShardAction] = []
        let push = GatewayReply.Push(
            slot: slot, key: StreamKey(device: 5, stream: 1), sender: alice, number: 1, watermark: 0,
            sentAt: 1, body: [1])
        shard.peerSent(.reply(.init(token: 12345, kind: .push(push))), from: peer, now: now, into: &actions)
        #expect(
            actions == [
                .send(peer, .request(ReplicaRequest(slot: slot, version: 1, kind: .forget(session: 12345))))
            ])
    }

    @Test func `a receipt in the old format without times can still be read`() throws {
        let key = StreamKey(device: 5, stream: 1)
        var head = ByteWriter(capacity: 64)
        for name in [alice, bob] { head.writeText(name.text) }
        head.write(key)
        for number in [400, 3] as [StreamNumber] { head.writeNumber(number) }
        let record = try ReplicaRecord(kind: ReplicaRecord.Kind.plainReceipt.rawValue, head: head.bytes)
        #expect(record == .receipt(.init(user: alice, key: key, reader: bob, .init(deliveredUpTo: 400, readUpTo: 3))))
    }

    @Test(arguments: 1...50)
    func `encoding records is lossless, and damaged heads are refused without a crash`(seed: Int) throws {
        var random = SeededRandom(seed: UInt64(seed))
        /// A random number within the decoders' limits.
        func number<Number: BoundedNumber>() -> Number { Number(clamping: random.next() % Limits.streamNumberMax) }
        let key = StreamKey(device: DeviceID(random.next()), stream: StreamID(random.next()))
        let records: [ReplicaRecord] = [
            .watermark(.init(user: bob, by: .device(DeviceID(random.next())), key: key, sender: alice, upTo: number())),
            .receipt(
                .init(
                    user: alice, key: key, reader: bob,
                    .init(
                        deliveredUpTo: number(), readUpTo: 3, deliveredAt: number(),
                        readAt: number(),
                        known: [.init(device: DeviceID(random.next()), deliveredUpTo: 1, readUpTo: 2)]))),
            .register(key: bob, .init(value: [1, 2])), .lastSeen(bob, at: number()),
        ]
        for record in records {
            let logged = record.logRecord(slot: slot)
            #expect(try ReplicaRecord(kind: logged.kind, head: logged.head) == record)
            for count in 0..<logged.head.count {
                #expect(throws: ByteReaderError.self) {
                    try ReplicaRecord(kind: logged.kind, head: Array(logged.head[..<count]))
                }
            }
        }
    }
}
