import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostFiles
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

        @Test(.timeLimit(.minutes(1)))
        func `a photo that is sent in the chat can be saved on the other side`() async throws {
            try await TestCluster.run(3) { cluster in
                let photo = try file("holiday photo.jpg", 2_500_000, in: cluster)
                let saved = try folder("saved", in: cluster)
                let bob = try await ChatProcess("bob", to: "alice", of: cluster)
                let alice = try await ChatProcess("alice", to: "bob", of: cluster)
                try alice.enter("/send \(photo.url.path)")
                try alice.enter("hello")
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

        @Test(.timeLimit(.minutes(1)))
        func `a file that the nodes no longer have comes from its sender again`() async throws {
            try await TestCluster.run(3) { cluster in
                let photo = try file("photo.jpg", 300_000, in: cluster)
                let saved = try folder("saved", in: cluster)
                let bob = try await ChatProcess("bob", to: "alice", of: cluster)
                let alice = try await ChatProcess("alice", to: "bob", of: cluster)
                try alice.enter("/send \(photo.url.path)")
                try await bob.prints("alice> [1] photo.jpg")
                let stored = try alice.stored()
                let id = try #require(stored.exchange.shared.first?.reference.id)
                let node = NodeResources(cluster[1].address, token: stored.credentials.token)
                try #require(try await node.request(.DELETE, "/v1/media/\(id)").status == 204)
                try bob.enter("/save 1 \(saved.path)")
                try await bob.prints("alice is asked to send it again")
                try await alice.prints("sending photo.jpg to the servers again, for bob")
                try await bob.prints("[1] is saved as")
                try #require(try Data(contentsOf: saved.appending(path: "photo.jpg")) == photo.bytes)
                // Without the sender's file there is nothing to send again.
                try #require(try await node.request(.DELETE, "/v1/media/\(id)").status == 204)
                try FileManager.default.removeItem(at: photo.url)
                try bob.enter("/save 1 \(saved.path)")
                try await bob.prints("alice no longer has photo.jpg")
                try await alice.quit()
                try await bob.quit()
            }
        }

        @Test(.timeLimit(.minutes(1)))
        func `people see a picture of a person and of a group`() async throws {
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

        @Test(.timeLimit(.minutes(1)))
        func `a file comes from its sender although both were away, and only to the person who got it`() async throws {
            try await TestCluster.run(3) { cluster in
                let photo = try file("photo.jpg", 300_000, in: cluster)
                let saved = try folder("saved", in: cluster)
                var bob = try await ChatProcess("bob", to: "alice", of: cluster)
                var alice = try await ChatProcess("alice", to: "bob", of: cluster)
                try alice.enter("/send \(photo.url.path)")
                try await bob.prints("alice> [1] photo.jpg")
                let stored = try alice.stored()
                let id = try #require(stored.exchange.shared.first?.reference.id)
                let node = NodeResources(cluster[1].address, token: stored.credentials.token)
                try await alice.quit()
                try #require(try await node.request(.DELETE, "/v1/media/\(id)").status == 204)
                try bob.enter("/save 1 \(saved.path)")
                try await bob.prints("alice is asked to send it again")
                try await bob.quit()
                // Mallory has heard of the id.
                let mallory = try await cluster.user("mallory")
                try await mallory.connect(to: cluster[2])
                let sender = try #require(Address("alice"))
                let request = try #require(MessageBody(text: "please", payload: .fileRequest(id)).bytes)
                let asked = await mallory.say(String(decoding: request, as: UTF8.self), to: sender)
                alice = try await ChatProcess("alice", to: "bob", of: cluster)
                try await wait(for: "alice to read Mallory's request") { await mallory.ticks[asked] == .read }
                bob = try await ChatProcess("bob", to: "alice", of: cluster)
                try await alice.prints("sending photo.jpg to the servers again, for bob")
                try await bob.prints("[1] is saved as")
                try #require(try Data(contentsOf: saved.appending(path: "photo.jpg")) == photo.bytes)
                // This is printed after everything that the request has caused.
                try alice.enter("/status")
                try await alice.prints("* alice → bob")
                #expect(try await !alice.hasPrinted("for \(mallory.name)"))
                await mallory.disconnect()
                try await alice.quit()
                try await bob.quit()
            }
        }
    }
}
