import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// Which sessions see whose presence, and how soon.
@Suite("Presence")
struct PresenceTests {
    private static func cluster(nodes: Int = 3, shards: Int = 2) throws -> ShardCluster {
        var cluster = try ShardCluster(nodes: nodes, shards: shards)
        for name in ["alice", "bob", "carol"] { try cluster.register(name) }
        return cluster
    }

    @Test func `a watcher sees the state at once and every change, through any shard and node`() throws {
        var cluster = try PresenceTests.cluster()
        cluster.begin()
        let alice = try cluster.connect("alice", node: 0, shard: 1)
        cluster.say(.watch(["bob"]), alice)
        #expect(cluster.states(alice) == ["bob never"])
        let bob = try cluster.connect("bob", node: 2)
        cluster.pass(.milliseconds(300))
        #expect(cluster.states(alice) == ["bob online"])
        cluster.leave(bob)
        cluster.pass(.milliseconds(300))
        #expect(cluster.states(alice) == ["bob offline"])
        cluster.say(.watch(["carol"]), alice)
        #expect(cluster.states(alice) == ["carol never"])
        _ = try cluster.connect("bob", node: 1)
        cluster.pass(.seconds(1))
        #expect(cluster.states(alice).isEmpty, "bob is not on the screen any more")
    }

    @Test func `a person who hides looks like one who does not exist`() throws {
        var cluster = try ShardCluster(nodes: 3, shards: 2)
        for name in ["alice", "bob", "carol"] { try cluster.register(name) }
        var people = People()
        let alice = try #require(UserName("alice"))
        let bob = try #require(UserName("bob"))
        let isAdded = people.add(alice, to: .contacts) && people.add(bob, to: .blocked)
        #expect(isAdded)
        try cluster.register("hidden", presence: .nobody)
        try cluster.register("shy", presence: .contacts, people: people)
        try cluster.register("open", presence: .everyone, people: people)
        cluster.begin()
        for name in ["hidden", "shy", "open"] { _ = try cluster.connect(name, node: 1) }
        var seen: [String: [String]] = [:]
        for name in ["alice", "bob", "carol"] {
            let session = try cluster.connect(name, node: 0)
            cluster.say(.watch(["hidden", "shy", "open", "stranger"]), session)
            cluster.pass(.seconds(1))
            seen[name] = cluster.states(session).sorted()
        }
        #expect(seen["alice"] == ["hidden ?", "open online", "shy online", "stranger ?"])
        #expect(seen["bob"] == ["hidden ?", "open ?", "shy ?", "stranger ?"])
        #expect(seen["carol"] == ["hidden ?", "open online", "shy ?", "stranger ?"])
    }

    @Test func `when a node dies, its sessions go offline and another owner takes over its reports`() throws {
        var cluster = try PresenceTests.cluster(nodes: 5)
        cluster.begin()
        let place = try #require(Address("bob"))
        let owners = cluster.ring.owners(of: cluster.ring.slot(of: place)).compactMap(cluster.ids.firstIndex)
        let others = cluster.ids.indices.filter { !owners.contains($0) }
        // Bob is connected to a node that does not own him, alice to the other one.
        _ = try cluster.connect("bob", node: others[0])
        let alice = try cluster.connect("alice", node: others[1])
        cluster.say(.watch(["bob"]), alice)
        #expect(cluster.states(alice) == ["bob online"])
        cluster.pass(.seconds(2))
        cluster.setLinks(of: others[0], areUp: false)
        cluster.pass(.seconds(4))
        #expect(cluster.states(alice).isEmpty, "a broken link does not mean that the node is dead yet")
        cluster.pass(.seconds(2))
        #expect(cluster.states(alice) == ["bob offline"])
        for owner in owners.dropLast() { cluster.setLinks(of: owner, areUp: false) }
        _ = try cluster.connect("bob", node: owners[2])
        cluster.pass(.seconds(3))
        #expect(cluster.states(alice).isEmpty, "two of three owners are gone: bob cannot log in")
        cluster.setLinks(of: owners[0], areUp: true)
        _ = try cluster.connect("bob", node: owners[2])
        cluster.pass(.seconds(3))
        #expect(cluster.states(alice) == ["bob online"])
        cluster.setLinks(of: owners[1], areUp: true)
        cluster.setLinks(of: others[0], areUp: true)
        cluster.pass(.seconds(40))
        #expect(cluster.states(alice).isEmpty)
    }

    @Test func `if the end of a session is not reported, the session audit finds it`() throws {
        var cluster = try PresenceTests.cluster(nodes: 5)
        cluster.begin()
        let place = try #require(Address("bob"))
        let owners = cluster.ring.owners(of: cluster.ring.slot(of: place)).compactMap(cluster.ids.firstIndex)
        let others = cluster.ids.indices.filter { !owners.contains($0) }
        let bob = try cluster.connect("bob", node: others[0])
        let alice = try cluster.connect("alice", node: others[1])
        cluster.say(.watch(["bob"]), alice)
        #expect(cluster.states(alice) == ["bob online"])
        cluster.pass(.seconds(2))
        cluster.cut.insert(others[0])
        cluster.leave(bob)
        cluster.cut.remove(others[0])
        cluster.pass(.milliseconds(500))
        #expect(cluster.states(alice).isEmpty)
        cluster.pass(.seconds(31))
        #expect(cluster.states(alice) == ["bob offline"])
    }

    @Test func `every owner logs the last activity at most once a minute, and restores it`() throws {
        var cluster = try PresenceTests.cluster()
        cluster.begin()
        cluster.logged = [:]
        for _ in 0..<20 {
            let bob = try cluster.connect("bob", node: 0)
            cluster.pass(.seconds(2))
            cluster.leave(bob)
            cluster.pass(.seconds(4))
        }
        cluster.pass(.seconds(120))
        let seen = (cluster.logged[1] ?? []).compactMap { record in
            if case .lastSeen(let user, let milliseconds) = record, user.text == "bob" { milliseconds } else { nil }
        }
        #expect((2...4).contains(seen.count), "two minutes with several connections: \(seen)")
        #expect(cluster.logged[0]?.count == seen.count && cluster.logged[2]?.count == seen.count)

        var next = try PresenceTests.cluster()
        let bob = try #require(Address("bob"))
        for node in next.ids.indices {
            for record in cluster.logged[node] ?? [] {
                try next.replay(record, of: bob, node: node)
            }
        }
        next.begin()
        let alice = try next.connect("alice", node: 0)
        next.say(.watch(["bob"]), alice)
        let frames = next.frames[alice.token] ?? []
        let last = try #require(seen.last)
        #expect(frames.contains(.presence(user: bob, .offline(lastSeen: last))))
    }

    @Test(arguments: [1, 5]) func `a change costs one message for each watching node`(nodesWithWatchers: Int) throws {
        let watchers = 10_000
        var cluster = try ShardCluster(nodes: 5, shards: 2)
        try cluster.register("star")
        let star = try #require(Address("star"))
        let owners = cluster.ring.owners(of: cluster.ring.slot(of: star)).compactMap(cluster.ids.firstIndex)
        let others = cluster.ids.indices.filter { !owners.contains($0) }
        let places = nodesWithWatchers == 1 ? [others[0]] : Array(cluster.ids.indices)
        for index in 0..<watchers { try cluster.register("w\(index)") }
        cluster.begin()
        var sessions: [ShardCluster.Client] = []
        for index in 0..<watchers {
            let session = try cluster.connect("w\(index)", node: places[index % places.count], shard: index / 5 % 2)
            sessions.append(session)
            cluster.say(.watch(["star"]), session)
        }
        cluster.pass(.seconds(2))
        #expect(cluster.count(sessions, shown: "star never") == watchers)
        cluster.messages = []
        let session = try cluster.connect("star", node: owners[0])
        cluster.pass(.seconds(2))
        let online = cluster.reported
        #expect(cluster.count(sessions, shown: "star online") == watchers)
        cluster.messages = []
        cluster.leave(session)
        cluster.pass(.seconds(2))
        let offline = cluster.reported
        #expect(cluster.count(sessions, shown: "star offline") == watchers)
        print(
            "presence: \(watchers) watchers on \(places.count) of 5 nodes: \(online) messages between nodes for online, "
                + "\(offline) for offline")
        // Owners do not need a message from another node.
        let strangers = places.filter { !owners.contains($0) }.count
        #expect(online == strangers && offline == strangers)
    }
}

extension ShardCluster {
    /// How many sessions were shown exactly this state.
    fileprivate mutating func count(_ sessions: [Client], shown state: String) -> Int {
        var count = 0
        for session in sessions where states(session) == [state] { count += 1 }
        return count
    }

    /// The number of presence reports between nodes.
    fileprivate var reported: Int {
        messages.count { message in
            if case .presence(.report) = message { true } else { false }
        }
    }
}
