import Glibc
import RoostConnection
import RoostCore
import RoostFrameCodec
import RoostFrames
import Testing

extension ClusterProcessTests {
    /// Presence and typing notices over real sockets.
    @Suite(.serialized) struct Presence {
        @Test(.timeLimit(.minutes(1)))
        func `a watcher sees people connect, disconnect, and lose their node`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                await alice.watch([bob])
                try await bob.connect(to: cluster[2])
                try await alice.sees(bob, online: true)
                await bob.disconnect()
                try await alice.sees(bob, online: false)

                try await bob.connect(to: cluster[3])
                try await alice.sees(bob, online: true)
                // The node does not return, and no other one reports the end of bob's connection.
                await cluster[3].signal(SIGSTOP)
                await bob.disconnect()
                try await alice.sees(bob, online: false, seconds: 20)
                let before = await alice.presences[bob.name]
                await cluster[3].signal(SIGCONT)

                // The last-seen time survives a restart of all nodes.
                try await cluster.killAll()
                try await cluster.start()
                try await cluster.ready(cluster.nodes)
                try await wait(for: "alice to be back") { await alice.node != nil }
                try await alice.sees(bob, online: false, seconds: 20)
                let after = await alice.presences[bob.name]
                guard case .offline(let first) = before, case .offline(let second) = after else {
                    Issue.record("\(String(describing: before)), then \(String(describing: after))")
                    return
                }
                try #require(max(first.since(second), second.since(first)) < .seconds(70))
            }
        }

        @Test(.timeLimit(.minutes(1)))
        func `typing notices arrive at once, also after a reconnect, and expire after five seconds`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice", encoding: .json)
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                await alice.type(to: bob, isRecording: true)
                try await wait(for: "bob to see alice record") { await bob.typings.count == 1 }
                let first = try #require(await bob.typings.first)
                try #require(first.isRecording && first.from == alice.name)
                try #require((4500...5000).contains(first.milliseconds))

                await bob.disconnect()
                try await Task.sleep(for: .seconds(3))
                await alice.type(to: bob)
                try await Task.sleep(for: .seconds(2))
                try await bob.connect(to: cluster[3])
                try await wait(for: "bob to see the rest of it") { await bob.typings.count == 2 }
                let second = try #require(await bob.typings.last)
                try #require(!second.isRecording && (500...3000).contains(second.milliseconds))

                await bob.disconnect()
                try await Task.sleep(for: .seconds(5))
                try await bob.connect(to: cluster[2])
                try await bob.drained()
                try await Task.sleep(for: .seconds(1))
                try #require(await bob.typings.count == 2)
            }
        }
    }
}
