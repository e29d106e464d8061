import Foundation
import RoostConnection
import RoostCore
import RoostDevice
import RoostFrames
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// A node with `--data-key`.
    @Suite(.serialized) struct DataKeys {
        private let file = FileManager.default.temporaryDirectory.appending(path: "roost-key-\(UUID().uuidString)")

        @Test func `the log shows no name or text, needs its key, and takes a new one while the node runs`()
            async throws
        {
            var random = SystemRandomNumberGenerator()
            let (old, new) = (MasterKey.random(using: &random), MasterKey.random(using: &random))
            defer { unlink(file.path) }
            try await TestCluster.run(1) { cluster in
                try await check(cluster, cluster[1], old: old, new: new)
            }
        }

        private func check(_ cluster: TestCluster, _ node: ClusterNode, old: MasterKey, new: MasterKey) async throws {
            let withKey = ["--data-key", file.path]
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
            try await node.kill()
            try #require(try visible() == secrets)

            try write([old])
            try await node.start(adding: withKey)
            try await logs(node, "the whole log is encrypted now")
            try await say()
            try await node.kill()
            try #require(try visible() == [])

            try write([new])
            let before = try contents(of: node)
            for settings in [withKey, []] {
                let result = try await cluster.refusal(of: node, adding: settings)
                try #require(result.code > 0 && result.printed.contains("with key \(old.id)"), "\(result.printed)")
            }
            try #require(try contents(of: node) == before)

            try write([old])
            try await node.start(adding: withKey)
            try write([new])
            try await logs(node, "the log still needs key \(old.id)")
            try await say()
            try write([new, old])
            try await logs(node, "the log no longer needs key \(old.id)")
            try write([new])
            try await say()
            try await node.kill()

            try await node.start(adding: withKey)
            try await cluster.ready([node])
            try await bob.connect(to: node)
            try await bob.hear(texts.count)
            try #require(await bob.received == texts)
            await bob.disconnect()
            try #require(try await node.stop() == 0)
            try #require(try visible() == [])
            let inspection = try await runRoost(["log", "inspect", node.dataDirectory.path] + withKey)
            try #require(
                inspection.code == 0 && inspection.printed.contains("\(new.id)  sealed"), "\(inspection.printed)")
        }

        private func write(_ keys: [MasterKey]) throws {
            let temporary = file.appendingPathExtension("new")
            try Data(Keyring(keys).encode()).write(to: temporary)
            try #require(chmod(temporary.path, 0o600) == 0 && rename(temporary.path, file.path) == 0)
        }

        private func logs(_ node: ClusterNode, _ text: String) async throws {
            try await wait(for: "the log line '\(text)'") {
                try node.logText().contains(text)
            }
        }

        /// The files of a stopped node by path, except its reserved space, which is large and never written.
        private func contents(of node: ClusterNode) throws -> [String: Data] {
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
