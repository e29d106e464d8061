import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// How long typing notices are shown, and to which sessions.
@Suite("Typing")
struct TypingTests {
    private var cluster: ShardCluster
    /// The nodes that own bob, and the others.
    private let owners: [Int]
    private let others: [Int]

    init() throws {
        cluster = try ShardCluster(nodes: 5, shards: 2)
        for name in ["alice", "carol"] { try cluster.register(name) }
        var people = People()
        let mallory = try #require(UserName("mallory"))
        let isAdded = people.add(mallory, to: .blocked)
        #expect(isAdded)
        try cluster.register("mallory")
        try cluster.register("bob", presence: .nobody, people: people)
        let bob = try #require(Address("bob"))
        let found = cluster.ring.owners(of: cluster.ring.slot(of: bob)).compactMap(cluster.ids.firstIndex)
        owners = found
        others = cluster.ids.indices.filter { !found.contains($0) }
        cluster.begin()
    }

    @Test mutating func `a typing notice is shown for five seconds, and forwarded at most every three`() throws {
        let alice = try cluster.connect("alice", node: others[0], shard: 1)
        let bob = try cluster.connect("bob", node: others[1])
        cluster.say(.typing(to: "bob", isRecording: false), alice)
        #expect(cluster.typings(bob) == ["alice 5000"])
        var reported: [String] = []
        for _ in 0..<12 {
            cluster.pass(.seconds(1))
            cluster.say(.typing(to: "bob", isRecording: true), alice)
            reported += cluster.typings(bob)
        }
        #expect(reported.count == 4, "twelve seconds: \(reported)")
        #expect(reported.allSatisfy { $0.hasPrefix("alice records ") })
    }

    @Test mutating func `a person who types on two devices is shown once`() throws {
        let bob = try cluster.connect("bob", node: others[1])
        for index in 0..<6 {
            let alice = try cluster.connect("alice", node: others[0], shard: index % 2)
            cluster.say(.typing(to: "bob", isRecording: false), alice)
            cluster.pass(.milliseconds(500))
        }
        cluster.pass(.milliseconds(500))
        #expect(cluster.typings(bob).count == 2)
    }

    @Test(arguments: [2, 4, 6])
    mutating func `a session that starts within five seconds sees the rest, a later one nothing`(seconds: Int) throws {
        let alice = try cluster.connect("alice", node: others[0])
        cluster.say(.typing(to: "bob", isRecording: false), alice)
        cluster.pass(.seconds(UInt64(seconds)))
        let bob = try cluster.connect("bob", node: others[1])
        cluster.pass(.seconds(1))
        #expect(cluster.typings(bob) == (seconds < 5 ? ["alice \(5000 - seconds * 1000)"] : []))
    }

    @Test(arguments: [2, 4, 6])
    mutating func `delays count towards the five seconds, whatever the clocks show`(seconds: Int) throws {
        let alice = try cluster.connect("alice", node: others[0])
        let bob = try cluster.connect("bob", node: others[1])
        // The first notice makes the clocks known.
        cluster.say(.typing(to: "bob", isRecording: false), alice)
        #expect(cluster.typings(bob) == ["alice 5000"])
        cluster.pass(.seconds(10))
        cluster.setSlow(others[1], true)
        cluster.say(.typing(to: "bob", isRecording: false), alice)
        cluster.pass(.seconds(UInt64(seconds)))
        cluster.setSlow(others[1], false)
        #expect(cluster.typings(bob) == (seconds < 5 ? ["alice \(5000 - seconds * 1000)"] : []))
    }

    @Test mutating func `a node's first notice waits until its clock is known, and does not count as new`() throws {
        let alice = try cluster.connect("alice", node: others[0])
        let bob = try cluster.connect("bob", node: others[1])
        cluster.setSlow(others[1], true)
        cluster.say(.typing(to: "bob", isRecording: false), alice)
        cluster.pass(.seconds(6))
        cluster.setSlow(others[1], false)
        cluster.pass(.seconds(1))
        #expect(cluster.typings(bob).isEmpty)
        cluster.say(.typing(to: "bob", isRecording: false), alice)
        #expect(cluster.typings(bob) == ["alice 5000"])
    }

    @Test
    func `all other members of a group see a notice at most every three seconds, and never a stranger's`() throws {
        var cluster = try ShardCluster(nodes: 5, shards: 2)
        for name in ["alice", "bob", "carol", "dave"] { try cluster.register(name) }
        let group = Address(group: 0xABCD)
        try cluster.register(group: group, of: ["alice", "bob", "carol"])
        cluster.begin()
        let readers = [try cluster.connect("bob", node: 1), try cluster.connect("carol", node: 2, shard: 1)]
        let dave = try cluster.connect("dave", node: 3)
        cluster.say(.typing(to: group.text, isRecording: false), dave)
        cluster.pass(.seconds(1))
        var writers: [ShardCluster.Client] = []
        for index in 0..<6 {
            // A single connection may not send that often.
            writers.append(try cluster.connect("alice", node: index % 2 * 4))
            cluster.say(.typing(to: group.text, isRecording: false), writers[index])
            cluster.pass(.milliseconds(500))
        }
        cluster.pass(.milliseconds(500))
        for reader in readers {
            let reported = cluster.typings(reader)
            #expect(reported.first == "alice 5000 in \(group)", "\(reported)")
            #expect(reported.count == 2, "\(reported)")
        }
        for session in writers + [dave] { #expect(cluster.typings(session).isEmpty) }
    }

    @Test func `a removed member sees nobody type, even if the removal is not sequenced yet`() throws {
        let node = UniqueID(high: 1, low: 1)
        let group = Address(group: 0xABCD)
        let users = try ["alice", "bob", "carol"].map { try #require(Address($0)) }
        var list = try Group.create(by: users[0], name: "hens", with: [users[1], users[2]], id: 1, at: 1)
            .get()
        try list.make(.remove([users[2]]), by: users[0], id: 2, at: 2)
        let member = Member(id: node, name: "n1", zone: "z", address: "a:1", clientAddress: "c:1")
        let ring = RingTable(try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: [member]))
        let slot = ring.slot(of: group)
        let ballot = Ballot(round: 1, proposer: node)
        let state = RegisterState(promised: ballot, accepted: ballot, value: list.encode())
        let logged = ReplicaRecord.register(key: group, state).logRecord(slot: slot)
        var shard = ShardMachine(node: node, nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
        try shard.replay(
            slot: slot, kind: logged.kind, head: logged.head, bodyBytes: 0,
            at: LogLocation(segment: 1, blockOffset: 0, index: 0))
        var actions: [ShardAction] = []
        shard.replayed(into: &actions)
        let now = Instant(nanoseconds: 1_000_000_000)
        shard.ringAdopted(ring, now: now, into: &actions)
        func shown(_ author: Address) -> [Address] {
            var actions: [ShardAction] = []
            let notice = TypingNotice(from: author, to: group, isRecording: false, stamp: now)
            shard.peerSent(
                .presence(.typing(slot: slot, version: ring.version(of: slot), notice)), from: node, now: now,
                into: &actions)
            return actions.compactMap { action in
                if case .send(_, .presence(.typing(_, _, let notice))) = action { return notice.to }
                return nil
            }
        }
        #expect(shown(users[2]).isEmpty)
        #expect(shown(users[0]) == [users[1]])
    }

    @Test func `large groups do not show who is typing`() throws {
        var cluster = try ShardCluster(nodes: 1, shards: 1)
        let names = (0...Limits.typingMembersMax).map { "member\($0)" }
        for name in names { try cluster.register(name) }
        let group = Address(group: 1)
        try cluster.register(group: group, of: names)
        cluster.begin()
        let (writer, reader) = (try cluster.connect(names[0], node: 0), try cluster.connect(names[1], node: 0))
        cluster.say(.typing(to: group.text, isRecording: false), writer)
        cluster.pass(.seconds(1))
        #expect(cluster.typings(reader).isEmpty)
    }

    @Test mutating func `a blocked sender's typing is not shown`() throws {
        let mallory = try cluster.connect("mallory", node: others[0])
        let carol = try cluster.connect("carol", node: others[0])
        let bob = try cluster.connect("bob", node: others[1])
        cluster.say(.typing(to: "bob", isRecording: false), mallory)
        cluster.say(.typing(to: "bob", isRecording: false), carol)
        cluster.pass(.seconds(6))
        #expect(cluster.typings(bob) == ["carol 5000"])
    }

    @Test func `a typing notice costs at most two messages between nodes, even with a thousand conversations`() throws {
        let conversations = 1000
        var cluster = try ShardCluster(nodes: 5, shards: 2)
        for index in 0..<conversations {
            try cluster.register("a\(index)")
            try cluster.register("b\(index)")
        }
        cluster.begin()
        var writers: [ShardCluster.Client] = []
        var readers: [ShardCluster.Client] = []
        for index in 0..<conversations {
            writers.append(try cluster.connect("a\(index)", node: index % 5, shard: index / 5 % 2))
            readers.append(try cluster.connect("b\(index)", node: (index + 1 + index / 10 % 4) % 5))
        }
        for (index, writer) in writers.enumerated() {
            cluster.say(.typing(to: "b\(index)", isRecording: false), writer)
        }
        cluster.pass(.seconds(3))
        cluster.messages = []
        for (index, writer) in writers.enumerated() {
            cluster.say(.typing(to: "b\(index)", isRecording: false), writer)
        }
        cluster.pass(.milliseconds(500))
        let count = cluster.messages.count { message in
            switch message {
            case .presence(.typing), .presence(.typingFor): true
            default: false
            }
        }
        print("typing: \(conversations) conversations over 5 nodes, each said once: \(count) messages between nodes")
        for reader in readers { #expect(cluster.typings(reader).count == 2) }
        #expect(count <= 2 * conversations)
    }
}
