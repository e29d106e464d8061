import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import Testing

@Suite("Backup of accounts")
struct BackupTests {
    private static let restoration = Restoration(
        origin: UniqueID(high: 9, low: 9), generation: 1, backupAt: 1_700_000_000_000, restoredAt: 1_700_000_001_000,
        isUnderWay: true)

    private struct World {
        var cluster: ShardCluster
        let ann: UserName
        let bob: UserName

        /// With `inside`, the nodes have no cache, and put that many bytes of messages into a bundle.
        init(inside: Int? = nil) throws {
            var cluster = try ShardCluster(nodes: 3)
            if let inside {
                var policy = CachePolicy(accountsMax: 0, idleTime: .milliseconds(100))
                policy.insideBytesMax = inside
                cluster.setCache(policy)
            }
            ann = try cluster.createUser("ann", devices: [1])
            bob = try cluster.createUser("bob", devices: [3])
            self.cluster = cluster
        }

        var slot: Slot { cluster.ring.slot(of: Address(bob)) }

        mutating func send(_ numbers: [StreamNumber], bytes: Int = 1, at node: Int = 0) {
            let client = cluster.connect(ann, 1, at: node)
            for number in numbers {
                let body = [UInt8](repeating: UInt8(number.rawValue), count: bytes)
                let content = MessageContent(MessageHeader(), body: body)
                cluster.say(.send(.init(to: "bob", stream: 1, number: number, content: content)), client)
            }
            cluster.leave(client)
        }

        mutating func perform(_ call: BackupCall) -> [BackupCall.Answer]? {
            guard case .relayed(let answers) = cluster.ask(.backup(call)) else { return nil }
            return answers
        }

        mutating func list() throws -> SlotListing {
            var listing = SlotListing(slot)
            while let call = listing.call {
                let answers = perform(call)
                try listing.answered(try #require(answers))
            }
            return listing
        }

        mutating func save() throws -> SavedAccount {
            var export = SlotExport([Address(bob)], in: try list())
            while let call = export.call {
                let answers = perform(call)
                try export.answered(try #require(answers))
            }
            return try SavedAccount(decoding: try export.result(for: [Address(bob)])[0].encode())
        }

        /// Replaces the cluster by an empty one that is being restored.
        mutating func loseDisks() throws {
            cluster = try ShardCluster(nodes: 5, shards: 1, restoration: BackupTests.restoration)
            cluster.begin()
        }

        func writing(_ saved: SavedAccount) -> SlotImport {
            SlotImport([saved], slot: slot, restoration: BackupTests.restoration)
        }

        mutating func restore(_ saved: SavedAccount) throws {
            var writing = writing(saved)
            for _ in 0..<20 {
                guard let call = writing.call else { return }
                let answers = perform(call)
                _ = try writing.answered(try #require(answers))
            }
            Issue.record("the restore does not end")
        }

        /// The last byte of each message that Bob gets, after a restart of all nodes.
        mutating func waiting() throws -> [UInt8] {
            let early = cluster.connect(bob, 3)
            #expect(cluster.deliveries(early).isEmpty, "nobody comes in before the restore has finished")
            let end = RingChange.restore(from: BackupTests.restoration, to: BackupTests.restoration.at(.finished))
            try cluster.changeRing(end, telling: Array(cluster.ids.indices))
            for node in cluster.ids.indices { try cluster.restart(node) }
            cluster.pass(.seconds(5))
            let client = cluster.connect(bob, 3)
            return cluster.deliveries(client).compactMap(\.content.bytes.last)
        }
    }

    @Test(arguments: [nil, 0, 1000], [1, 40_000])
    func `an account comes back with its device and messages, also if it is written twice`(inside: Int?, bytes: Int)
        throws
    {
        var world = try World(inside: inside)
        world.send([1, 2, 3], bytes: bytes)
        world.cluster.wait(milliseconds: 8000)
        let saved = try world.save()
        try world.loseDisks()
        for _ in 0..<2 { try world.restore(saved) }
        #expect(world.cluster.pending.reduce(0, +) == 9)
        #expect(try world.waiting() == [1, 2, 3])
    }

    @Test func `a backup loads no idle account, and only a change gives a new version`() throws {
        var world = try World(inside: 1000)
        world.send([1])
        let first = try world.list().accounts.map(\.version)
        world.cluster.wait(milliseconds: 8000)
        let loads = world.cluster.machines.map { $0[0].counts.loads }
        #expect(try world.save().counts.messages == 1)
        #expect(world.cluster.machines.map { $0[0].counts.loads } == loads)
        #expect(try world.list().accounts.map(\.version) == first)
        world.send([2])
        #expect(try world.list().accounts.map(\.version) != first)
    }

    @Test func `a message is saved although the asked node has missed it`() throws {
        var world = try World()
        world.send([1])
        world.cluster.cut = [0]
        world.send([2], at: 1)
        world.cluster.cut = [2]
        try #require(world.cluster.pending == [1, 2, 2])
        let saved = try world.save()
        try world.loseDisks()
        try world.restore(saved)
        #expect(try world.waiting() == [1, 2])
    }

    @Test func `a message that moves into its group's backlog during the reading is saved`() throws {
        let (group, ann) = (Address(group: GroupID(7)), Address(try #require(UserName("ann"))))
        let (owners, backlog) = (try ShardCluster(nodes: 3).ids.prefix(2), group.part(.backlog))
        let written = StreamCopy(key: .init(device: 1, stream: 1), sender: ann, watermarks: [], pending: [1])
        let moved = StreamCopy(key: .ofGroup(group, since: 0), sender: backlog, watermarks: [], pending: [5])
        let ballot = Ballot(round: 1, proposer: UniqueID(high: 1, low: 1))
        let debts = RegisterState(promised: ballot, accepted: ballot, value: Array("the debts".utf8))
        var listing = SlotListing(Slot(0))
        let entries = AccountListing(entries: [.init(whole: group, digest: 1, messageBytes: 1)], isLast: true)
        try listing.answered(owners.map { .init(owner: $0, kind: .accounts(entries)) })

        var export = SlotExport([group], in: listing)
        var items: [NodeID: [CopyItem]] = [owners[0]: [.stream(group, written)]]
        while let call = export.call {
            let answer: GatewayReply.Kind
            if case .pull(_, let owner) = call.kind {
                answer = .page(CopyPage(items: items[owner] ?? [], next: nil))
            } else if case .fetch(let fetch, _) = call.kind, fetch.key == moved.key {
                let message = GatewayReply.Fetched.Message(number: 5, sentAt: 1, body: [0, 1])
                answer = .fetched(.init(key: moved.key, sender: backlog, watermark: 0, messages: [message]))
            } else {
                // The first owner only learns that the message is finished.
                items = [owners[1]: [.stream(group, moved), .register(backlog, debts)]]
                answer = .fetched(.init(key: written.key, sender: ann, watermark: 1, messages: []))
            }
            try export.answered([.init(owner: owners[0], kind: answer)])
        }
        let saved = try export.result(for: [group])[0]
        #expect(saved.counts.messages == 1)
        #expect(saved.encode().firstRange(of: debts.value) != nil)
    }

    @Test func `a minority lists nothing`() throws {
        var world = try World()
        world.cluster.cut = [1, 2]
        let answers = world.perform(BackupCall(slot: world.slot, kind: .list(after: nil)))
        #expect(answers == nil)
    }

    @Test func `a saved register wins against one of the new cluster`() throws {
        var world = try World()
        world.send([1])
        let saved = try world.save()
        try world.loseDisks()
        _ = try world.cluster.createUser("bob", devices: [5, 6, 7])
        try world.restore(saved)
        #expect(try world.waiting() == [1])
    }

    @Test(arguments: [true, false], [1, 60_000])
    func `a part is confirmed only when the logs have it`(hangs: Bool, bytes: Int) throws {
        var world = try World()
        world.send([1], bytes: bytes)
        let saved = try world.save()
        try world.loseDisks()
        world.cluster.setLogs(hangs ? .hanging : .refusing)
        let answers = world.perform(try #require(world.writing(saved).call))
        #expect(answers == nil)
        world.cluster.setLogs(.working)
        try world.restore(saved)
        #expect(try world.waiting() == [1])
    }

    @Test func `a serving cluster takes no part of a restore`() throws {
        var world = try World()
        world.send([1])
        let saved = try world.save()
        world.cluster = try ShardCluster(nodes: 3)
        let answers = world.perform(try #require(world.writing(saved).call))
        #expect(answers == nil && world.cluster.pending == [0, 0, 0])
    }

    @Test func `an account that is cut off anywhere is refused`() throws {
        var world = try World()
        world.send([1])
        let bytes = try world.save().encode()
        for length in 0..<bytes.count {
            #expect(throws: ByteReaderError.self) { try SavedAccount(decoding: Array(bytes[..<length])) }
        }
    }
}
