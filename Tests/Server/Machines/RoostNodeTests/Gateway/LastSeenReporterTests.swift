import RoostCore
import RoostMessages
import RoostNode
import Testing

@Suite("Reports of activity without a gateway")
struct LastSeenReporterTests {
    @Test func `all owners hear of a session at its start, and then once a minute`() throws {
        var bench = try PartBench()
        var (sessions, subscriptions, reporter) = (bench.sessions(), Subscriptions(), LastSeenReporter())
        subscriptions.begin(1, of: bench.alice, &sessions, bench.view, now: bench.now, into: &bench.actions)
        reporter.add(1)
        let counts: [Int] = [TimeSpan.seconds(0), .seconds(59), .seconds(60)].map { pause in
            var actions: [ShardAction] = []
            reporter.begin(now: bench.now + pause)
            reporter.report(sessions, in: bench.ring, now: bench.now + pause, into: &actions)
            return actions.count
        }
        #expect(counts == [3, 0, 3])
    }
}
