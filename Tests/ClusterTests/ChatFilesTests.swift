import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostFiles
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// Files between two people in the terminal, on real nodes.
    @Suite(.serialized) struct ChatFiles {
        private func file(_ name: String, _ count: Int, in cluster: TestCluster) throws -> (url: URL, bytes: Data) {
            let bytes = Data((0..<count).map { UInt8(truncatingIfNeeded: $0 &* 2_654_435_761 >> 13) })
            let url = cluster.directory.appending(path: name)
            try bytes.write(to: url)
            return (url, bytes)
        }

        private func folder(_ name: String, in cluster: TestCluster) throws -> URL {
            let url = cluster.directory.appending(path: name)
            try FileManager.default.createDirectory(at: url, withIntermediateDirectories: true)
            return url
        }

        /// Deletes the only file of the cluster, which alice has sent.
        private func deleteFile(in cluster: TestCluster) async throws {
            let paths = try cluster.nodes.flatMap {
                try FileManager.default.subpathsOfDirectory(atPath: $0.dataDirectory.path)
            }
            let name = paths.compactMap { $0.firstMatch(of: /[0-9a-f]{64}$/)?.output }.first ?? ""
            let id = try #require(FileID(name.matches(of: /../).compactMap { UInt8($0.output, radix: 16) }))
            let alice = try await NodeResources(cluster[1].address).logIn("alice", password: ChatProcess.password)
            let node = NodeResources(cluster[1].address, token: alice.token)
            try #require(try await node.request(.DELETE, "/v1/media/\(id)").status == 204)
            // The answer waits for two owners, and the third is enough for a reader.
            try await wait(for: "all owners to delete the file") {
                // The deletion would break a longer answer.
                try await node.request(.GET, "/v1/media/\(id)", headers: ["Range": "bytes=0-0"]).status == 404
            }
        }

        @Test func `a paused file goes to its group after a restart, and comes again when it is gone`() async throws {
            try await TestCluster.run(1) { cluster in
                let photo = try file("photo.jpg", 300_000, in: cluster)
                let copy = cluster.directory.appending(path: "copy.jpg")
                let bob = try await ChatProcess("bob", to: "alice", of: cluster)
                var alice = try await ChatProcess("alice", to: "bob", of: cluster)
                try await bob.keepNoCopies()
                try alice.enter("/group hens bob\n/pause\n/send \(try file("wrong.jpg", 9, in: cluster).url.path)")
                try await alice.enter("/cancel\n/send \(photo.url.path)\nwait for it", until: "✓✓ read hens< wait")
                try await alice.quit()
                #expect(try !bob.hasPrinted("photo.jpg"))
                alice = try await ChatProcess("alice", to: "hens", of: cluster)
                let number = try await bob.text(after: "alice@hens> [").prefix { $0 != "]" }
                try await deleteFile(in: cluster)
                try await bob.enter("/save \(number) \(copy.path)", until: "is saved as")
                try #require(try Data(contentsOf: copy) == photo.bytes)
                #expect(try await !bob.exits(0).contains("wrong.jpg"))
                #expect(try await alice.exits(0).contains("sending photo.jpg to the servers again, for bob"))
            }
        }

        @Test func `a photo that is sent in the chat can be saved on the other side`() async throws {
            try await TestCluster.run(3) { cluster in
                let photo = try file("holiday photo.jpg", 2_500_000, in: cluster)
                let saved = try folder("saved", in: cluster)
                let bob = try await ChatProcess("bob", to: "alice", of: cluster)
                let alice = try await ChatProcess("alice", to: "bob", of: cluster)
                try alice.enter("/send \(photo.url.path)")
                try await alice.prints("✓✓ read bob< [1] holiday photo.jpg, 2.4 MiB")
                try await bob.prints("alice> [1] holiday photo.jpg, 2.4 MiB")
                try bob.enter("/save 1 \(saved.path)")
                try await bob.prints("[1] is saved as \(saved.path)/holiday photo.jpg")
                try #require(try Data(contentsOf: saved.appending(path: "holiday photo.jpg")) == photo.bytes)
                // A second time it gets another name.
                try bob.enter("/save 1 \(saved.path)")
                try await bob.prints("[1] is saved as \(saved.path)/holiday photo (2).jpg")
                try alice.enter("/send \(photo.url.path).gone")
                try await alice.prints("No such file or directory")
                try await alice.quit()
                try await bob.quit()
            }
        }

        @Test func `a file that the nodes no longer have comes from its sender again`() async throws {
            try await TestCluster.run(3) { cluster in
                let photo = try file("photo.jpg", 300_000, in: cluster)
                let saved = try folder("saved", in: cluster)
                let bob = try await ChatProcess("bob", to: "alice", of: cluster)
                let alice = try await ChatProcess("alice", to: "bob", of: cluster)
                for chat in [alice, bob] { try await chat.keepNoCopies() }
                try alice.enter("/send \(photo.url.path)")
                try await bob.prints("alice> [1] photo.jpg")
                try await deleteFile(in: cluster)
                try bob.enter("/save 1 \(saved.path)")
                try await bob.prints("alice is asked to send it again")
                try await alice.prints("sending photo.jpg to the servers again, for bob")
                try await bob.prints("[1] is saved as")
                try #require(try Data(contentsOf: saved.appending(path: "photo.jpg")) == photo.bytes)
                // Without the sender's file there is nothing to send again.
                try await deleteFile(in: cluster)
                try FileManager.default.removeItem(at: photo.url)
                try bob.enter("/save 1 \(saved.path)")
                try await bob.prints("photo.jpg was not saved: alice no longer has it")
                try await alice.quit()
                try await bob.quit()
            }
        }

        @Test func `people see a picture of a person and of a group`() async throws {
            try await TestCluster.run(3) { cluster in
                let picture = try file("me.jpg", 40_000, in: cluster)
                let alice = try await ChatProcess("alice", to: "alice", of: cluster)
                try alice.enter("/picture \(picture.url.path)")
                try await alice.prints("your picture is changed")
                try alice.enter("/group hens")
                try await alice.prints("hens: alice (admin)")
                try alice.enter("/group-picture \(picture.url.path)")
                try await alice.prints("alice changed the picture of the group")
                let viewer = try await cluster.register("bob")
                let node = NodeResources(cluster[2].address, token: viewer.token)
                struct Profile: Decodable {
                    let avatar: String
                }
                let profile = try JSONDecoder().decode(
                    Profile.self, from: Data(try await node.get("/v1/users/alice")))
                try #require(try await node.get("/v1/media/\(profile.avatar)") == Array(picture.bytes))
                try await alice.quit()
            }
        }

        @Test func `a file comes from its sender although both were away`() async throws {
            try await TestCluster.run(3) { cluster in
                let photo = try file("photo.jpg", 300_000, in: cluster)
                let saved = try folder("saved", in: cluster)
                var bob = try await ChatProcess("bob", to: "alice", of: cluster)
                var alice = try await ChatProcess("alice", to: "bob", of: cluster)
                for chat in [alice, bob] { try await chat.keepNoCopies() }
                try alice.enter("/send \(photo.url.path)")
                try await bob.prints("alice> [1] photo.jpg")
                try await alice.quit()
                try await deleteFile(in: cluster)
                try bob.enter("/save 1 \(saved.path)")
                try await bob.prints("alice is asked to send it again")
                try await bob.quit()
                alice = try await ChatProcess("alice", to: "bob", of: cluster)
                bob = try await ChatProcess("bob", to: "alice", of: cluster)
                try await alice.prints("sending photo.jpg to the servers again, for bob")
                try await bob.prints("[1] is saved as")
                try #require(try Data(contentsOf: saved.appending(path: "photo.jpg")) == photo.bytes)
                try await alice.quit()
                try await bob.quit()
            }
        }
    }
}
