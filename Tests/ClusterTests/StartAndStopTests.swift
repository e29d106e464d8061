import Foundation
import RoostConnection
import RoostDevice
import RoostFrames
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// Nodes as programs: how they start, stop, and refuse to start.
    @Suite(.serialized) struct StartingAndStopping {
        @Test func `SIGTERM: bye with a delay, exit code 0, and clients continue at other nodes`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[1])
                await alice.say("before", to: bob)
                try await alice.all(.delivered)

                try #require(try await cluster[1].stop() == 0)
                for client in [alice, bob] {
                    try await wait(for: "the end of a connection") { await !client.ends.isEmpty }
                    try #require(await client.byes.count == 1)
                    try #require(await client.ends.first?.code == .goingAway)
                }

                await alice.say("after", to: bob)
                try await alice.all(.delivered)
                try #require(await bob.received == ["before", "after"])
                try #require(await alice.node != "n1")
                let printed = try cluster[1].logText()
                try #require(printed.contains("stopped; everything is on disk"))
                try await wait(for: "the others to know that n1 has stopped") {
                    try await cluster.status().map { "\($0.name) \($0.state)" } == [
                        "n1 stopped", "n2 serving", "n3 serving",
                    ]
                }
            }
        }

        @Test func `init with too few nodes lists the ones it found, and creates no cluster`() async throws {
            try await TestCluster.prepare(1) { cluster in
                try await cluster.start()
                let refusal = try await cluster.roost(["init", "--expect", "3", "--wait", "0"])
                try #require(refusal.code > 0 && refusal.printed.contains("TOO_FEW_NODES"), "\(refusal.printed)")
                let waiting = try await RoostProcess(
                    cluster[1].operation(["init", "--expect", "3", "--wait", "600"]),
                    output: cluster.directory.appending(path: "init.txt"))
                try await wait(for: "the list of nodes") { try waiting.printed().contains("1 of 3 nodes so far: n1") }
                try await waiting.end()
                try #require(try await cluster.status().map(\.state) == ["waiting"])
            }
        }

        @Test func `idle nodes suspect nobody and log nothing`() async throws {
            try await TestCluster.run(3) { cluster in
                try await cluster.staysSilent()
            }
        }

        @Test func `a second process on the same data directory is refused, and the first keeps running`() async throws
        {
            try await TestCluster.run(1) { cluster in
                let ports = FreePorts.take(2)
                let second = try await cluster.roost([
                    "node", "--name", "second", "--listen", "127.0.0.1:\(ports[0])", "--peer-listen",
                    "127.0.0.1:\(ports[1])", "--admin-listen", "127.0.0.1:0",
                ])
                try #require(second.code > 0)
                let printed = second.printed
                try #require(printed.contains(cluster[1].dataDirectory.path), "\(printed)")
                try #require(printed.split(separator: "\n").count <= 3, "the message must be short: \(printed)")
                try #require(await cluster[1].isReady())
            }
        }

        @Test func `dead and duplicate seeds and the node's own address do no harm`() async throws {
            let dead = FreePorts.take(2).map { "127.0.0.1:\($0)" }
            try await TestCluster.run(3, plan: { $0.seeds = dead + [dead[0]] }) { cluster in
                let status = try await cluster.status()
                try #require(status.map(\.name).sorted() == ["n1", "n2", "n3"])
                try await wait(for: "all nodes to report that they serve") {
                    try await cluster.status().allSatisfy { $0.state == "serving" }
                }
            }
        }

        @Test(
            arguments: [
                ["node", "--nmae", "n1"], ["node", "--listen", "nowhere"], ["noed"], ["node", "--name", "N 1!"],
            ])
        func `a command line with a typo is refused with a suggestion`(arguments: [String]) async throws {
            let directory = FileManager.default.temporaryDirectory.appending(path: "roost-test-\(UUID().uuidString)")
            try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
            let outcome = try await runRoost(arguments + (arguments.first == "node" ? ["--data", directory.path] : []))
            let (code, printed) = (outcome.code, outcome.printed)
            try FileManager.default.removeItem(at: directory)
            try #require(code > 0)
            try #require(printed.contains("Error"), "\(printed)")
            try #require(
                arguments.contains("--listen") || arguments.contains("N 1!") || printed.contains("Usage"), "\(printed)")
            try #require(!printed.contains("Fatal error"), "\(printed)")
        }

        @Test func `same device on another node: the old session gets an error and is closed`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.register("alice")
                let old = try await RawClient.live(as: alice, at: cluster[1])
                let new = try await RawClient.live(as: alice, at: cluster[2])
                try #require(try await old.closeCode() == .sessionReplaced)
                try await old.see("SESSION_REPLACED") {
                    if case .error(let error) = $0 { error.code == .sessionReplaced } else { false }
                }
                try await new.isAlive(nonce: 7)
                let again = try await RawClient.live(as: alice, at: cluster[2])
                try #require(try await new.closeCode() == .sessionReplaced, "on the same node too")
                try await again.isAlive(nonce: 8)
                await again.abort()
            }
        }
    }
}
