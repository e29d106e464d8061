import Foundation
import NIOHTTP1
import RoostConnection
import Testing

private let strace = "/usr/bin/strace"
private let canTrace = geteuid() == 0 && FileManager.default.isExecutableFile(atPath: strace)

extension ClusterProcessTests {
    /// A system call for the disk does not return, because strace holds it up.
    @Suite(.serialized, .enabled(if: canTrace, "holding up a disk needs root and strace")) struct HangingDisks {
        @Test(.timeLimit(.minutes(2)), arguments: ["pwrite64", "fdatasync"])
        func `a node is not ready while its disk hangs, and still answers operators`(call: String) async throws {
            try await TestCluster.run(1) { cluster in
                let node = cluster[1]
                let resources = NodeResources(node.address)
                let tracer = try await hold(call, of: node, output: cluster.directory.appending(path: "strace.txt"))
                let signUp = Task { try await resources.register("alice", password: "correct horse") }
                try await Task.sleep(for: .seconds(2))
                #expect(await node.isReady(), "a slow disk is no reason")

                try await wait(for: "the node to be unready", seconds: 15) { await !node.isReady() }
                let answer = try await resources.request(.GET, "/readyz")
                #expect(answer.status == 503)
                #expect(String(decoding: answer.body, as: UTF8.self).contains("the disk hangs"))
                #expect(try await resources.request(.GET, "/livez").status == 200)
                #expect(try await node.operate(["status"]).contains(node.name))
                _ = try await node.operators().get("/metrics")

                await tracer.signal(SIGKILL)
                try await cluster.ready([node])
                _ = await signUp.result
                _ = try await cluster.register("bob")
                let lines = try String(contentsOf: node.log, encoding: .utf8).split(separator: "\n")
                #expect(lines.count { $0.contains("the disk hangs") } == 1)
            }
        }

        /// Holds up each such call of the node until the returned process ends.
        private func hold(_ call: String, of node: TestNode, output: URL) async throws -> RoostProcess {
            let id = try #require(await node.processID)
            let tracer = try RoostProcess(
                command: [strace, "-f", "-p", "\(id)", "-e", "trace=\(call)", "-e", "inject=\(call):delay_enter=100s"],
                output: output)
            try await wait(for: "strace to attach") { try await tracer.printed().contains("attached") }
            return tracer
        }
    }
}
