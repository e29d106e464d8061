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

    @Test func `a burst goes to the mailboxes in portions, each after the sync of the one before`() throws {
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
        for number in StreamNumber(1)...50 {
            cluster.say(.send(.init(to: group.text, stream: 7, number: number, body: [1])), alice)
        }
        var portions: [Int] = []
        for _ in 0..<20 {
            cluster.syncOnce()
            portions.append(cluster.numbers(alice).count)
        }
        #expect(portions.reduce(0, +) == 50)
        #expect(portions.max() == FanOut.pairsMax / 193)
    }
}
