import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// What each event costs a cluster of three nodes. `Design/Architecture.md` has the same numbers: change both together.
@Suite("Cost of events")
struct EventCostTests {
    private struct Cost: Equatable {
        /// Messages between different nodes, by kind.
        var messages: [String: Int]
        var records = 0
        var syncs = 0
    }

    private var cluster: ShardCluster
    private let names = (0..<10).map { "user\($0)" }
    private let key = StreamKey(device: 9, stream: 7)

    init() throws {
        cluster = try ShardCluster(nodes: 3, shards: 1)
        for name in names { try cluster.register(name) }
    }

    /// The cost of an event. It leaves out what an idle cluster sends too, unless told otherwise.
    private mutating func cost(
        without idle: Set<String> = ["compare", "compared", "clockRequest", "clockReply"],
        of event: (inout ShardCluster) throws -> Void
    ) rethrows -> Cost {
        (cluster.messages, cluster.logged, cluster.syncs) = ([], [:], 0)
        try event(&cluster)
        let kinds = cluster.messages.map(\.kindName).filter { !idle.contains($0) }
        return Cost(
            messages: Dictionary(kinds.map { ($0, 1) }, uniquingKeysWith: +),
            records: cluster.logged.values.joined().count, syncs: cluster.syncs)
    }

    /// Starts the cluster and connects people to its nodes in turn.
    private mutating func connect(_ count: Int) throws -> [ShardCluster.Client] {
        cluster.begin()
        let sessions = try (0..<count).map { try cluster.connect(names[$0], node: $0 % 3) }
        cluster.pass(.seconds(3))
        return sessions
    }

    private static func send(_ number: StreamNumber, to recipient: String = "user1") -> ClientFrame {
        .send(.init(to: recipient, stream: 7, number: number, body: [1]))
    }

    /// Makes the cluster one of two regions. Among its own people, that must cost nothing.
    private mutating func linkRegion() throws {
        cluster = try ShardCluster(nodes: 3, shards: 1, isLinked: true)
        for name in names { try cluster.register(name) }
    }

    @Test(arguments: [false, true]) mutating func `a message to one person`(isLinked: Bool) throws {
        if isLinked { try linkRegion() }
        let (people, key) = (try connect(2), key)
        let first = cost { $0.say(Self.send(1), people[0]) }
        let sending = ["replicate": 2, "replicated": 2]
        // It also opens the stream, and notes that the sender accepts answers.
        #expect((first.messages.values.reduce(0, +), first.records, first.syncs) == (20, 9, 9))
        let sent = cost { $0.say(Self.send(2), people[0]) }
        #expect(sent == Cost(messages: sending, records: 3, syncs: 3))
        let stored = cost { $0.say(.ack(key, upTo: 2), people[1]) }
        #expect(stored == Cost(messages: ["acknowledge": 2, "receipt": 2], records: 6))
        let read = cost {
            $0.say(.read(from: "user0", key, upTo: 2), people[1])
            $0.pass(.milliseconds(50))
        }
        #expect(read == Cost(messages: ["acknowledge": 2, "receipt": 2], records: 6))
        guard case .receipt(let receipt) = cluster.frames[people[0].token]?.last else {
            Issue.record("the sender got no receipt")
            return
        }
        let known = cost { $0.say(.receiptsKnown([receipt]), people[0]) }
        #expect(known == Cost(messages: ["receiptsKnown": 2]))
        let deleted = cost { $0.pass(.seconds(5)) }
        #expect(deleted == Cost(messages: ["accountCheck": 3, "accountsChecked": 3], records: 3))
    }

    @Test mutating func `a batch takes as many messages and syncs as one message`() throws {
        let people = try connect(2)
        cluster.say(Self.send(1), people[0])
        let sent = cost { $0.say([2, 3, 4, 5].map { Self.send($0) }, people[0]) }
        #expect(sent == Cost(messages: ["replicate": 2, "replicated": 2], records: 12, syncs: 3))
    }

    @Test mutating func `a message that is not acknowledged in time is announced`() throws {
        let people = try connect(2)
        cluster.say([1, 2].map { Self.send($0) }, people[0])
        #expect(cost { $0.pass(.milliseconds(100)) } == Cost(messages: [:]))
        #expect(cost { $0.pass(.milliseconds(100)) } == Cost(messages: ["announce": 2]))
        for case .reply(let reply) in cluster.messages {
            if case .announce(_, _, _, let number, _) = reply.kind { #expect(number == 2) }
        }
    }

    /// The cost of messages to a group, 50 ms apart, that all members store.
    private mutating func cost(ofGroupMessages count: Int, members: Int) throws -> [Cost] {
        let group = Address(group: 7)
        let key = StreamKey.ofGroup(group, since: 1)
        try cluster.register(group: group, of: Array(names.prefix(members)))
        let people = try connect(members)
        cluster.say(Self.send(1, to: group.text), people[0])
        // The group's first number is the event of its creation.
        for person in people { cluster.say(.ack(key, upTo: 2), person) }
        cluster.pass(.seconds(5))
        let last = StreamNumber(clamping: count + 2)
        let shown = cost { cluster in
            for number in (0..<count).map({ StreamNumber(clamping: $0 + 2) }) {
                cluster.say(Self.send(number, to: group.text), people[0])
                for person in people { cluster.say(.ack(key, upTo: number.next), person) }
                cluster.pass(.milliseconds(50))
            }
        }
        let later = cost { $0.pass(.seconds(5)) }
        let read = cost { $0.say(.read(from: group.text, key, upTo: last), people[1]) }
        let typing = cost { $0.say(.typing(to: group.text, isRecording: false), people[0]) }
        return [shown, later, read, typing]
    }

    @Test(arguments: [3, 10], [1, 5]) mutating func `messages to a group`(members: Int, count: Int) throws {
        let costs = try cost(ofGroupMessages: count, members: members)
        let each = [
            "replicate", "replicated", "collect", "collected", "acceptRegister", "registerAccepted", "fanOut",
            "fanOutStored",
        ]
        let shown = Dictionary(uniqueKeysWithValues: each.map { ($0, 2 * count) })
        #expect(costs[0] == Cost(messages: shown, records: 9 * count, syncs: 9 * count))
        // Closing, acks and deleting cost the same for one message as for five.
        let later = [
            "finish": 2, "finished": 2, "acceptRegister": 2, "registerAccepted": 2, "acknowledge": 2 * members,
            "receipt": 2 * members, "accountCheck": 3 * members, "accountsChecked": 3 * members,
        ]
        #expect(costs[1] == Cost(messages: later, records: 6 + 9 * members, syncs: 6))
        #expect(costs[2] == Cost(messages: ["acknowledge": 2, "receipt": 2], records: 6))
        #expect(costs[3] == Cost(messages: ["typingFor": members * 2 / 3]))
    }

    @Test mutating func `a group within one region costs the same as without regions`() throws {
        let alone: [Cost] = try cost(ofGroupMessages: 2, members: 3)
        try linkRegion()
        let linked: [Cost] = try cost(ofGroupMessages: 2, members: 3)
        #expect(linked == alone)
    }

    @Test(arguments: [false, true]) mutating func `typing to one person`(isLinked: Bool) throws {
        if isLinked { try linkRegion() }
        let people = try connect(2)
        let typing = cost { $0.say(.typing(to: "user1", isRecording: false), people[0]) }
        #expect(typing == Cost(messages: ["typingFor": 1]))
    }

    @Test(arguments: [0, 5]) mutating func `going offline and coming online`(watchers: Int) throws {
        let people = try connect(1 + watchers)
        for watcher in people.dropFirst() { cluster.say(.watch(["user0"]), watcher) }
        cluster.say(.ping(nonce: 1), people[0])
        let offline = cost {
            $0.leave(people[0])
            $0.pass(.seconds(2))
        }
        #expect(offline == Cost(messages: ["unsubscribe": 2, "seen": 2], records: 3))
        let online = try cost {
            _ = try $0.connect("user0", node: 0)
            $0.pass(.seconds(2))
        }
        #expect(
            online
                == Cost(messages: [
                    "readRegister": 2, "registerRead": 2, "subscribe": 2, "subscribed": 2, "settingsChanged": 2,
                    "seen": 2,
                ]))
    }

    @Test mutating func `a minute of an idle client`() throws {
        let people = try connect(1)
        func minute(_ cluster: inout ShardCluster) {
            for _ in 0..<2 {
                cluster.say(.ping(nonce: 1), people[0])
                cluster.pass(.seconds(30))
            }
        }
        minute(&cluster)
        let idle = cost(of: minute)
        #expect(idle == Cost(messages: ["seen": 2, "sessionAudit": 4], records: 3))
    }

    @Test mutating func `a minute of an idle cluster`() {
        cluster.begin()
        var busySteps = 0
        let idle = cost(without: ["clockRequest", "clockReply"]) { cluster in
            for _ in 0..<1200 {
                let before = cluster.messages.count
                cluster.pass(.milliseconds(50))
                if cluster.messages[before...].map(\.kindName).contains("compare") { busySteps += 1 }
            }
        }
        #expect(idle == Cost(messages: ["compare": 1200, "compared": 1200]))
        #expect(busySteps == 50, "comparisons leave together")
    }
}
