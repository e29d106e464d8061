import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import Testing

@Suite("Watching sessions without a gateway")
struct PresenceWatchersTests {
    @Test(arguments: [true, false])
    func `a restricted state is shown only with a permission under its own rule`(isAllowed: Bool) throws {
        let bench = try PartBench()
        let (sessions, bob, now) = (bench.sessions(), bench.bob, bench.now)
        var watchers = PresenceWatchers(node: bench.nodes[0], shard: 0)
        var actions: [ShardAction] = []
        watchers.adopt(bench.ring)
        watchers.watch([bob], session: 1, sessions: sessions, now: now, into: &actions)
        let report = PresenceMessage.Report(user: bob, version: 1, state: .person(.online), rule: 7)
        watchers.handed(report, source: bench.nodes[1], sessions: sessions, now: now, into: &actions)
        for rule: UInt64 in [5, 7] {
            let permission = PresenceMessage.Visibility(watcher: bench.alice, isAllowed: isAllowed || rule == 5)
            watchers.visibility(bob, rule: rule, [permission], sessions: sessions, now: now, into: &actions)
        }
        let shown: [PresenceState] = actions.compactMap {
            if case .frame(_, .presence(_, let state)) = $0 { state } else { nil }
        }
        #expect(shown == [isAllowed ? .online : .unknown])
    }
}
