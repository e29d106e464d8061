import Foundation
import NIOHTTP1
import RoostConnection
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// A system call for the disk does not return, because strace holds it up.
    @Suite(.serialized, .needsRoot, .needs("strace")) struct HangingDisks {
        @Test(arguments: ["pwrite64", "fdatasync"])
        func `a node is not ready while its disk hangs, and still answers operators`(call: String) async throws {
            try await TestCluster.run(1) { cluster in
                let node = cluster[1]
                let resources = NodeResources(node.address)
                let start = ContinuousClock.now
                let tracer = try await hold(call, of: node, output: cluster.directory.appending(path: "strace.txt"))
                let signUp = Task { try await resources.register("alice", password: "correct horse") }
                try await wait(for: "the node to say that its disk hangs") {
                    let answer = try await resources.request(.GET, "/readyz")
                    return answer.status == 503
                        && String(decoding: answer.body, as: UTF8.self).contains("the disk hangs")
                }
                #expect(start.duration(to: .now) >= .seconds(5), "a slow disk is no reason")
                #expect(try await resources.request(.GET, "/livez").status == 200)
                #expect(try await node.operate(["status"]).contains(node.name))
                _ = try await node.operators().get("/metrics")

                try await tracer.end()
                try await cluster.ready([node])
                _ = await signUp.result
                _ = try await cluster.register("bob")
                try await wait(for: "the warning in the log") { try node.logText().contains("the disk hangs") }
                let lines = try node.logText().split(separator: "\n")
                #expect(lines.count { $0.contains("the disk hangs") } == 1)
            }
        }

        /// Holds up each such call of the node until the returned process ends.
        private func hold(_ call: String, of node: ClusterNode, output: URL) async throws -> RoostProcess {
            let id = try node.processID
            let tracer = try await RoostProcess(
                ["strace", "-f", "-p", "\(id)", "-e", "trace=\(call)", "-e", "inject=\(call):delay_enter=900s"],
                output: output)
            try await wait(for: "strace to attach") { try tracer.printed().contains("attached") }
            return tracer
        }
    }
}
