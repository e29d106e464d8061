import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

/// The regular work for sessions reaches all of them, but only a portion in each step.
@Suite("Many sessions")
struct ManySessionsTests {
    @Test func `deadlines are checked in portions, also while sessions leave`() {
        var shard = ShardMachine(
            node: UniqueID(high: 1, low: 1), nodeName: "n", shard: 0, random: SeededRandom(seed: 1))
        let tokens = (0..<50_000).map { _ in shard.clientOpened(bearerToken: nil, now: .zero) }
        var (open, leaving) = (Set(tokens), tokens[...])
        // All have missed the deadline for `hello`. One pass must find them.
        var now = Instant.zero + .seconds(100)
        let end = now + .seconds(1)
        var most = 0
        while now < end {
            var actions: [ShardAction] = []
            shard.timerFired(now: now, wallTime: 0, into: &actions)
            most = max(most, actions.count)
            for case .close(let token, _) in actions { open.remove(token) }
            let token = leaving.removeFirst()
            open.remove(token)
            shard.clientClosed(session: token, now: now, into: &actions)
            now = shard.nextDeadline
        }
        let missed = open.count
        #expect(most == 256)
        #expect(missed == 0)
    }

    @Test func `activity is reported and logged, and sessions are audited, in portions`() throws {
        var cluster = try ShardCluster(nodes: 2, shards: 1)
        let names = (0..<300).map { "user\($0)" }
        for name in names { try cluster.register(name) }
        cluster.begin()
        for name in names { _ = try cluster.connect(name, node: 0) }
        var (reported, logged, audited): ([Int], [Int], [Int]) = ([], [], [])
        // Each timer fires at most once in a step of this length.
        for _ in 0..<40 * 20 {
            (cluster.messages, cluster.logged) = ([], [:])
            cluster.pass(.milliseconds(50))
            var (users, sessions) = (0, 0)
            for case .presence(.seen(_, _, let seen)) in cluster.messages { users += seen.count }
            for case .presence(.sessionAudit(_, let calls)) in cluster.messages { sessions += calls.count }
            reported.append(users)
            audited.append(sessions)
            logged.append(cluster.logged[1]?.count ?? 0)
        }
        func firstRun(_ counts: [Int]) -> [Int] { Array(counts.drop { $0 == 0 }.prefix { $0 > 0 }) }
        #expect(firstRun(reported) == [64, 64, 64, 64, 44])
        #expect(firstRun(logged) == [64, 64, 64, 64, 44])
        #expect(firstRun(audited) == [256, 44])
    }
}
