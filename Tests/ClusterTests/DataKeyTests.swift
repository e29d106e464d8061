import Foundation
import RoostConnection
import RoostCore
import RoostDevice
import RoostFrames
import Testing

extension ClusterProcessTests {
    /// A node with `--data-key`.
    @Suite(.serialized) struct DataKeys {
        private let file = FileManager.default.temporaryDirectory.appending(path: "roost-key-\(UUID().uuidString)")

        @Test(.timeLimit(.minutes(2)))
        func `the log shows no name or text, needs its key, and takes a new one while the node runs`() async throws {
            var random = SystemRandomNumberGenerator()
            let (old, new) = (MasterKey.random(using: &random), MasterKey.random(using: &random))
            defer { unlink(file.path) }
            try await TestCluster.run(1) { cluster in
                let plain = cluster[1]
                let node = TestNode(
                    name: plain.name, clientPort: plain.address.port, peerPort: plain.peerPort,
                    seeds: plain.peerAddress, directory: cluster.directory, settings: ["--data-key", file.path])
                do {
                    try await check(cluster, node, old: old, new: new)
                } catch {
                    try await node.kill()
                    throw error
                }
            }
        }

        /// `node` is the cluster's node with the key file.
        private func check(_ cluster: TestCluster, _ node: TestNode, old: MasterKey, new: MasterKey) async throws {
            let alice = try await cluster.user("alice")
            let bob = try await cluster.user("robert")
            var texts: [String] = []
            func say() async throws {
                try await cluster.ready([node])
                try await alice.connect(to: node)
                texts.append("confidential \(texts.count)")
                await alice.say(texts[texts.count - 1], to: bob)
                try await alice.all(.sent)
                await alice.disconnect()
            }
            let secrets = ["alice", "robert", "confidential"]
            func visible() throws -> [String] {
                let files = try contents(of: node).values
                return secrets.filter { secret in files.contains { $0.range(of: Data(secret.utf8)) != nil } }
            }
            try await say()
            try await cluster[1].kill()
            try #require(try visible() == secrets)

            try write([old])
            try await node.start()
            try await logs(node, "the whole log is encrypted now")
            try await say()
            try await node.kill()
            try #require(try visible() == [])

            try write([new])
            let before = try contents(of: node)
            for refused in [node, cluster[1]] {
                let result = try await cluster.refusal(of: refused)
                try #require(result.code > 0 && result.printed.contains("with key \(old.id)"), "\(result.printed)")
            }
            try #require(try contents(of: node) == before)

            try write([old])
            try await node.start()
            try write([new])
            try await logs(node, "the log still needs key \(old.id)")
            try await say()
            try write([new, old])
            try await logs(node, "the log no longer needs key \(old.id)")
            try write([new])
            try await say()
            try await node.kill()

            try await node.start()
            try await cluster.ready([node])
            try await bob.connect(to: node)
            try await bob.hear(texts.count)
            try #require(await bob.received == texts)
            await bob.disconnect()
            try #require(try await node.stop() == 0)
            try #require(try visible() == [])
            let inspection = try RoostProcess(
                ["log", "inspect", node.dataDirectory.path, "--data-key", file.path],
                output: cluster.directory.appending(path: "inspection.txt"))
            try #require(try await inspection.exitCode() == 0)
            try #require(try await inspection.printed().contains("\(new.id)  sealed"))
        }

        private func write(_ keys: [MasterKey]) throws {
            let temporary = file.appendingPathExtension("new")
            try Data(Keyring(keys).encode()).write(to: temporary)
            try #require(chmod(temporary.path, 0o600) == 0 && rename(temporary.path, file.path) == 0)
        }

        private func logs(_ node: TestNode, _ text: String) async throws {
            try await wait(for: "the log line '\(text)'", seconds: 30) {
                try String(contentsOf: node.log, encoding: .utf8).contains(text)
            }
        }

        /// The files of a stopped node by path, except its reserved space, which is large and never written.
        private func contents(of node: TestNode) throws -> [String: Data] {
            var files: [String: Data] = [:]
            for path in try FileManager.default.subpathsOfDirectory(atPath: node.dataDirectory.path) {
                let url = node.dataDirectory.appending(path: path)
                let isFile = try url.resourceValues(forKeys: [.isRegularFileKey]).isRegularFile == true
                if isFile, !path.hasSuffix("reserve") { files[path] = try Data(contentsOf: url) }
            }
            return files
        }
    }
}
