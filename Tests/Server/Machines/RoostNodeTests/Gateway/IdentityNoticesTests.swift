import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import Testing

@Suite("Notices of new identities without a gateway")
struct IdentityNoticesTests {
    private var bench: PartBench
    private var notices = IdentityNotices()
    private let answer: ShardAction = .registerAnswer(token: 5, .value([1]))

    init() throws {
        bench = try PartBench()
        notices.tell(of: bench.alice, answer: answer, &bench.view, now: bench.now, into: &bench.actions)
        bench.actions = []
    }

    private mutating func hear(_ node: Int, shard: Int = 0, of count: Int = 1) {
        notices.heard(
            100, by: bench.nodes[node], shard: shard, of: count, bench.view, now: bench.now, into: &bench.actions)
    }

    @Test mutating func `the answer waits for every shard of every node`() {
        for node in [0, 1] { hear(node) }
        for _ in 0..<2 { hear(2, shard: 0, of: 2) }
        #expect(bench.actions == [] && notices.holdsAnswers)
        hear(2, shard: 1, of: 2)
        #expect(bench.actions == [answer] && !notices.holdsAnswers)
    }

    @Test mutating func `a silent node holds the answer for two seconds`() {
        notices.finish(bench.view, now: bench.now + .milliseconds(1999), into: &bench.actions)
        #expect(bench.actions == [])
        notices.finish(bench.view, now: bench.now + .seconds(2), into: &bench.actions)
        #expect(bench.actions == [answer])
    }

    @Test mutating func `a node out of reach holds no answer, and is told when it returns`() {
        bench.view.setLink(to: bench.nodes[2], isUp: false)
        for node in [0, 1] { hear(node) }
        for node in bench.nodes { notices.retell(node, bench.view, into: &bench.actions) }
        #expect(bench.actions == [answer, .send(bench.nodes[2], .identity(.begun(bench.alice, 100)))])
    }
}
