import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import Testing

/// Rounds that use what the round before has read, and that leave their numbers in the window for a while.
@Suite("Sequencer of a group")
struct GroupSequencerTests {
    private var cluster: ShardCluster
    private let group = Address(group: 7)
    /// The node that sequences the group first.
    private let first: Int
    private let people: [ShardCluster.Client]

    init() throws {
        var cluster = try ShardCluster(nodes: 3, shards: 1)
        let names = ["alice", "bob", "carol"]
        for name in names { try cluster.register(name) }
        try cluster.register(group: group, of: names)
        cluster.begin()
        let first = try #require(cluster.ids.firstIndex(of: cluster.ring.owners(of: cluster.ring.slot(of: group))[0]))
        people = try names.map { try cluster.connect($0, node: (first + 1) % 3) }
        cluster.pass(.seconds(1))
        for person in people { _ = cluster.numbers(person) }
        (self.cluster, self.first) = (cluster, first)
    }

    private mutating func send(_ number: Int) {
        let send = ClientFrame.Send(to: group.text, stream: 7, number: StreamNumber(clamping: number), body: [1])
        cluster.say(.send(send), people[0])
    }

    @Test mutating func `a change right after a message is delivered at once, and ends a membership`() {
        send(1)
        let removal = GroupChange.edit(.remove([people[2].user]), by: people[0].user, id: 2, at: 2)
        cluster.change(group, .group(removal), node: (first + 2) % 3)
        #expect(cluster.numbers(people[1]) == ["2", "3"])
        send(2)
        cluster.pass(.seconds(5))
        #expect(cluster.numbers(people[1]) == ["4"])
        #expect(cluster.numbers(people[2]) == ["2", "3"])
    }

    @Test mutating func `a new message reaches the members without a read of the log`() {
        let (send, people) = (ClientFrame.Send(to: group.text, stream: 7, number: 1, body: [1]), people)
        cluster.withHangingReads { cluster in
            cluster.say(.send(send), people[0])
            #expect(cluster.numbers(people[1]) == ["2"])
        }
    }

    @Test(arguments: [(nodes: 1, syncs: 1), (nodes: 2, syncs: 2), (nodes: 3, syncs: 2)])
    func `a message waits for one sync on a single node, and for two on several`(nodes: Int, syncs: Int) throws {
        var cluster = try ShardCluster(nodes: nodes, shards: 1)
        for name in ["alice", "bob"] { try cluster.register(name) }
        try cluster.register(group: group, of: ["alice", "bob"])
        cluster.begin()
        let (alice, bob) = (try cluster.connect("alice", node: 0), try cluster.connect("bob", node: 0))
        cluster.send(1, to: group.text, from: alice)
        cluster.pass(.seconds(2))
        #expect(cluster.numbers(bob) == ["1", "2"])
        cluster.setLogs(.hanging)
        cluster.send(2, to: group.text, from: alice)
        for _ in 0..<syncs {
            #expect(cluster.numbers(bob).isEmpty)
            cluster.syncOnce()
        }
        #expect(cluster.numbers(bob) == ["3"])
    }

    @Test mutating func `another owner takes over open numbers, and the first one notices when it returns`() {
        send(1)
        cluster.setLinks(of: first, areUp: false)
        send(2)
        cluster.setLinks(of: first, areUp: true)
        send(3)
        cluster.pass(.seconds(10))
        send(4)
        #expect(cluster.numbers(people[1]) == ["2", "3", "4", "5"])
    }

    @Test(arguments: [100, 650, 1400, 2900] as [UInt64])
    mutating func `no other owner takes over while messages keep coming`(milliseconds: UInt64) {
        for number in 1...20 {
            send(number)
            cluster.pass(.milliseconds(milliseconds))
        }
        cluster.pass(.seconds(5))
        #expect(cluster.numbers(people[1]).count == 20)
        for case .request(let request) in cluster.messages {
            if case .prepareRegister(_, group.part(.order), _) = request.kind { Issue.record("a takeover") }
        }
        #expect(cluster.messages.count { if case .fanOut = $0 { true } else { false } } == 2 * 20)
    }
}
