import Foundation
import RoostClient
import Testing

extension ClusterProcessTests {
    /// The library's calls for profiles, people and files.
    @Suite(.serialized) struct LibraryAccount {
        @Test func `people set up their accounts, find each other and leave`() async throws {
            try await TestApps.run { apps in
                let alice = try await apps.register("alice")
                let bob = try await apps.register("bob")
                let picture = apps.directory("picture")
                try Data("a face".utf8).write(to: picture)
                try await alice.setAvatar(picture)
                try await alice.setDisplayName("Alice")
                try await alice.setEmail("alice+chat@example.org")
                try await alice.setMobile("+493012345678")
                var change = RoostClient.PrivacyChange()
                change.findableByEmail = .contacts
                change.findableByMobile = .everyone
                try await alice.changePrivacy(change)
                let found = try #require(try await bob.findUser(.mobile("+493012345678")))
                #expect(try await bob.avatar(found.avatar) == Data("a face".utf8) && found.displayName == "Alice")
                #expect(try await bob.findUser(.email("alice+chat@example.org")) == nil)
                try await alice.addContact("bob")
                #expect(try await bob.findUser(.email("alice+chat@example.org")) == found)
                try await alice.removeContact("bob")
                try await alice.block("bob")
                #expect(try await [alice.contacts(), alice.blockedUsers()] == [[], ["bob"]])
                try await alice.unblock("bob")
                #expect(try await alice.blockedUsers() == [])
                try await alice.setMobile(nil)
                #expect(try await alice.account().mobile == nil)
                try await alice.send("goodbye", to: "bob")
                try await alice.changePassword(from: TestApps.password, to: "battery staple")
                try await alice.deleteAccount(password: "battery staple")
                #expect(try await bob.findUser(.name("alice")) == nil)
                #expect(try await alice.conversations() == [])
            }
        }

        @Test func `a file reports its progress, and leaves no trace once its message is deleted`() async throws {
            try await TestApps.run { apps in
                let alice = try await apps.register("alice")
                let bob = try await apps.register("bob")
                let file = apps.cluster.directory.appending(path: "lullaby.ogg")
                try Data(count: 500_000).write(to: file)
                let sent = try await alice.waitForUpload(alice.sendVoice(at: file, to: "bob", milliseconds: 1500))
                try await alice.reports {
                    if case .transfer(let upload) = $0, case .running(1..<100) = upload.state { true } else { false }
                }
                let message = try await bob.has("lullaby.ogg") {
                    if case .file(let file) = $0.body { file.voiceMilliseconds == 1500 } else { false }
                }
                let saved = try await bob.waitForDownload(bob.saveFile(of: message.id, to: apps.cluster.directory))
                #expect(try Data(contentsOf: saved).count == 500_000 && saved.lastPathComponent == "lullaby (2).ogg")
                await bob.pauseTransfers()
                let again = try await bob.saveFile(of: message.id, to: apps.cluster.directory)
                try await alice.delete(sent)
                await #expect(throws: RoostClient.Failure.cancelled) { try await bob.waitForDownload(again) }
                await apps.close()
                for name in ["alice", "bob"] {
                    #expect(try await !apps.files(at: apps.directory(name), contain: "lullaby"))
                }
            }
        }
    }
}
