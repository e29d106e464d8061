import Foundation
import RoostConnection
import RoostDevice
import RoostFrames
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// Nodes as programs: how they start, stop, and refuse to start.
    @Suite(.serialized) struct StartingAndStopping {
        @Test(.timeLimit(.minutes(1)))
        func `SIGTERM: bye with a delay, exit code 0, and clients continue at other nodes`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[1])
                await alice.say("before", to: bob)
                try await alice.all(.delivered)

                let began = ContinuousClock.now
                try #require(try await cluster[1].stop() == 0)
                try #require(ContinuousClock.now - began < .seconds(10))
                try #require(await alice.byes.count == 1)
                try #require(await bob.byes.count == 1)
                try #require(await alice.ends.last?.code == .goingAway)

                await alice.say("after", to: bob)
                try await alice.all(.delivered)
                try #require(await bob.received == ["before", "after"])
                try #require(await alice.node != "n1")
                let printed = String(decoding: try Data(contentsOf: cluster[1].log), as: UTF8.self)
                try #require(printed.contains("stopped; everything is on disk"))
                let states = try await cluster.status().map { "\($0.name) \($0.state)" }
                try #require(states == ["n1 stopped", "n2 serving", "n3 serving"])
            }
        }

        @Test(.timeLimit(.minutes(1)))
        func `init with too few nodes lists the ones it found, and creates no cluster`() async throws {
            let cluster = try TestCluster(1)
            do {
                try await cluster.start()
                let refusal = try await #require(throws: TestNode.OperatorRefused.self) {
                    _ = try await cluster[1].operate(["init", "--expect", "3", "--wait", "3"])
                }
                try #require(refusal.printed.contains("1 of 3 nodes so far: n1"), "\(refusal.printed)")
                try #require(refusal.printed.contains("TOO_FEW_NODES"), "\(refusal.printed)")
                try await Task.sleep(for: .seconds(3))
                try #require(try await cluster.status().map(\.state) == ["waiting"])
            } catch {
                cluster.printLogs()
                await cluster.end()
                throw error
            }
            await cluster.end()
        }

        @Test(.timeLimit(.minutes(1)))
        func `idle nodes suspect nobody and log nothing`() async throws {
            try await TestCluster.run(3) { cluster in
                try await cluster.staysSilent(seconds: 10)
            }
        }

        @Test(.timeLimit(.minutes(1)))
        func `a second process on the same data directory is refused, and the first keeps running`() async throws {
            try await TestCluster.run(1) { cluster in
                let ports = FreePorts.take(2)
                let second = try RoostProcess(
                    [
                        "node", "--name", "second", "--data", cluster[1].dataDirectory.path, "--listen",
                        "127.0.0.1:\(ports[0])", "--peer-listen", "127.0.0.1:\(ports[1])",
                    ], output: cluster.directory.appending(path: "second.log"))
                try #require(try await second.exitCode() > 0)
                let printed = try await second.printed()
                try #require(printed.contains(cluster[1].dataDirectory.path), "\(printed)")
                try #require(printed.split(separator: "\n").count <= 3, "the message must be short: \(printed)")
                try #require(await cluster[1].isReady())
            }
        }

        @Test(.timeLimit(.minutes(1)))
        func `dead and duplicate seeds and the node's own address do no harm`() async throws {
            let dead = FreePorts.take(2)
            try await TestCluster.run(
                3, seeds: "127.0.0.1:\(dead[0]),127.0.0.1:\(dead[1]),127.0.0.1:\(dead[0])"
            ) { cluster in
                let status = try await cluster.status()
                try #require(status.map(\.name).sorted() == ["n1", "n2", "n3"])
                try #require(status.allSatisfy { $0.state == "serving" })
            }
        }

        @Test(
            .timeLimit(.minutes(1)),
            arguments: [
                ["node", "--nmae", "n1"], ["node", "--listen", "nowhere"], ["noed"], ["node", "--name", "N 1!"],
            ])
        func `a command line with a typo is refused with a suggestion`(arguments: [String]) async throws {
            let directory = FileManager.default.temporaryDirectory.appending(path: "roost-test-\(UUID().uuidString)")
            try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
            let process = try RoostProcess(
                arguments + (arguments.first == "node" ? ["--data", directory.path] : []),
                output: directory.appending(path: "out"))
            let code = try await process.exitCode()
            let printed = try await process.printed()
            try FileManager.default.removeItem(at: directory)
            try #require(code > 0)
            try #require(printed.contains("Error"), "\(printed)")
            try #require(
                arguments.contains("--listen") || arguments.contains("N 1!") || printed.contains("Usage"), "\(printed)")
            try #require(!printed.contains("Fatal error"), "\(printed)")
        }

        @Test(.timeLimit(.minutes(1)))
        func `same device on another node: the old session gets an error and is closed`() async throws {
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
