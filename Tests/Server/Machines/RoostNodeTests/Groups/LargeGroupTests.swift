import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import Testing

@Suite("Large groups")
struct LargeGroupTests {
    private let group = Address(group: 7)

    @Test func `each member gets only its own part of a divided message, at once or from the log`() throws {
        var cluster = try ShardCluster(nodes: 3, shards: 1)
        let names = ["alice", "bob", "carol", "dave"]
        for name in names { try cluster.register(name) }
        try cluster.register(group: group, of: names)
        cluster.begin()
        var people = [try cluster.connect("alice", node: 0), try cluster.connect("bob", node: 1)]
        let parts = ["bob", "carol", "stranger"].compactMap { UserName($0) }.map {
            DividedBody.Part(for: $0, Array($0.text.utf8))
        }
        let body = DividedBody(parts: parts, common: Array(".".utf8)).bytes
        let content = MessageContent(MessageHeader(kind: .control), body: body)
        cluster.say(.send(.init(to: group.text, stream: 7, number: 1, content: content)), people[0])
        cluster.pass(.seconds(1))
        people += [try cluster.connect("carol", node: 2), try cluster.connect("dave", node: 2)]
        cluster.pass(.seconds(2))
        var bodies: [[UInt8]] = []
        for person in people {
            for case .message(let message) in cluster.received(person) where message.number == 2 {
                bodies.append(message.body)
            }
        }
        let expected: [[UInt8]] = [DividedBody.blank, Array("bob.".utf8), Array("carol.".utf8), DividedBody.blank]
        #expect(bodies == expected)
    }

    @Test func `the backlog has the list of a join, whoever is absent`() throws {
        var cluster = try ShardCluster(nodes: 3, shards: 1, isLinked: true)
        // Bob has no account here, and the other region never answers.
        for name in ["alice", "carol"] { try cluster.register(name) }
        try cluster.register(group: group, of: ["alice", "bob"])
        cluster.begin()
        let hash = SHA256.hash([])
        let edits: [(Group.Edit, String)] = [(.makeLink(hash: hash), "alice"), (.join(hash: hash), "carol")]
        for (index, (edit, name)) in edits.enumerated() {
            let author = try #require(Address(name))
            cluster.change(group, .group(.edit(edit, by: author, id: UInt64(2 + index), at: 2)), node: 0)
            cluster.pass(.seconds(10))
        }
        var bodies: Set<String> = []
        for case .request(let request) in cluster.messages {
            guard case .replicate(let batch) = request.kind, batch.key == .ofGroup(group, since: 0) else { continue }
            for entry in batch.messages where entry.number == 3 {
                bodies.insert(String(decoding: MessageContent(bytes: entry.body).body, as: UTF8.self))
            }
        }
        let list = #""list":["alice","bob","carol"]"#
        #expect(bodies == [#"{"version":3,"event":"joined","by":"carol","hasLink":true,\#(list)}"#])
    }

    @Test func `only the member who joins by the link gets the list with the event`() throws {
        var cluster = try ShardCluster(nodes: 3, shards: 1)
        let names = ["alice", "bob", "carol"]
        for name in names { try cluster.register(name) }
        try cluster.register(group: group, of: ["alice"])
        cluster.begin()
        let people = try names.enumerated().map { try cluster.connect($1, node: $0) }
        let hash = SHA256.hash([])
        for (index, person) in people.enumerated() {
            let edit: Group.Edit = index == 0 ? .makeLink(hash: hash) : .join(hash: hash)
            cluster.change(group, .group(.edit(edit, by: person.user, id: UInt64(2 + index), at: 2)), node: 0)
            cluster.pass(.seconds(1))
        }
        var bodies: [String] = []
        for person in people {
            for case .message(let message) in cluster.received(person) where message.number == 4 {
                bodies.append(String(decoding: message.body, as: UTF8.self))
            }
        }
        let start = #"{"version":4,"event":"joined","by":"carol""#
        #expect(bodies == [start + "}", start + "}", start + #","hasLink":true,"list":["alice","bob","carol"]}"#])
    }

    /// The first message has a round of its own.
    @Test(arguments: [(1, 49), (2000, 21)])
    func `a burst goes in portions, and a small one to each member at once`(bytes: Int, atOnce: Int) throws {
        var cluster = try ShardCluster(nodes: 3, shards: 1)
        try cluster.register("alice")
        try cluster.register(group: group, of: ["alice"])
        cluster.begin()
        let alice = try cluster.connect("alice", node: 0)
        for batch in 0..<6 {
            let added = (0..<32).compactMap { Address("user\(batch)-\($0)") }
            let change = GroupChange.edit(.add(added), by: alice.user, id: UInt64(2 + batch), at: 2)
            cluster.change(group, .group(change), node: 0)
            cluster.pass(.milliseconds(100))
        }
        _ = cluster.numbers(alice)
        cluster.setLogs(.hanging)
        let body = [UInt8](repeating: 1, count: bytes)
        for number in StreamNumber(1)...50 {
            cluster.say(.send(.init(to: group.text, stream: 7, number: number, body: body)), alice)
        }
        var portions: [Int] = []
        var pairs: [Int] = []
        for _ in 0..<20 {
            cluster.messages = []
            cluster.syncOnce()
            // Each request goes to two other nodes.
            pairs.append(0)
            for case .fanOut(let sent) in cluster.messages {
                pairs[pairs.count - 1] += sent.messages.count * sent.recipients.count
            }
            portions.append(cluster.numbers(alice).count)
        }
        #expect(portions.reduce(0, +) == 50)
        #expect(portions.max() == atOnce)
        #expect(pairs.reduce(0, +) == 2 * 50 * 193 && pairs.allSatisfy { $0 <= 2 * FanOut.pairsMax })
    }
}
