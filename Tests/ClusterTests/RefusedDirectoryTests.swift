import Foundation
import RoostConnection
import RoostDevice
import RoostFrames
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// Data directories that must not be used: copies of a running node's, old states, and those of nodes that were
    /// given up.
    @Suite(.serialized) struct RefusedDirectories {
        @Test func `an old copy of a directory is refused for good, and the right one still works`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await cluster.say(1...50, from: alice, to: bob)
                try #require(try await cluster[3].stop() == 0)
                let old = try await cluster.copy(of: cluster[3])
                try await cluster[3].start()
                try await cluster.ready([cluster[3]])
                try await cluster.say(51...100, from: alice, to: bob)
                try #require(try await cluster[3].stop() == 0)
                let latest = try await cluster.copy(of: cluster[3])

                try await copyDirectory(old, over: cluster[3].dataDirectory)
                for _ in 1...2 {
                    let refusal = try await cluster.refusal(of: cluster[3])
                    try #require(refusal.code == 3, "\(refusal.printed)")
                    try #require(refusal.printed.contains("is an older copy"), "\(refusal.printed)")
                    try #require(refusal.printed.contains("roost replace n3"), "\(refusal.printed)")
                }

                try await copyDirectory(latest, over: cluster[3].dataDirectory)
                try await cluster[3].start()
                try await cluster.ready([cluster[3]])
                try await bob.connect(to: cluster[3])
                try await bob.hear(100)
                try #require(await bob.received == (1...100).map(String.init))
            }
        }

        @Test func `a copy that was made while the node ran is refused too: its log ends too early`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await cluster.say(1...20, from: alice, to: bob)
                let old = try await cluster.copy(of: cluster[3])
                try await cluster.say(21...60, from: alice, to: bob)
                try await wait(for: "n3 to have all messages") {
                    try await cluster.status().allSatisfy { $0.pendingMessages == 60 }
                }
                // Two heartbeats a second tell the others the position of its log. They have heard one when they have
                // answered a later question of n3.
                try await Task.sleep(for: .seconds(1.5))
                _ = try await cluster[3].operate(["status"])
                try await cluster[3].kill()
                let latest = try await cluster.copy(of: cluster[3])
                try await copyDirectory(old, over: cluster[3].dataDirectory)
                let refusal = try await cluster.refusal(of: cluster[3])
                try #require(refusal.code == 3, "\(refusal.printed)")
                try #require(refusal.printed.contains("durable records of its log"), "\(refusal.printed)")

                // The right directory is not mistaken for the copy, although both were opened the same number of times.
                try await copyDirectory(latest, over: cluster[3].dataDirectory)
                try await cluster[3].start()
                try await cluster.ready([cluster[3]])
                try await cluster[1].kill()
                try await bob.connect(to: cluster[2])
                try await bob.hear(60)
            }
        }

        @Test func `a clone next to the original is refused, the original keeps serving, and may move`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[3])
                try await cluster.say(1...20, from: alice, to: bob)
                let copy = try await cluster.copy(of: cluster[3])
                let elsewhere = try await cluster.elsewhere(cluster[3], data: copy)
                let refusal = try await cluster.refusal(of: elsewhere)
                try #require(refusal.code == 3, "\(refusal.printed)")
                try #require(refusal.printed.contains(cluster[3].peerAddress), "\(refusal.printed)")
                try await cluster.say(21...40, from: alice, to: bob)
                try #require(await alice.ends.isEmpty, "clients must stay connected")

                // After the original has stopped, its own directory may be used at another address.
                try #require(try await cluster[3].stop() == 0)
                let moved = try await cluster.elsewhere(cluster[3], data: cluster[3].dataDirectory)
                try await moved.start()
                try await cluster.ready([moved])
                // Now two of three owners are a majority only with this node.
                try await cluster[1].kill()
                try await bob.connect(to: cluster[2])
                try await bob.hear(40)

            }
        }

        @Test func `after the loss of most voters one node continues with its data, and the others stay out`()
            async throws
        {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await cluster.say(1...50, from: alice, to: bob)
                try await cluster[2].kill()
                try await cluster[3].kill()
                let old = try await cluster.copy(of: cluster[2])
                for lost in [cluster[2], cluster[3]] { try FileManager.default.removeItem(at: lost.dataDirectory) }
                try await wait(for: "n2 and n3 to be known as dead") {
                    try await cluster.roost(["forget", "n2", "n3", "--accept-loss"]).printed.contains(
                        "n1 will decide alone")
                }
                let forget = try await cluster.roost(["forget", "n2", "n3", "--accept-loss", "--yes"])
                try #require(forget.code == 0, "\(forget.printed)")
                try #require(try await cluster.shares() == ["n1": TestCluster.slots])
                try await cluster.ready([cluster[1]])
                try await cluster.say(51...100, from: alice, to: bob)
                try await bob.connect(to: cluster[1])
                try await bob.hear(100)
                try #require(await bob.received == (1...100).map(String.init))

                try await copyDirectory(old, over: cluster[2].dataDirectory)
                try await cluster[2].launch()
                try #require(try await cluster[2].ended() == 0, "it must learn that it was removed")
                try #require(try await cluster.refuses(cluster[2]))
                try #require(try await cluster.shares() == ["n1": TestCluster.slots])
            }
        }
    }
}

extension TestCluster {
    /// Sends these numbers and waits until they are `sent`.
    fileprivate func say(_ numbers: ClosedRange<Int>, from: TestClient, to: TestClient) async throws {
        for number in numbers { await from.say("\(number)", to: to) }
        try await from.all(.sent)
    }

    /// A copy of a node's current data directory.
    fileprivate func copy(of node: ClusterNode) async throws -> URL {
        let copy = directory.appending(path: "copy-\(UUID().uuidString)")
        try await copyDirectory(node.dataDirectory, over: copy)
        return copy
    }
}
