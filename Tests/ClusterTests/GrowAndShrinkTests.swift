import Foundation
import RoostConnection
import RoostCore
import RoostDevice
import RoostFrames
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// Operators add and remove nodes while people write to each other.
    @Suite(.serialized) struct GrowingAndShrinking {
        /// The share of each node among three.
        private let all = TestCluster.slots
        /// The share among four.
        private let quarters = TestCluster.slots * 3 / 4

        @Test func `a node joins and another leaves: every message arrives once, in order`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                await alice.startCounting(to: bob)
                let joiningNode = try await cluster.addWaitingNode()
                try await wait(for: "the status to say how to add n4") {
                    try await cluster.roost(["status"]).printed.contains("n4 waits. To add it: roost add n4")
                }

                let add = try await cluster.roost(["add", "n4", "--yes"])
                try #require(add.code == 0, "\(add.printed)")
                try #require(add.printed.contains("+\(quarters)"), "the plan must come first: \(add.printed)")
                try #require(add.printed.contains("n4 is a member and has its share."), "\(add.printed)")
                try await cluster.ready([joiningNode])
                try #require(
                    try await cluster.shares() == ["n1": quarters, "n2": quarters, "n3": quarters, "n4": quarters])

                let remove = try await cluster.roost(["remove", "n2", "--yes"])
                try #require(remove.code == 0, "\(remove.printed)")
                try #require(try await cluster[2].ended() == 0)
                try #require(try await cluster.shares() == ["n1": all, "n3": all, "n4": all])

                try await alice.sends(more: 1)
                let texts = await alice.stopCounting()
                try await alice.all(.delivered)
                try #require(await bob.received == texts)
            }
        }

        @Test func `a command that can ask only the leaving node sees the end of the move`() async throws {
            try await TestCluster.run(1, slots: SlotCount.least.value) { cluster in
                _ = try await cluster.addWaitingNode()
                let replace = try await cluster.roost(["replace", "n1", "n2", "--yes"])
                try #require(replace.code == 0, "\(replace.printed)")
                try #require(try await cluster[1].ended() == 0)
            }
        }

        @Test func `a node is replaced, a dead one is forgotten, and neither can come back`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                for number in 1...100 { await alice.say("\(number)", to: bob) }
                try await alice.all(.sent)
                _ = try await cluster.addWaitingNode()
                let replace = try await cluster.roost(["replace", "n2", "n4", "--yes"])
                try #require(replace.code == 0, "\(replace.printed)")
                try #require(try await cluster.shares() == ["n1": all, "n3": all, "n4": all])
                try #require(try await cluster[2].ended() == 0)
                try #require(try await cluster.refuses(cluster[2]))

                try await wait(for: "all links") { try await cluster.roost(["node", "safe-to-stop", "n4"]).code == 0 }
                try await cluster[3].kill()
                try #require(try await cluster.roost(["node", "safe-to-stop", "n4"]).code == 1)
                try await wait(for: "n3 to be known as dead") {
                    let forget = try await cluster.roost(["forget", "n3", "--yes"])
                    try #require(forget.code == 0 || forget.printed.contains("n3 is alive"), "\(forget.printed)")
                    return forget.code == 0
                }
                try #require(try await cluster.shares() == ["n1": all, "n4": all])
                try await cluster[3].launch()
                try #require(try await cluster[3].ended() == 0, "it must learn that it was forgotten")
                #expect(try cluster[3].logText().contains("has handed over no files"))
                try #require(try await cluster.refuses(cluster[3]))

                try await bob.connect(to: cluster[1])
                try await bob.hear(100)
                try #require(await bob.received == (1...100).map(String.init))
            }
        }

        @Test func `an impossible change is refused with an explanation, and changes nothing`() async throws {
            try await TestCluster.run(3, slots: SlotCount.standard.value) { cluster in
                let unasked = try await cluster.roost(["remove", "n2"])
                try #require(unasked.code == 1 && unasked.printed.contains("--yes"), "\(unasked.printed)")
                let unknown = try await cluster.roost(["remove", "n7", "--yes"])
                try #require(unknown.code == 1 && unknown.printed.contains("roost status"), "\(unknown.printed)")
                let alive = try await cluster.roost(["forget", "n2", "--yes"])
                try #require(alive.code == 1 && alive.printed.contains("roost remove n2"), "\(alive.printed)")
                let member = try await cluster.roost(["add", "n2", "--yes"])
                try #require(member.code == 1 && member.printed.contains("already a member"), "\(member.printed)")
                let idle = try await cluster.roost(["rebalance", "abort", "--yes"])
                try #require(idle.code == 1, "\(idle.printed)")
                let none = try await cluster.roost(["rebalance"])
                try #require(none.code == 0 && none.printed.contains("Nothing moves"), "\(none.printed)")
                try #require(try await cluster.shares() == ["n1": 4096, "n2": 4096, "n3": 4096])
            }
        }

        @Test func `a paused move can be cancelled without any effect`() async throws {
            try await TestCluster.run(3, slots: SlotCount.standard.value) { cluster in
                let joiningNode = try await cluster.addWaitingNode()
                try #require(try await cluster.roost(["rebalance", "pause"]).code == 0)
                let add = try await cluster.roost(["add", "n4", "--yes", "--detach", "--json"])
                try #require(add.code == 0 && add.printed.contains(#""outcome":"detached""#), "\(add.printed)")
                let progress = try await cluster.roost(["rebalance", "--once"])
                try #require(
                    progress.printed.contains("n4 joins: 0 of 3072 copies (0.0 %), paused"), "\(progress.printed)")
                let abort = try await cluster.roost(["rebalance", "abort", "--yes"])
                try #require(abort.code == 0, "\(abort.printed)")
                try #require(try await cluster.shares() == ["n1": 4096, "n2": 4096, "n3": 4096])
                try #require(try await joiningNode.ended() == 0)
            }
        }
    }
}
