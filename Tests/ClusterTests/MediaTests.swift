import Foundation
import RoostFiles
import RoostHostile
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// Files on real nodes.
    @Suite(.serialized) struct Media {
        /// Bytes that look random, the same each time.
        private static func bytes(_ count: Int, seed: UInt64 = 1) -> [UInt8] {
            var state = seed
            return (0..<count).map { _ in
                state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                return UInt8(truncatingIfNeeded: state >> 56)
            }
        }

        @Test func `the quota of uploads counts stored files, and outlasts a restart`() async throws {
            try await TestCluster.run(1, settings: ["--media-mib-per-day", "1"]) { cluster in
                let alice = MediaClient(user: try await cluster.register("alice"))
                let (first, second) = (Self.bytes(600_000), Self.bytes(600_000, seed: 2))
                let cancelled = try await alice.begin(second, at: cluster[1])
                try #require(try await alice.ask("DELETE", cancelled, at: cluster[1], MediaClient.tus).status == 204)
                _ = try await alice.upload(first, at: cluster[1])
                try await cluster[1].kill()
                try await cluster[1].start()
                try await cluster.ready([cluster[1]])
                let creation = MediaClient.creation(of: MediaClient.id(of: second), length: second.count)
                #expect(try await alice.ask("POST", "/v1/media", at: cluster[1], creation).code == "MEDIA_QUOTA")
                _ = try await alice.upload(Self.bytes(400_000), at: cluster[1])
            }
        }

        @Test func `an upload continues at another node when its gateway dies, and a third node reads it`() async throws
        {
            try await TestCluster.run(3) { cluster in
                let alice = MediaClient(user: try await cluster.register("alice"))
                let bob = MediaClient(user: try await cluster.register("bob"))
                let bytes = Self.bytes(3 * FileID.partBytes + 12_345)
                let file = MediaClient.id(of: bytes)
                let upload = try await alice.begin(bytes, at: cluster[1])
                let first = FileID.partBytes + 7
                let answer = try await alice.ask(
                    "PATCH", upload, at: cluster[1], MediaClient.part(at: 0), Array(bytes[..<first]))
                try #require(answer.status == 204 && answer.fields["upload-offset"] == "\(first)")

                // The node dies in the middle of the next request.
                let socket = try await alice.open(
                    "PATCH", upload, at: cluster[1], MediaClient.part(at: first), length: bytes.count - first)
                await socket.send(Array(bytes[first..<first + FileID.partBytes]))
                try await written(moreThan: first, in: cluster)
                try await cluster[1].kill()

                let offset = try await alice.offset(of: upload, at: cluster[2])
                try #require((first...first + FileID.partBytes).contains(offset))
                try #require(offset > first, "nothing of the second request was kept")
                let last = try await alice.ask(
                    "PATCH", upload, at: cluster[2], MediaClient.part(at: offset), Array(bytes[offset...]))
                try #require(last.status == 204 && last.fields["upload-offset"] == "\(bytes.count)")

                let range = 2 * FileID.partBytes - 100..<2 * FileID.partBytes + 100_000
                try #require(try await bob.read(file, range, at: cluster[3]) == Array(bytes[range]))

                // The node that was away serves the file from the others.
                try await cluster[1].start()
                try await cluster.ready([cluster[1]])
                try #require(try await bob.read(file, range, at: cluster[1]) == Array(bytes[range]))
            }
        }

        @Test func `a new request ends an old one that is half dead`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = MediaClient(user: try await cluster.register("alice"))
                let bytes = Self.bytes(400_000)
                let upload = try await alice.begin(bytes, at: cluster[1])
                let old = try await alice.open(
                    "PATCH", upload, at: cluster[1], MediaClient.part(at: 0), length: bytes.count)
                await old.send(Array(bytes[..<300_000]))
                try await written(moreThan: 0, in: cluster)
                let offset = try await alice.offset(of: upload, at: cluster[2])
                try #require(offset > 0)
                // The rest of the old request comes too late. Other bytes would spoil the file.
                await old.send([UInt8](repeating: 0, count: 100_000))
                let refusal = await old.patientAnswer()
                try #require(refusal?.code == "UPLOAD_TAKEN_OVER", "\(String(describing: refusal?.status))")
                let last = try await alice.ask(
                    "PATCH", upload, at: cluster[2], MediaClient.part(at: offset), Array(bytes[offset...]))
                try #require(last.status == 204 && last.fields["upload-offset"] == "\(bytes.count)")
                try #require(
                    try await alice.read(MediaClient.id(of: bytes), 0..<bytes.count, at: cluster[3]) == bytes)
            }
        }

        /// Waits until two nodes have more than this many bytes of the only upload. It goes on without a slow third.
        private func written(moreThan count: Int, in cluster: TestCluster) async throws {
            func hasMore(_ node: ClusterNode) throws -> Bool {
                let folder = node.dataDirectory.appending(path: "media/uploads").path
                guard FileManager.default.fileExists(atPath: folder) else { return false }
                let parts = try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.hasSuffix(".part") }
                return try parts.contains {
                    try FileManager.default.attributesOfItem(atPath: "\(folder)/\($0)")[.size] as? Int ?? 0 > count
                }
            }
            try await wait(for: "two nodes to have more than \(count) bytes") {
                try cluster.nodes.filter(hasMore).count >= 2
            }
        }

        /// The files on a node's disk, without their records.
        private func stored(at node: ClusterNode) throws -> Int {
            let paths = FileManager.default.enumerator(atPath: node.dataDirectory.appending(path: "media").path)
            return paths?.count { path in
                let names = (path as? String)?.split(separator: "/") ?? []
                return names.last?.count == 64 && names.first != "copies"
            } ?? 0
        }

        @Test func `files and unfinished uploads follow a change of the ring, and can be read meanwhile`() async throws
        {
            try await TestCluster.run(3) { cluster in
                let alice = MediaClient(user: try await cluster.register("alice"))
                let contents = (1...12).map { Self.bytes(1000 * $0, seed: UInt64($0)) } + [Self.bytes(1_500_000)]
                for bytes in contents { _ = try await alice.upload(bytes, at: cluster[1]) }
                let paused = Self.bytes(2_500_000, seed: 99)
                let upload = try await alice.begin(paused, at: cluster[1])
                let half = 1_300_000
                let first = try await alice.ask(
                    "PATCH", upload, at: cluster[1], MediaClient.part(at: 0), Array(paused[..<half]))
                try #require(first.status == 204)
                func readAll(at node: ClusterNode) async throws {
                    for bytes in contents {
                        let file = MediaClient.id(of: bytes)
                        // The end of the file, because the socket of a test keeps at most 1 MiB.
                        let end = max(0, bytes.count - 100_000)..<bytes.count
                        try #require(try await alice.read(file, end, at: node) == Array(bytes[end]))
                    }
                }
                let joiningNode = try await cluster.addWaitingNode()
                try #require(try await cluster.roost(["add", "n4", "--yes"]).code == 0)
                try await cluster.ready([joiningNode])
                try await readAll(at: joiningNode)
                try #require(try await cluster.roost(["remove", "n2", "--yes"]).code == 0)
                try #require(try await cluster[2].ended() == 0)
                try await readAll(at: joiningNode)
                try #require(try await alice.offset(of: upload, at: joiningNode) == half)
                let last = try await alice.ask(
                    "PATCH", upload, at: joiningNode, MediaClient.part(at: half), Array(paused[half...]))
                try #require(last.status == 204 && last.fields["upload-offset"] == "\(paused.count)")
                try await wait(for: "the new node to have all files") {
                    try stored(at: joiningNode) == contents.count + 1
                }
                let file = MediaClient.id(of: contents[0])
                try #require(try await alice.ask("DELETE", "/v1/media/\(file)", at: joiningNode).status == 204)
                // The answer waits for two owners, and the third is enough for a reader.
                try await wait(for: "all owners to delete the file") {
                    try await alice.ask("GET", "/v1/media/\(file)", at: cluster[1]).code == "MEDIA_GONE"
                }
            }
        }

        @Test func `a removed node stays until its files are safe, also after restarts`() async throws {
            try await TestCluster.run(1, slots: 8) { cluster in
                let alice = MediaClient(user: try await cluster.register("alice"))
                let bytes = Self.bytes(1000)
                let file = try await alice.upload(bytes, at: cluster[1])
                let successor = try await cluster.addWaitingNode()
                // A file in place of the directory keeps the new node from storing media.
                let obstacle = successor.dataDirectory.appending(path: "media")
                try Data().write(to: obstacle)
                try #require(try await cluster.roost(["add", "n2", "--yes"]).code == 0)
                _ = try await successor.operate(["remove", "n1", "--yes"])
                try await wait(for: "n1 to send its clients away") { await !cluster[1].isReady() }

                try await cluster[1].kill()
                try await successor.kill()
                try FileManager.default.removeItem(at: obstacle)
                try await cluster[1].start()
                try await successor.start()
                try #require(try await cluster[1].ended() == 0)
                try await cluster.ready([successor])
                try #require(try await alice.read(file, 0..<1000, at: successor) == bytes)
                try #require(try await cluster.refuses(cluster[1]))
            }
        }

        @Test func `wrong uploads get an error that says why`() async throws {
            try await TestCluster.run(1) { cluster in
                let alice = MediaClient(user: try await cluster.register("alice"))
                let eve = MediaClient(user: try await cluster.register("eve"))
                let node = cluster[1]
                let bytes = Self.bytes(1000)
                let id = MediaClient.id(of: bytes)
                func creation(_ changes: [String: String]) async throws -> String {
                    let fields = MediaClient.creation(of: id, length: 1000).merging(changes) { $1 }
                    let answer = try await alice.ask("POST", "/v1/media", at: node, fields)
                    return "\(answer.status) \(answer.code ?? "")"
                }
                try #require(try await creation(["Upload-Length": "9223372036854775808"]) == "400 BAD_UPLOAD")
                try #require(try await creation(["Upload-Length": "-1"]) == "400 BAD_UPLOAD")
                try #require(try await creation(["Upload-Length": "0"]) == "400 BAD_UPLOAD")
                try #require(try await creation(["Upload-Length": "999999999999"]) == "413 MEDIA_TOO_LARGE")
                try #require(try await creation(["Upload-Metadata": "id Li4vLi4vZXRj"]) == "400 BAD_UPLOAD")
                try #require(try await creation(["Tus-Resumable": "0.2.2"]) == "412 BAD_UPLOAD")
                try #require(try await creation(["Authorization": "Bearer x"]) == "401 UNAUTHENTICATED")

                let upload = try await alice.begin(bytes, at: node)
                func part(_ client: MediaClient, at offset: Int, _ body: [UInt8]) async throws -> String {
                    let answer = try await client.ask("PATCH", upload, at: node, MediaClient.part(at: offset), body)
                    return "\(answer.status) \(answer.code ?? "")"
                }
                try #require(try await part(eve, at: 0, bytes) == "404 UPLOAD_GONE")
                try #require(try await part(alice, at: 5, bytes) == "409 WRONG_OFFSET")
                try #require(try await part(alice, at: 0, bytes + [1]) == "413 BAD_UPLOAD")
                try #require(try await alice.offset(of: upload, at: node) == 0)
                try #require(try await part(alice, at: 0, bytes.reversed()) == "422 WRONG_HASH")
                try #require(try await part(alice, at: 0, bytes) == "404 UPLOAD_GONE")
                for path in ["/v1/media/uploads/..", "/v1/media/uploads/%2e%2e%2fidentity", "/v1/media/\(id)"] {
                    let answer = try await eve.ask("GET", path, at: node)
                    try #require(answer.status == 404 || answer.status == 405, "\(path): \(answer.status)")
                }
            }
        }

        @Test func `an uploaded page does not run in a browser, and a link opens one file without a token`()
            async throws
        {
            try await TestCluster.run(1) { cluster in
                let alice = MediaClient(user: try await cluster.register("alice"))
                let page = Array("<html><script>alert(1)</script></html>".utf8)
                let file = try await alice.upload(page, at: cluster[1])
                let answer = try await alice.ask("GET", "/v1/media/\(file)", at: cluster[1])
                try #require(answer.status == 200 && answer.body == page)
                try #require(answer.fields["content-type"] == "application/octet-stream")
                try #require(answer.fields["content-disposition"] == "attachment")
                try #require(answer.fields["x-content-type-options"] == "nosniff")
                try #require(answer.fields["content-security-policy"]?.contains("sandbox") == true)
                try #require(answer.fields["etag"] == "\"\(file)\"")

                struct Link: Decodable { let path: String }
                let made = try await alice.ask("POST", "/v1/media/\(file)/link", at: cluster[1])
                let link = try JSONDecoder().decode(Link.self, from: Data(made.body)).path
                let nobody = ["Authorization": "none"]
                try #require(try await alice.ask("GET", link, at: cluster[1], nobody).body == page)
                let forged = link.replacingOccurrences(of: "until=", with: "until=9")
                try #require(try await alice.ask("GET", forged, at: cluster[1], nobody).code == "BAD_MEDIA_LINK")
                try #require(try await alice.ask("GET", "/v1/media/\(file)", at: cluster[1], nobody).status == 401)

                try #require(try await alice.ask("DELETE", "/v1/media/\(file)", at: cluster[1]).status == 204)
                try #require(try await alice.ask("GET", "/v1/media/\(file)", at: cluster[1]).code == "MEDIA_GONE")
            }
        }
    }
}
