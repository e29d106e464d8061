import Foundation
import NIOHTTP1
import RoostClient
import RoostConnection
import RoostDevice
import RoostFiles
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// What is in a file that leaves a device, and how long the nodes keep it.
    @Suite(.serialized) struct FileLife {
        /// The ids of the files on the node's disk.
        private func files(in cluster: TestCluster) throws -> Set<FileID> {
            Set(
                try FileManager.default.subpathsOfDirectory(atPath: cluster[1].dataDirectory.path).compactMap { path in
                    guard let name = path.firstMatch(of: /[0-9a-f]{64}$/)?.output else { return nil }
                    return FileID(name.matches(of: /../).compactMap { UInt8($0.output, radix: 16) })
                })
        }

        private func resources(of user: String, in cluster: TestCluster) async throws -> NodeResources {
            let login = try await NodeResources(cluster[1].address).logIn(user, password: ChatProcess.password)
            return NodeResources(cluster[1].address, token: login.token)
        }

        @Test func `the library copies a file when it is queued, and deletes the copy afterwards`() async throws {
            try await TestApps.run { apps in
                let (alice, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                let file = apps.cluster.directory.appending(path: "slip.txt")
                await alice.pauseTransfers()
                var uploads: [RoostClient.Transfer] = []
                for text in ["words for bob", "words for nobody"] {
                    try Data(text.utf8).write(to: file)
                    uploads.append(try await alice.sendFile(at: file, to: "bob"))
                }
                try FileManager.default.removeItem(at: file)
                try await alice.cancel(uploads[1])
                #expect(try await !apps.files(at: apps.directory("alice"), contain: "words for nobody"))
                await alice.close()
                try FileManager.default.moveItem(at: apps.directory("alice"), to: apps.directory("moved"))
                let moved = try await apps.open("moved")
                try await moved.waitForUpload(uploads[0])
                let saved = try await bob.waitForDownload(bob.saveFile(of: bob.has("slip.txt").id, to: file))
                #expect(try Data(contentsOf: saved) == Data("words for bob".utf8))
                #expect(try await !apps.files(at: apps.directory("moved"), contain: "words for bob"))
            }
        }

        @Test func `a file that an earlier release has queued by its path goes out`() async throws {
            try await TestApps.run { apps in
                let bob = try await apps.register("bob")
                try await apps.register("alice").close()
                let file = apps.cluster.directory.appending(path: "old.txt")
                try Data("by path".utf8).write(to: file)
                let queued = """
                    {"lastNumber":1,"questions":[],"wanted":[],"outgoing":[{"isPostponed":false,"number":1,\
                    "path":"\(file.path)","purpose":{"message":{"mediaType":"","preview":""}},"to":"bob"}]}
                    """
                try await apps.execute("REPLACE INTO setting VALUES ('files', CAST('\(queued)' AS BLOB))", on: "alice")
                _ = try await apps.open("alice")
                let message = try await bob.has("old.txt")
                let saved = try await bob.waitForDownload(bob.saveFile(of: message.id, inFolder: apps.directory("in")))
                #expect(try Data(contentsOf: saved) == Data("by path".utf8))
            }
        }

        @Test func `both sides learn that a file has ended before its reader came`() async throws {
            try await Scripts.run { scripts in
                try await scripts.shell("echo plan > plan.txt")
                try await scripts.send("bob --file plan.txt")
                try await scripts.shell("rm plan.txt")
                let id = try #require(try files(in: scripts.cluster).first)
                let node = try await resources(of: "robot", in: scripts.cluster)
                try #require(try await node.request(.DELETE, "/v1/media/\(id)").status == 204)
                let robot = try await ChatProcess(["listen", "--json"], on: "robot", of: scripts.cluster)
                let heard = try await scripts.shell("\"$ROOST\" listen --count 1 --save inbox", as: "bob", exits: 1)
                #expect(heard.contains("plan.txt was not saved: robot no longer has it"))
                try await robot.prints("plan.txt has not reached bob")
                try await robot.prints(#""event":"notDelivered""#)
            }
        }

        @Test(arguments: [true, false])
        func `a forwarded file outlives the original`(isSaved: Bool) async throws {
            try await Scripts.run { scripts in
                let cluster = scripts.cluster
                try await scripts.register("carol")
                try await scripts.shell("echo plan > plan.txt")
                try await scripts.send("bob --file plan.txt")
                let id = try #require(try files(in: cluster).first)
                let robot = try await resources(of: "robot", in: cluster)
                let bob = try await ChatProcess("bob", to: "robot", of: cluster)
                try await bob.prints("[1] plan.txt")
                if isSaved {
                    try await bob.enter("/save 1 \(scripts.file("saved").path)", until: "is saved as")
                    try #require(try await robot.request(.DELETE, "/v1/media/\(id)").status == 204)
                }
                try await bob.enter("/forward #1 carol", until: "✓ carol<")
                try await bob.exits(0)
                _ = try await robot.request(.DELETE, "/v1/media/\(id)")
                try #require(try await robot.request(.GET, "/v1/media/\(id)").status == 200)
                #expect(try await scripts.heard(1, by: "carol") == ["plan.txt: plan\n"])
            }
        }

        @Test func `a file leaves the nodes with its last message`() async throws {
            try await Scripts.run { scripts in
                let cluster = scripts.cluster
                try await scripts.register("carol")
                var ids: [FileID] = []
                for name in ["a", "b", "c"] {
                    try await scripts.shell("echo \(name) > \(name)")
                    try await scripts.send("bob --file \(name)")
                    ids += try files(in: cluster).subtracting(ids)
                }
                let node = try await resources(of: "carol", in: cluster)
                func keeps(_ expected: [Bool]) async throws {
                    try await wait(for: "the node to keep \(expected)") {
                        var kept: [Bool] = []
                        for id in ids { kept.append(try await node.request(.GET, "/v1/media/\(id)").status == 200) }
                        return kept == expected
                    }
                }
                try await scripts.shell(
                    "printf '/forward #2 carol\\n/delete #2\\n/delete #1\\n' | \"$ROOST\" chat robot")
                try await keeps([false, true, true])
                let robot = try await ChatProcess("robot", to: "carol", of: cluster)
                try await scripts.shell("echo /erase | \"$ROOST\" chat bob --to robot", as: "bob")
                try await keeps([false, true, false])
                try robot.enter("/erase")
                try await keeps([false, false, false])
                try await robot.quit()
            }
        }

        @Test func `a photo loses its metadata in the chat, and in a script only on request`() async throws {
            try await Scripts.run { scripts in
                let cluster = scripts.cluster
                let (start, rest): ([UInt8], [UInt8]) = ([0xFF, 0xD8], [0xFF, 0xDA, 0, 2, 7, 0xFF, 0xD9])
                let comment: [UInt8] = [0xFF, 0xFE, 0, 5, 0x47, 0x50, 0x53]
                let (original, cleaned) = (Data(start + comment + rest), Data(start + rest))
                let heic = Data("\0\0\0\u{18}ftypheic GPS".utf8)
                for name in ["my chat", "original", "script", "stripped"] {
                    try original.write(to: scripts.file("\(name).jpg"))
                }
                try heic.write(to: scripts.file("photo.heic"))
                let robot = try await ChatProcess("robot", to: "bob", of: cluster)
                try await robot.keepNoCopies()
                try await robot.enter("/send \(cluster.directory.path)/my\\ chat.jpg", until: "✓ bob<")
                // Bob's request makes the robot clean the photo a second time.
                let node = try await resources(of: "robot", in: cluster)
                let id = try #require(try files(in: cluster).first)
                try #require(try await node.request(.DELETE, "/v1/media/\(id)").status == 204)
                try robot.enter("/send-original \(scripts.file("original.jpg").path)")
                try await robot.enter("/send \(scripts.file("photo.heic").path)", until: "goes with its metadata")
                try await scripts.send("bob --file script.jpg")
                try await scripts.send("bob --file stripped.jpg --strip-metadata")
                try await scripts.send("bob --file photo.heic --strip-metadata", exits: 1)
                _ = try await scripts.heard(5)
                let saved = try ["my chat.jpg", "original.jpg", "script.jpg", "stripped.jpg", "photo.heic"].map {
                    try Data(contentsOf: scripts.file("inbox-bob/\($0)"))
                }
                #expect(saved == [cleaned, original, original, cleaned, heic])
                try await robot.enter("/picture \(scripts.file("script.jpg").path)", until: "your picture is changed")
                var hasher = FileHasher()
                hasher.update(Array(cleaned))
                #expect(try await node.get("/v1/media/\(hasher.id())") == Array(cleaned))
                try await robot.quit()
            }
        }
    }
}
