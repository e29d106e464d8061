import Foundation
import RoostCore
import RoostHostile
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// Files in a real S3 bucket.
    @Suite(.serialized) struct Bucket {
        /// A file of one and a half parts.
        private static let bytes = {
            var random = SeededRandom(seed: 18)
            return (0..<1_500_000).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        }()

        /// Deletes the bytes of all files on a node's disk. The node does so itself ten minutes after an upload.
        private func deleteBytes(at node: ClusterNode) throws {
            let media = node.dataDirectory.appending(path: "media")
            for case let path as String in FileManager.default.enumerator(atPath: media.path) ?? .init()
            where path.split(separator: "/").last?.count == 64 {
                try FileManager.default.removeItem(at: media.appending(path: path))
            }
        }

        @Test(.needsSeaweedFS, .needs("curl"))
        func `files move to a bucket and come back from it, and text does not need it`() async throws {
            try await S3Server.run { server in
                try await TestCluster.run(3, settings: server.settings) { cluster in
                    let alice = MediaClient(user: try await cluster.register("alice"))
                    let file = try await alice.upload(Self.bytes, at: cluster[1])
                    try await wait(for: "the file to be in the bucket") { try await server.keys().count == 1 }
                    let key = try await server.keys()[0]
                    try #require(key.hasPrefix("media/"))
                    try #require(try await server.read(key) == Self.bytes)

                    for node in cluster.nodes { try deleteBytes(at: node) }
                    let range = 1_000_000..<1_100_000
                    for node in cluster.nodes {
                        try #require(try await alice.read(file, range, at: node) == Array(Self.bytes[range]))
                    }

                    try await server.kill()
                    let outage = try await alice.ask("GET", "/v1/media/\(file)", at: cluster[2])
                    try #require(outage.status == 503 && outage.code == "UNAVAILABLE")
                    let small = try await alice.upload([1, 2, 3], at: cluster[2])
                    try #require(try await alice.read(small, 0..<3, at: cluster[3]) == [1, 2, 3])
                    let bob = try await cluster.user("bob")
                    let carol = try await cluster.user("carol")
                    try await bob.connect()
                    try await carol.connect()
                    await bob.say("hello", to: carol)
                    try await carol.hear(1)
                    await bob.disconnect()
                    await carol.disconnect()

                    try await server.start()
                    try #require(try await alice.read(file, range, at: cluster[2]) == Array(Self.bytes[range]))
                    try #require(try await alice.ask("DELETE", "/v1/media/\(file)", at: cluster[3]).status == 204)
                    try await wait(for: "the object to be deleted") { try await !server.keys().contains(key) }
                }
            }
        }
    }
}
