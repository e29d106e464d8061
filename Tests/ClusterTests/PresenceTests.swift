import Glibc
import RoostConnection
import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// Presence and typing notices over real sockets.
    @Suite(.serialized) struct Presence {
        @Test func `a watcher sees people connect, disconnect, and lose their node`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                await alice.watch([bob])
                let start = ContinuousClock.now
                try await bob.connect(to: cluster[2])
                try await alice.sees(bob, online: true)
                await bob.disconnect()
                try await alice.sees(bob, online: false)

                try await bob.connect(to: cluster[3])
                try await alice.sees(bob, online: true)
                // The node does not return, and no other one reports the end of bob's connection.
                try await cluster[3].freeze()
                await bob.disconnect()
                try await alice.sees(bob, online: false)
                let before = await alice.presences[bob.name]
                cluster[3].signal(SIGCONT)

                // The last-seen time survives a restart of all nodes.
                try await cluster.killAll()
                try await cluster.start()
                try await cluster.ready(cluster.nodes)
                try await wait(for: "alice to be back") { await alice.node != nil }
                try await alice.sees(bob, online: false)
                let after = await alice.presences[bob.name]
                guard case .offline(let first) = before, case .offline(let second) = after else {
                    Issue.record("\(String(describing: before)), then \(String(describing: after))")
                    return
                }
                // The log gets the time once a minute.
                let lasted = UInt64(start.duration(to: .now).components.seconds)
                try #require(max(first.since(second), second.since(first)) < .seconds(lasted + 61))
            }
        }

        @Test func `typing notices arrive, also after a reconnect, and expire after five seconds`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice", encoding: .json)
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                let start = ContinuousClock.now
                /// The least that can be left of a notice, with a margin for rounding on the way. The wait for
                /// a peer's clock can count twice.
                func least() -> Int { 4900 - 2 * Int(start.duration(to: .now) / .milliseconds(1)) }
                await alice.type(to: bob, isRecording: true)
                try await wait(for: "bob to see alice record") { await !bob.typings.isEmpty }
                let seen = ContinuousClock.now
                let first = try #require(await bob.typings.first)
                try #require(first.isRecording && first.from == alice.name)
                try #require(Int(first.milliseconds) >= least() && first.milliseconds <= 5000)

                await bob.disconnect()
                try await Task.sleep(for: .milliseconds(200))
                try await bob.connect(to: cluster[3])
                try await wait(for: "bob to see the rest of it") { await bob.typings.count == 2 }
                let second = try #require(await bob.typings.last)
                try #require(Int(second.milliseconds) >= least() && second.milliseconds < 4900)

                await bob.disconnect()
                // The owner may keep the notice longer than a gateway has estimated.
                try await Task.sleep(for: Duration.milliseconds(5100) - seen.duration(to: .now))
                try await bob.connect(to: cluster[2])
                try await bob.drained()
                // A stored notice would come before this new one.
                let carol = try await cluster.user("carol")
                try await carol.connect(to: cluster[1])
                await carol.type(to: bob)
                try await wait(for: "bob to see carol type") { await bob.typings.last?.from == carol.name }
                try #require(await bob.typings.map(\.isRecording) == [true, true, false])
            }
        }
    }
}
