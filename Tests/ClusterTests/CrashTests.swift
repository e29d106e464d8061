import Glibc
import RoostConnection
import RoostDevice
import RoostFrames
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// `kill -9` of nodes: every `sent` message still arrives.
    @Suite(.serialized) struct Crashes {
        @Test func `the gateway dies between accepted and sent: the client retries through another node`() async throws
        {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await bob.connect(to: cluster[2])
                try await alice.connect(to: cluster[1])
                await alice.say("0", to: bob)
                try await alice.all(.delivered)

                // With the other nodes stopped there is no majority: messages that the gateway has accepted cannot
                // become `sent`.
                try await cluster[2].freeze()
                try await cluster[3].freeze()
                for number in 1...100 { await alice.say("\(number)", to: bob) }
                try await wait(for: "all messages to be accepted") {
                    await alice.count(.accepted) == 101
                }
                try #require(await alice.count(.sent) == 1)
                try await cluster[1].kill()
                cluster[2].signal(SIGCONT)
                cluster[3].signal(SIGCONT)

                try await alice.all(.delivered)
                try #require(await alice.retries >= 100)
                try #require(await bob.received == (0...100).map(String.init))
                try #require(await alice.node != "n1")
            }
        }

        @Test func `an owner dies under load: senders continue, and no message is lost when it comes back`()
            async throws
        {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                let carol = try await cluster.user("carol")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                await alice.startCounting(to: bob, carol)
                try await alice.sends(more: 50)
                try await cluster[3].kill()
                try await alice.sends(more: size(150, long: 1000))
                try await cluster[3].start()
                try await cluster.ready([cluster[3]])
                try await alice.sends(more: 50)
                let texts = await alice.stopCounting()
                try await alice.all(.sent)

                // Now the owner that was away has to answer in place of one that was not.
                try await cluster[2].kill()
                try await bob.hear(texts.count)
                try await carol.connect(to: cluster[3])
                try await carol.drained()
                try #require(await bob.received == texts)
                try #require(await carol.received == texts)
            }
        }

        @Test func `all nodes die at once: everything sent is delivered, in order`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                for number in 1...500 { await alice.say("\(number)", to: bob) }
                try await alice.all(.sent)
                try await cluster.killAll()
                await alice.disconnect()
                try await cluster.start()
                try await cluster.ready(cluster.nodes)
                // Other nodes ask a node that has just started as soon as their links are open.
                try await wait(for: "a majority to confirm the sent messages") {
                    try await cluster.status().count { $0.pendingMessages == 500 } >= 2
                }

                try await bob.connect(to: cluster[2])
                try await bob.drained()
                try #require(await bob.received == (1...500).map(String.init))
                try await alice.connect(to: cluster[3])
                try await alice.all(.delivered)
                await alice.say("501", to: bob)
                try await bob.hear(501)
                try #require(await bob.received.last == "501")
                try await cluster.empty()
            }
        }

        @Test func `all nodes die under load: sent messages arrive, and retries deliver the rest once`()
            async throws
        {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                for number in 1...800 { await alice.say("\(number)", to: bob) }
                try await wait(for: "some messages to be sent") { await alice.count(.sent) >= 200 }
                // So some messages are on their way even if the nodes have been fast.
                for node in cluster.nodes { try await node.freeze() }
                for number in 801...900 { await alice.say("\(number)", to: bob) }
                try await cluster.killAll()
                try #require(await alice.count(.sent) < 900)
                try await cluster.start()
                try await bob.hear(900)
                try #require(await bob.errors.isEmpty)
                try await alice.all(.delivered)
                try #require(await bob.received == (1...900).map(String.init))
            }
        }

        @Test func `without a majority no message is sent, and a later retry delivers it once`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                await alice.say("1", to: bob)
                try await alice.all(.sent)
                try await cluster[2].kill()
                try await cluster[3].kill()
                let id = await alice.say("2", to: bob)
                try await wait(for: "UNAVAILABLE") { await alice.errors.contains { $0.code == .unavailable } }
                try #require(await alice.ticks[id] == .accepted)
                try await cluster[2].start()
                try await cluster[3].start()
                try await alice.all(.sent)
                try #require(await alice.retries > 0)
                try await bob.connect(to: cluster[3])
                try await bob.drained()
                try #require(await bob.received == ["1", "2"])
            }
        }
    }
}
