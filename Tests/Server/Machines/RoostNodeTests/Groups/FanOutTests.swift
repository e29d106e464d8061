import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// A group's message for several mailboxes of one shard, as stored by their replica.
@Suite("Fan-out on a replica")
struct FanOutTests {
    private let node = UniqueID(high: 1, low: 1)
    private let sequencer = UniqueID(high: 2, low: 2)
    private let now = Instant(nanoseconds: 1_000_000_000)
    private let group = Address(group: 77)
    private let place = LogLocation(segment: 4, blockOffset: 8, index: 0)
    private var shard: ShardMachine

    init() throws {
        let member = Member(id: node, name: "n1", zone: "z", address: "a:1", clientAddress: "a:2")
        let record = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: [member])
        shard = ShardMachine(node: node, nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
        var actions: [ShardAction] = []
        shard.ringAdopted(RingTable(record), now: now, into: &actions)
    }

    private func recipient(_ number: Int, version: SlotVersion = 1, floor: StreamNumber = 0) -> FanOut.Recipient {
        let user = GroupListTests.user(number)
        return .init(
            slot: SlotCount.standard.slot(of: user.text), version: version, member: user, since: 3, floor: floor)
    }

    private func fanOut(_ recipients: [FanOut.Recipient], numbers: ClosedRange<StreamNumber> = 1...1)
        -> PeerMessage
    {
        .fanOut(
            FanOut(
                token: 9, group: group,
                messages: numbers.map { .init(number: $0, sentAt: 5, body: [1, 2, 3]) },
                recipients: recipients))
    }

    private mutating func hear(_ message: PeerMessage) -> [ShardAction] {
        var actions: [ShardAction] = []
        shard.peerSent(message, from: sequencer, now: now, into: &actions)
        return actions
    }

    private mutating func appended(_ token: UInt64, at locations: [LogLocation]) -> [ShardAction] {
        var actions: [ShardAction] = []
        shard.appended(token, locations: locations, now: now, into: &actions)
        return actions
    }

    private func append(_ actions: [ShardAction]) throws -> (records: [LogRecord], token: UInt64) {
        for case .append(let records, isDurable: true, let token) in actions { return (records, token) }
        return try #require(nil as (records: [LogRecord], token: UInt64)?)
    }

    private func kept(_ actions: [ShardAction]) -> [Slot]? {
        for case .send(sequencer, .reply(let reply)) in actions {
            if case .fanOutStored(let slots) = reply.kind { return slots }
        }
        return nil
    }

    private mutating func store(_ number: Int, upTo: StreamNumber) -> [ShardAction] {
        let user = GroupListTests.user(number)
        let kind = ReplicaRequest.Kind.acknowledge(
            .init(user: user, by: .device(8), key: .ofGroup(group, since: 3), sender: group, upTo: upTo))
        let slot = SlotCount.standard.slot(of: user.text)
        var actions = hear(.request(ReplicaRequest(slot: slot, version: 1, kind: kind)))
        // The single owner deletes fully acked messages at the next check.
        shard.timerFired(now: now + .seconds(2), wallTime: 0, into: &actions)
        return actions
    }

    private mutating func register(_ number: Int, isDeleted: Bool = false) throws {
        let user = GroupListTests.user(number)
        let name = try #require(user.user)
        var account = Account(
            name: name, password: PasswordRecord(costLog2: 15, blockSize: 8, parallelism: 3, salt: [1], hash: [2]),
            devices: [.init(id: 8, secretHash: [UInt8](repeating: 1, count: 32), addedAt: 1)])
        if isDeleted {
            account.close()
            let isGone = account.delete()
            #expect(isGone)
        }
        let ballot = Ballot(round: 1, proposer: sequencer)
        let kind = ReplicaRequest.Kind.acceptRegister(token: 5, key: user, ballot: ballot, value: account.encode())
        let slot = SlotCount.standard.slot(of: user.text)
        let actions = hear(.request(ReplicaRequest(slot: slot, version: 1, kind: kind)))
        _ = appended(try append(actions).token, at: [LogLocation(segment: 1, blockOffset: 0, index: UInt32(number))])
    }

    private func freed(_ actions: [ShardAction], of segment: UInt32) -> UInt32 {
        actions.reduce(0) { sum, action in
            if case .freed(segment, let bytes) = action { sum + bytes } else { sum }
        }
    }

    @Test mutating func `there is one record for all mailboxes, and an answer when it is on disk`() throws {
        let first = hear(fanOut([recipient(1), recipient(2), recipient(3)]))
        let (records, token) = try append(first)
        #expect(records.count == 1 && records[0].body == [1, 2, 3])
        #expect(kept(first) == nil)
        #expect(Set(try #require(kept(appended(token, at: [place])))).count == 3)
        // The same request again: nothing new is logged, and the answer is the same.
        let again = try append(hear(fanOut([recipient(1), recipient(2), recipient(3)])))
        #expect(again.records.isEmpty)
        #expect(kept(appended(again.token, at: []))?.count == 3)
    }

    @Test mutating func `each mailbox is fenced by the version of its own slot`() throws {
        let (records, token) = try append(hear(fanOut([recipient(1), recipient(2, version: 7)])))
        guard case .fanOut(let head) = try ReplicaRecord(kind: records[0].kind, head: records[0].head) else {
            Issue.record("no fan-out")
            return
        }
        #expect(head.recipients.map(\.member) == [GroupListTests.user(1)])
        #expect(kept(appended(token, at: [place])) == [recipient(1).slot])
    }

    @Test mutating func `a mailbox without room for a group's message keeps its number alone`() throws {
        var limits = MailboxLimits()
        limits.groups = Volume(messages: 1, bytes: 1000)
        limits.groupAuthor = limits.groups
        shard.setMailboxLimits(limits)
        _ = appended(try append(hear(fanOut([recipient(1)]))).token, at: [place])
        let (records, token) = try append(hear(fanOut([recipient(1)], numbers: 2...2)))
        #expect(records.map(\.body) == [MessageContent.expired.bytes])
        #expect(kept(appended(token, at: [place])) == [recipient(1).slot], "the group's order goes on")
        _ = hear(fanOut([recipient(1)], numbers: 3...9))
        #expect(shard.counts.pendingMessages == 2, "the first message, and one notice for all others")
    }

    @Test mutating func `the record is dead when the last mailbox no longer needs it, and not before`() throws {
        for number in 1...3 { try register(number) }
        let token = try append(hear(fanOut([recipient(1), recipient(2), recipient(3)]))).token
        _ = appended(token, at: [place])
        #expect(freed(store(1, upTo: 1), of: 4) == 0)
        #expect(freed(store(2, upTo: 1), of: 4) == 0)
        #expect(freed(store(3, upTo: 1), of: 4) == 3 + 64)
    }

    @Test mutating func `when a segment is emptied, the record moves with the mailboxes that need it`() throws {
        for number in 1...3 { try register(number) }
        let (records, token) = try append(hear(fanOut([recipient(1), recipient(2), recipient(3)])))
        _ = appended(token, at: [place])
        _ = store(2, upTo: 1)
        var actions: [ShardAction] = []
        shard.clean(segment: 4, [StoredRecord(records[0], at: place)], into: &actions)
        let move = try append(actions)
        guard case .fanOut(let head) = try ReplicaRecord(kind: move.records[0].kind, head: move.records[0].head)
        else {
            Issue.record("no fan-out")
            return
        }
        #expect(head.recipients.map(\.member) == [GroupListTests.user(1), GroupListTests.user(3)])
        #expect(move.records[0].body == [1, 2, 3])
        let elsewhere = LogLocation(segment: 6, blockOffset: 0, index: 0)
        let done = appended(move.token, at: [elsewhere])
        #expect(done.contains(.cleaned(segment: 4)) && freed(done, of: 4) == 3 + 64)
        #expect(freed(store(1, upTo: 1), of: 6) == 0)
        #expect(freed(store(3, upTo: 1), of: 6) == 3 + 64)
    }

    @Test mutating func `a deleted account delays nobody`() throws {
        try register(1, isDeleted: true)
        let (records, token) = try append(hear(fanOut([recipient(1, floor: 3), recipient(2)])))
        guard case .fanOut(let head) = try ReplicaRecord(kind: records[0].kind, head: records[0].head) else {
            Issue.record("no fan-out")
            return
        }
        #expect(records.count == 1 && head.recipients.map(\.member) == [GroupListTests.user(2)])
        #expect(kept(appended(token, at: [place]))?.count == 2)
        #expect(shard.counts.pendingMessages == 1)
    }

    @Test mutating func `messages that the log refused were never held`() throws {
        let token = try append(hear(fanOut([recipient(1), recipient(2)]))).token
        var actions: [ShardAction] = []
        shard.appendRefused(token, now: now, into: &actions)
        #expect(kept(actions) == nil && shard.counts.pendingMessages == 0)
        #expect(try append(hear(fanOut([recipient(1), recipient(2)]))).records.count == 1)
    }

    @Test mutating func `if a stream starts late, its floor is logged ahead of its first message`() throws {
        let (records, token) = try append(hear(fanOut([recipient(1, floor: 57)], numbers: 58...58)))
        #expect(records.map(\.kind) == [ReplicaRecord.Kind.watermark.rawValue, ReplicaRecord.Kind.fanOut.rawValue])
        let ends = [
            LogLocation(segment: 4, blockOffset: 8, index: 0), LogLocation(segment: 4, blockOffset: 8, index: 1),
        ]
        #expect(kept(appended(token, at: ends)) == [recipient(1).slot])
        // For the next message, the floor is already there.
        let next = try append(hear(fanOut([recipient(1, floor: 57)], numbers: 59...59)))
        #expect(next.records.map(\.kind) == [ReplicaRecord.Kind.fanOut.rawValue])
    }

    @Test mutating func `a restart finds the message in every mailbox`() throws {
        let records = try append(hear(fanOut([recipient(1), recipient(2)]))).records
        var next = ShardMachine(node: node, nodeName: "n1", shard: 0, random: SeededRandom(seed: 2))
        try next.replay(
            slot: records[0].slot, kind: records[0].kind, head: records[0].head, bodyBytes: 3, at: place)
        #expect(next.counts.pendingMessages == 2 && next.counts.mailboxes == 2)
        // On a node with two shards, both replay the record, and each takes its own part.
        var two = [0, 1].map {
            ShardMachine(node: node, nodeName: "n1", shard: $0, shardCount: 2, random: SeededRandom(seed: 2))
        }
        for index in two.indices {
            try two[index].replay(
                slot: records[0].slot, kind: records[0].kind, head: records[0].head, bodyBytes: 3, at: place)
        }
        #expect(two[0].counts.pendingMessages + two[1].counts.pendingMessages == 2)
    }
}
