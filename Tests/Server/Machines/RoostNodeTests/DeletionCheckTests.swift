import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// An owner deletes messages that all known devices have stored after a majority has confirmed the account, and not
/// before.
@Suite struct DeletionCheckTests {
    private let nodes = (1...3).map { UniqueID(high: UInt64($0), low: UInt64($0)) }
    private let bob: UserName
    private let alice: Address
    private let key = StreamKey(device: 9, stream: 1)
    private let table: RingTable
    private let slot: Slot
    private var now = Instant(nanoseconds: 1_000_000_000)
    private var shard: ShardMachine

    init() throws {
        bob = try #require(UserName("bob"))
        alice = try #require(Address("alice"))
        let members = nodes.map {
            Member(id: $0, name: "n\($0.low)", zone: "z", address: "a\($0.low):1", clientAddress: "a:2")
        }
        table = RingTable(try EpochRecord.first(clusterID: UniqueID(high: 9, low: 9), members: members))
        slot = table.slot(of: Address(bob))
        shard = ShardMachine(node: nodes[0], nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
        try shard.begin(with: records(), of: slot)
        var actions: [ShardAction] = []
        shard.ringAdopted(table, now: now, into: &actions)
        #expect(shard.counts.fullyAckedMessages == 2 && shard.counts.pendingMessages == 0)
    }

    /// A log in which bob's phone has stored both messages.
    private func records() -> [ReplicaRecord] {
        let messages = (1...2).map { (number: StreamNumber) in
            ReplicaRecord.message(
                .init(
                    recipient: Address(bob), sender: alice, key: key, number: number, bodyHash: number.rawValue,
                    sentAt: 1))
        }
        let stored = ReplicaRecord.watermark(
            .init(user: Address(bob), by: .device(1), key: key, sender: alice, upTo: 2))
        return [.register(key: Address(bob), account([1], round: 5))] + messages + [stored]
    }

    private func account(_ devices: [DeviceID], round: UInt64, promised: UInt64? = nil) -> RegisterState {
        let account = Account(
            name: bob, password: .init(costLog2: 15, blockSize: 8, parallelism: 3, salt: [1], hash: [2]),
            devices: devices.map {
                .init(id: $0, secretHash: [UInt8](repeating: 1, count: 32), addedAt: 1)
            })
        return RegisterState(promised: ballot(promised ?? round), accepted: ballot(round), value: account.encode())
    }

    /// The owner after this node.
    private var partner: Int {
        let owners = table.owners(of: slot).map { Int($0.low) - 1 }
        return (owners + owners).drop { $0 != 0 }.dropFirst().first ?? 0
    }

    private func ballot(_ round: UInt64) -> Ballot { Ballot(round: round, proposer: UniqueID(high: 1, low: 1)) }

    /// Lets time pass until the next check. Returns the requests that were sent.
    private mutating func look() -> [(peer: NodeID, request: ReplicaRequest)] {
        var sent: [(peer: NodeID, request: ReplicaRequest)] = []
        let end = now + .milliseconds(1001)
        while shard.nextDeadline <= end {
            now = max(now, shard.nextDeadline)
            var actions: [ShardAction] = []
            shard.timerFired(now: now, wallTime: 0, into: &actions)
            for case .send(let peer, .request(let request)) in actions { sent.append((peer, request)) }
        }
        now = end
        return sent
    }

    private func questions(_ sent: [(peer: NodeID, request: ReplicaRequest)]) -> [ReplicaRequest.AccountCheck] {
        sent.compactMap { if case .accountCheck(let accountCheck) = $0.request.kind { accountCheck } else { nil } }
    }

    private mutating func hears(_ mismatches: [GatewayReply.AccountMismatch], token: GatewayToken, from peer: Int)
        -> [ShardAction]
    {
        var actions: [ShardAction] = []
        shard.peerSent(
            .reply(.init(token: token, kind: .accountsChecked(mismatches))), from: nodes[peer], now: now, into: &actions
        )
        return actions
    }

    @Test mutating func `one other owner with the same account is sufficient, and is asked once`() throws {
        let sent = look()
        let asked = questions(sent)
        #expect(asked.count == 1 && sent.map(\.peer) == [nodes[partner]])
        #expect(asked.first?.accounts == [.init(user: Address(bob), ballot: ballot(5))])
        let token = try #require(asked.first?.token)
        let actions = hears([], token: token, from: partner)
        let floor = ReplicaRecord.watermark(
            .init(user: Address(bob), by: .deleted, key: key, sender: alice, upTo: 2))
        guard case .append(let records, false, _) = actions.first else { return #expect(actions.count == 2) }
        #expect(records == [floor.logRecord(slot: slot)])
        #expect(actions.dropFirst() == [.freed(segment: 1, bytes: 2 * 74)])
        #expect(shard.counts.fullyAckedMessages == 0)
        #expect(hears([], token: token, from: 1).isEmpty)
        #expect(questions(look()).isEmpty, "nothing is fully acked, so nobody is asked")
    }

    @Test mutating func `an unknown device is learned from another owner, and messages wait for it`() throws {
        let asked = questions(look())
        let token = try #require(asked.first?.token)
        let newer = account([1, 2], round: 6)
        let actions = hears([.init(user: Address(bob), newer: newer)], token: token, from: 1)
        #expect(shard.counts.fullyAckedMessages == 0 && shard.counts.pendingMessages == 2)
        let logged = actions.contains { action in
            guard case .append(let records, true, _) = action else { return false }
            return records == [ReplicaRecord.register(key: Address(bob), newer).logRecord(slot: slot)]
        }
        #expect(logged)
        // The third owner is as outdated as this one was, so its confirmation is for an old account.
        #expect(hears([], token: token, from: 2).isEmpty)
        #expect(shard.counts.pendingMessages == 2)
    }

    @Test mutating func `an account that is not fully decided is decided again`() throws {
        var prepared = false
        for _ in 0..<6 where !prepared {
            let sent = look()
            prepared = sent.contains { if case .prepareRegister = $0.request.kind { true } else { false } }
            guard let token = questions(sent).first?.token else { continue }
            // They have promised a higher ballot to a proposer that never continues.
            for peer in [1, 2] { _ = hears([.init(user: Address(bob), newer: nil)], token: token, from: peer) }
        }
        #expect(prepared && shard.counts.fullyAckedMessages == 2)
    }

    @Test mutating func `an owner that is out of reach is passed over`() {
        var actions: [ShardAction] = []
        shard.nodeUnreachable(nodes[partner], now: now, into: &actions)
        #expect(look().filter { !questions([$0]).isEmpty }.map(\.peer) == [nodes[3 - partner]])
    }

    @Test mutating func `all owners are asked if the first does not answer`() {
        #expect(questions(look()).count == 1)
        #expect(questions(look()).isEmpty)
        #expect(questions(look()).count + questions(look()).count == 2)
        #expect(shard.counts.fullyAckedMessages == 2)
    }

    @Test func `a single owner asks nobody`() throws {
        let alone = Member(id: nodes[0], name: "n1", zone: "z", address: "a:1", clientAddress: "a:2")
        let ring = RingTable(try EpochRecord.first(clusterID: UniqueID(high: 9, low: 9), members: [alone]))
        var shard = ShardMachine(node: nodes[0], nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
        try shard.begin(with: records(), of: ring.slot(of: Address(bob)))
        var actions: [ShardAction] = []
        shard.ringAdopted(ring, now: now, into: &actions)
        actions = []
        shard.timerFired(now: now + .seconds(1), wallTime: 0, into: &actions)
        #expect(actions.contains(.freed(segment: 1, bytes: 2 * 74)))
        #expect(!actions.contains { if case .send = $0 { true } else { false } })
        #expect(shard.counts.fullyAckedMessages == 0)
    }

    @Test mutating func `an owner confirms accounts that are on disk and firm, and reports newer ones`() throws {
        for round in 4...6 as ClosedRange<UInt64> {
            let accountCheck = ReplicaRequest.AccountCheck(
                token: 8, accounts: [.init(user: Address(bob), ballot: ballot(round))])
            let mismatches = try #require(answer(accountCheck))
            #expect(mismatches.isEmpty == (round == 5))
            #expect(mismatches.first?.newer == (round < 5 ? account([1], round: 5) : nil))
        }
        // After a higher promise, it no longer confirms lower ballots.
        var actions: [ShardAction] = []
        let prepare = ReplicaRequest.Kind.prepareRegister(token: 7, key: Address(bob), ballot: ballot(9))
        let request = ReplicaRequest(slot: slot, version: table.version(of: slot), kind: prepare)
        shard.peerSent(.request(request), from: nodes[1], now: now, into: &actions)
        guard case .append(_, true, let append) = actions.first else { return #expect(actions.count == 1) }
        shard.appended(
            append, locations: [LogLocation(segment: 2, blockOffset: 64, index: 0)], now: now, into: &actions)
        let accountCheck = ReplicaRequest.AccountCheck(
            token: 8, accounts: [.init(user: Address(bob), ballot: ballot(5))])
        #expect(answer(accountCheck) == [.init(user: Address(bob), newer: nil)])
    }

    private mutating func answer(_ accountCheck: ReplicaRequest.AccountCheck) -> [GatewayReply.AccountMismatch]? {
        var actions: [ShardAction] = []
        let request = ReplicaRequest(slot: slot, version: table.version(of: slot), kind: .accountCheck(accountCheck))
        shard.peerSent(.request(request), from: nodes[1], now: now, into: &actions)
        for case .send(_, .reply(let reply)) in actions {
            if case .accountsChecked(let mismatches) = reply.kind { return mismatches }
        }
        return nil
    }
}

extension ShardMachine {
    /// Restarts with a log of these records.
    fileprivate mutating func begin(with records: [ReplicaRecord], of slot: Slot) throws {
        for (place, record) in records.enumerated() {
            let logged = record.logRecord(slot: slot)
            try replay(
                slot: slot, kind: logged.kind, head: logged.head, bodyBytes: 10,
                at: LogLocation(segment: 1, blockOffset: 64, index: UInt32(place)))
        }
        var actions: [ShardAction] = []
        replayed(into: &actions)
    }
}
