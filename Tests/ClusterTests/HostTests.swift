import Foundation
import RoostConnection
import RoostDevice
import RoostFrames
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// Nodes on separate hosts that listen on all interfaces: this finds errors that loopback hides.
    @Suite(.serialized, .needsHosts) struct OnHostsOfTheirOwn {
        @Test(arguments: Network.Addressing.allCases)
        func `three hosts find each other, serve, and log nothing when idle`(
            addressing: Network.Addressing
        ) async throws {
            try await TestCluster.run(3, on: addressing) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[3])
                await alice.say("over the network", to: bob)
                try await alice.all(.delivered)
                try await cluster.staysSilent()
            }
        }

        @Test(.needsClocks)
        func `a host whose clock is two hours ahead serves, and the status names it`() async throws {
            try await TestCluster.run(3, on: .ipv4, firstClockAhead: 7200) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[3])
                await alice.say("what time is it?", to: bob)
                try await alice.all(.delivered)
                try await wait(for: "the warning") {
                    try await cluster[2].operate(["status"]).contains("The clock of n1 is 7")
                }
            }
        }

        @Test(.needsClocks)
        func `a host whose clock is two hours behind can leave the ring`() async throws {
            try await TestCluster.run(4, on: .ipv4, firstClockAhead: -7200) { cluster in
                _ = try await cluster[1].operate(["remove", "n1", "--yes"])
                try #require(try await cluster[1].ended() == 0)
            }
        }

        @Test func `a host must not stop while the two others do not reach each other`() async throws {
            try await TestCluster.run(3, on: .ipv4) { cluster in
                let network = try #require(cluster.network)
                try await network.cut(from: 2, to: 3)
                try await wait(for: "the refusal") {
                    let answer = try await cluster.roost(["node", "safe-to-stop", "n1"])
                    return answer.code == 1 && answer.printed.contains("no majority together")
                }
                try await wait(for: "n2 to be spare") {
                    try await cluster.roost(["node", "safe-to-stop", "n2"]).code == 0
                }
            }
        }

        @Test func `a host that is cut off sends its clients to the others, and accepts them again afterwards`()
            async throws
        {
            try await TestCluster.run(3, on: .ipv4) { cluster in
                let network = try #require(cluster.network)
                let alice = try await cluster.user("alice")
                try await alice.connect(to: cluster[1])
                for other in 2...3 {
                    try await network.cut(from: 1, to: other)
                    try await network.cut(from: other, to: 1)
                }
                try await wait(for: "n1 to be unready") { await !cluster[1].isReady() }
                try await wait(for: "alice to be cut off") { await alice.ends.contains { $0.code == .unavailable } }
                try #require(await cluster[2].isReady())
                try await wait(for: "alice to be on another node") { await (alice.node ?? "n1") != "n1" }
                try await network.healAll()
                try await wait(for: "n1 to be ready again") { await cluster[1].isReady() }
            }
        }
    }
}

extension TestCluster {
    /// Throws if a node logs anything in some seconds, once it has found all others.
    func staysSilent() async throws {
        for node in nodes {
            try await wait(for: "\(node.name) to log its links and its ring") {
                let text = try node.logText()
                return text.ranges(of: "link up").count >= nodes.count - 1 && text.contains("ring adopted")
            }
        }
        let before = try nodes.map { try $0.logText().count }
        // Each node probes another one once a second.
        try await Task.sleep(for: .seconds(size(4, long: 13)))
        for (node, count) in zip(nodes, before) {
            let lines: [Substring] = try node.logText().dropFirst(count).split(separator: "\n")
            let news: [Substring] = lines.filter { !$0.contains("a slow disk sync") }
            try #require(news.isEmpty, "\(node.name) logged: \(news)")
        }
    }
}
