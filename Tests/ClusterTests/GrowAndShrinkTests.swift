import Foundation
import RoostConnection
import RoostCore
import RoostDevice
import RoostFrames
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// Operators add and remove nodes while people write to each other.
    @Suite(.serialized) struct GrowingAndShrinking {
        @Test(.timeLimit(.minutes(2)))
        func `a node joins and another leaves: every message arrives once, in order`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                let load = Task {
                    for number in 1...Int.max {
                        await alice.say("\(number)", to: bob)
                        try await Task.sleep(for: .milliseconds(5))
                    }
                }
                try await cluster.withJoiningNode("n4") { joiningNode in
                    let status = try await cluster.roost(["status"])
                    try #require(status.printed.contains("n4 waits. To add it: roost add n4"), "\(status.printed)")

                    let add = try await cluster.roost(["add", "n4", "--yes"])
                    try #require(add.code == 0, "\(add.printed)")
                    try #require(add.printed.contains("+3072"), "the plan must come first: \(add.printed)")
                    try #require(add.printed.contains("n4 is a member and has its share."), "\(add.printed)")
                    try await cluster.ready([joiningNode])
                    try #require(try await cluster.shares() == ["n1": 3072, "n2": 3072, "n3": 3072, "n4": 3072])

                    let remove = try await cluster.roost(["remove", "n2", "--yes"])
                    try #require(remove.code == 0, "\(remove.printed)")
                    try #require(try await cluster[2].end() == 0)
                    try #require(try await cluster.shares() == ["n1": 4096, "n3": 4096, "n4": 4096])

                    load.cancel()
                    await #expect(throws: CancellationError.self) { try await load.value }
                    try await alice.all(.delivered, seconds: 30)
                    let count = await alice.ticks.count
                    try #require(await bob.received == (1...count).map(String.init))
                }
            }
        }

        @Test(.timeLimit(.minutes(2)))
        func `a command that can ask only the leaving node sees the end of the move`() async throws {
            try await TestCluster.run(1, slots: SlotCount.least.value) { cluster in
                try await cluster.withJoiningNode("n2") { _ in
                    let replace = try await cluster.roost(["replace", "n1", "n2", "--yes"])
                    try #require(replace.code == 0, "\(replace.printed)")
                    try #require(try await cluster[1].end() == 0)
                }
            }
        }

        @Test(.timeLimit(.minutes(2)))
        func `a node is replaced, a dead one is forgotten, and neither can come back`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                for number in 1...100 { await alice.say("\(number)", to: bob) }
                try await alice.all(.sent)
                try await cluster.withJoiningNode("n4") { _ in
                    let replace = try await cluster.roost(["replace", "n2", "n4", "--yes"])
                    try #require(replace.code == 0, "\(replace.printed)")
                    try #require(try await cluster.shares() == ["n1": 4096, "n3": 4096, "n4": 4096])
                    try #require(try await cluster[2].end() == 0)
                    try #require(try await cluster.refuses(cluster[2]))

                    try #require(try await cluster.roost(["node", "safe-to-stop", "n4"]).code == 0)
                    try await cluster[3].kill()
                    try await wait(for: "n3 to be known as dead", seconds: 30) {
                        try await cluster.roost(["node", "safe-to-stop", "n4"]).code == 1
                    }
                    let forget = try await cluster.roost(["forget", "n3", "--yes"])
                    try #require(forget.code == 0, "\(forget.printed)")
                    try #require(try await cluster.shares() == ["n1": 4096, "n4": 4096])
                    try await cluster[3].start()
                    try #require(try await cluster[3].end() == 0, "it must learn that it was forgotten")
                    try #require(try await cluster.refuses(cluster[3]))

                    try await bob.connect(to: cluster[1])
                    try await bob.hear(100)
                    try #require(await bob.received == (1...100).map(String.init))
                }
            }
        }

        @Test(.timeLimit(.minutes(1)))
        func `an impossible change is refused with an explanation, and changes nothing`() async throws {
            try await TestCluster.run(3) { cluster in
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

        @Test(.timeLimit(.minutes(2)))
        func `a paused move can be cancelled without any effect`() async throws {
            try await TestCluster.run(3) { cluster in
                try await cluster.withJoiningNode("n4") { joiningNode in
                    try #require(try await cluster.roost(["rebalance", "pause"]).code == 0)
                    let add = try await cluster.roost(["add", "n4", "--yes", "--detach", "--json"])
                    try #require(add.code == 0 && add.printed.contains(#""outcome":"detached""#), "\(add.printed)")
                    let progress = try await cluster.roost(["rebalance", "--once"])
                    try #require(
                        progress.printed.contains("n4 joins: 0 of 3072 copies (0.0 %), paused"), "\(progress.printed)")
                    let abort = try await cluster.roost(["rebalance", "abort", "--yes"])
                    try #require(abort.code == 0, "\(abort.printed)")
                    try #require(try await cluster.shares() == ["n1": 4096, "n2": 4096, "n3": 4096])
                    try #require(try await joiningNode.end() == 0)
                }
            }
        }
    }
}

extension TestCluster {
    /// The output and exit code of a command.
    struct CommandResult {
        let code: Int32
        let printed: String
    }

    /// Runs an operator's command on n1.
    func roost(_ arguments: [String]) async throws -> CommandResult {
        let process = try RoostProcess(
            arguments + ["--data", nodes[0].dataDirectory.path],
            output: directory.appending(path: "\(UUID().uuidString).txt"))
        return CommandResult(code: try await process.exitCode(seconds: 60), printed: try await process.printed())
    }

    /// Whether a node refuses to start with its data, and explains how to add it again.
    func refuses(_ node: TestNode) async throws -> Bool {
        let process = try RoostProcess(node.arguments, output: directory.appending(path: "\(node.name)-again.log"))
        let code = try await process.exitCode()
        let printed = try await process.printed()
        return code == 3 && printed.contains("roost add \(node.name)")
    }

    /// Runs `body` with an additional node that the cluster knows and that waits to be added.
    func withJoiningNode(
        _ name: String, isolation: isolated (any Actor)? = #isolation, _ body: (TestNode) async throws -> Void
    ) async throws {
        let ports = FreePorts.take(2)
        let joiningNode = TestNode(
            name: name, clientPort: ports[0], peerPort: ports[1],
            seeds: nodes.map(\.peerAddress).joined(separator: ","), directory: directory)
        do {
            try await joiningNode.start()
            try await wait(for: "\(name) to be known") {
                try await status().contains { $0.name == name && $0.state == "waiting" }
            }
            try await body(joiningNode)
        } catch {
            joiningNode.printLog()
            try await joiningNode.kill()
            throw error
        }
        try await joiningNode.kill()
    }

    /// The number of slots that each member has a copy of, as reported by n1.
    func shares() async throws -> [String: Int] {
        struct Ring: Decodable {
            let slots: [[String]]
        }
        let ring = try JSONDecoder().decode(
            Ring.self, from: Data(try await nodes[0].operators().get("/admin/v1/ring")))
        return ring.slots.joined().reduce(into: [:]) { shares, node in shares[node, default: 0] += 1 }
    }
}
