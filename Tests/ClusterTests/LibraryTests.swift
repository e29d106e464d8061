import Foundation
import RoostClient
import RoostConnection
import RoostCore
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// The library as an app uses it.
    @Suite(.serialized) struct Library {
        @Test func `what was written offline leaves after a restart`() async throws {
            try await TestApps.run { apps in
                let bob = try await apps.register("bob")
                try await apps.register("alice").close()
                var alice = try await apps.open("alice", isOffline: true)
                try await alice.logIn(name: "alice", password: TestApps.password)
                let first = try await alice.send("diner?", to: "bob")
                try await alice.edit(first.id, to: "dinner?")
                try await alice.delete(try await alice.send("oops", to: "bob").id)
                try await alice.send("at eight", to: "bob", replyingTo: first.id)
                try await alice.send("anybody?", to: "nobody")
                try await alice.send("buy wine", to: "alice")
                try await alice.setDraft("or nine", in: "bob")
                await alice.close()

                alice = try await apps.open("alice")
                let reply = try await bob.has("at eight")
                #expect(try await bob.texts(in: "alice") == ["dinner?", "at eight"])
                #expect(try await bob.has("dinner?").id == reply.replyTo)
                #expect(try await alice.conversation("bob").draft == "or nine")
                try await alice.has("anybody?") { $0.status == .failed }
                try await alice.has("buy wine") { $0.status == .sent }
                try await alice.has("at eight") { $0.status == .delivered }
                try await bob.react(to: reply.id, with: "👍")
                try await bob.markRead("alice")
                try await alice.has("at eight") { $0.status == .read && $0.reactions == ["bob": "👍"] }

                try await alice.watch(["bob"])
                try await alice.reports { $0 == .presence(user: "bob", .online) }
                try await bob.typing(in: "alice")
                try await alice.reports { if case .typing("bob", "bob", false, _) = $0 { true } else { false } }
                #expect(await bob.decryptionFailures == [:])
            }
        }

        @Test func `disappeared and erased texts leave the disks of both people`() async throws {
            try await TestApps.run { apps in
                let (alice, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                try await alice.send("xylophone", to: "bob")
                try await alice.setLifetime(seconds: 3600, in: "bob")
                try await bob.has("new messages disappear after 3600 s")
                try await alice.send("zeppelin", to: "bob")
                try await bob.has("zeppelin")
                try await bob.markRead("alice")
                for (name, client) in [("alice", alice), ("bob", bob)] {
                    try await client.has("zeppelin") { $0.disappearsAt != nil }
                    // An hour passes. With a short lifetime the nodes could drop the message before bob has it.
                    try await apps.execute(
                        "UPDATE message SET disappearsAt = disappearsAt - 3600000 WHERE disappearsAt > 0", on: name)
                }
                for text in ["eppelin", "ylophone"] {
                    #expect(try await apps.files(at: apps.directory("alice"), contain: "ylophone"))
                    if text == "ylophone" { try await bob.erase("alice") }
                    try await wait(for: "“\(text)” to leave the disks") {
                        for name in ["alice", "bob"] where try await apps.files(at: apps.directory(name), contain: text)
                        {
                            return false
                        }
                        return true
                    }
                }
            }
        }

        @Test func `three devices share messages, ticks and read marks`() async throws {
            try await TestApps.run { apps in
                let (phone, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                let number = try await bob.safetyNumber(with: "alice")
                let unlinked = try await apps.logIn("alice", on: "tablet")
                #expect(await unlinked.state == .needsLink)
                _ = try await unlinked.startLinking()
                await #expect(throws: RoostClient.Failure.wrongLinkCode) {
                    try await phone.linkDevice(code: "AAAA AAAA AAAA AAAA AAAA")
                }
                await unlinked.close()
                let tablet = try await apps.link("tablet", to: phone)
                var laptop = try await apps.link("laptop", to: tablet)
                #expect(try await laptop.safetyNumber(with: "bob") == number)

                try await bob.send("hello", to: "alice")
                for device in [phone, tablet, laptop] { try await device.has("hello") { $0.isUnread } }
                await laptop.close()
                try await phone.markRead("bob")
                try await bob.has("hello") { $0.status == .read }
                laptop = try await apps.open("laptop")
                for device in [tablet, laptop] { try await device.has("hello") { !$0.isUnread } }

                try await tablet.send("hi", to: "bob")
                try await phone.edit(try await phone.has("hi").id, to: "hi!")
                try await bob.has("hi!")
                try await bob.markRead("alice")
                for device in [phone, tablet, laptop] { try await device.has("hi!") { $0.status == .read } }
                for client in [phone, tablet, laptop, bob] { #expect(await client.decryptionFailures == [:]) }

                // Two devices change the chain at once.
                let id = try #require(await laptop.deviceID)
                await #expect(throws: RoostClient.Failure.wrongCredentials) {
                    try await phone.removeDevice(id, password: "wrong horse")
                }
                async let leaving: Void = tablet.logOut()
                try await phone.removeDevice(id, password: TestApps.password)
                try await leaving
                #expect(try await phone.devices().map(\.isCurrent) == [true])
                try await laptop.reports { $0 == .state(.loggedOut) }
                #expect(try await laptop.texts(in: "bob") == ["hello", "hi!"])
                #expect(try await !apps.files(at: apps.directory("tablet"), contain: "hello"))
                await #expect(throws: RoostClient.Failure.lastDevice) { try await phone.logOut() }
            }
        }

        @Test func `members of a group read only while they are members`() async throws {
            try await TestApps.run { apps in
                let (alice, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                let carol = try await apps.register("carol")
                await #expect(throws: RoostClient.Failure.self) {
                    try await alice.createGroup(name: "typo", members: ["bbo"])
                }
                let hens = try await alice.createGroup(name: "hens", members: ["bob"]).id
                #expect(try await alice.groups().map(\.name) == ["hens"])
                try await alice.watch([hens])
                let first = try await alice.send("one", to: hens)
                try await bob.has("one")
                try await bob.markRead(hens)
                try await alice.has("one") { $0.status == .read }
                #expect(try await alice.receipts(of: first.id).map(\.isRead) == [true])
                try await wait(for: "the title") { try await bob.conversation(hens).title == "hens" }

                try await carol.join(hens, secret: try await alice.makeLink(to: hens))
                try await carol.send("two", to: hens)
                try await bob.has("two")
                try await alice.remove("bob", from: hens)
                try await alice.send("three", to: hens)
                try await carol.has("three")
                try await bob.send("still here?", to: hens)
                try await bob.has("still here?") { $0.status == .failed }
                // Carol does not watch the group, so her message has one tick.
                let warning = "bob is no longer in the group. Former members may lack your earlier messages"
                #expect(try await carol.texts(in: hens) == ["two", warning, "three"])
                #expect(try await bob.texts(in: hens) == ["one", "two", "still here?"])
                for client in [alice, bob, carol] { #expect(await client.decryptionFailures == [:]) }
            }
        }

        @Test func `a backup brings the history to a new identity, which a verified contact must trust`() async throws {
            try await TestApps.run { apps in
                let (alice, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                try await bob.send("keep this", to: "alice")
                try await bob.setLifetime(seconds: 3600, in: "alice")
                try await bob.send("zeppelin", to: "alice")
                try await alice.has("zeppelin")
                await #expect(throws: RoostClient.Failure.self) { try await bob.setVerified("alice") }
                _ = try await bob.safetyNumber(with: "alice")
                try await bob.setVerified("alice")
                let backup = apps.directory("backup")
                try await alice.exportHistory(to: backup)
                await alice.close()
                // A token begins with the user's name and a dot.
                for secret in ["eppelin", "\"alice."] { #expect(try await !apps.files(at: backup, contain: secret)) }
                await #expect(throws: RoostClient.Failure.otherAccount(user: "alice")) {
                    try await bob.importHistory(from: backup)
                }

                let new = try await apps.open("new")
                try await new.importHistory(from: backup)
                #expect(try await new.search("keep").map(\.text) == ["keep this"])
                try await new.logIn(name: "alice", password: TestApps.password)
                try await new.startNewIdentity(password: TestApps.password)
                try await new.send("new phone", to: "bob")
                try await bob.reports { $0 == .notice(.newIdentity(user: "alice", needsTrust: true)) }
                try await bob.send("is that you?", to: "alice")
                await #expect(throws: RoostClient.Failure.self) { try await bob.flush(timeout: .milliseconds(200)) }
                try await bob.trust("alice")
                try await new.has("is that you?")
                try await bob.has("new phone")
            }
        }

        @Test func `a conversation goes on after a client and then the server were restored`() async throws {
            try await TestApps.run { apps in
                var (alice, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                let node = apps.cluster[1]
                func talk(_ round: Int) async throws {
                    try await alice.send("ping \(round)", to: "bob")
                    try await bob.has("ping \(round)")
                    try await bob.send("pong \(round)", to: "alice")
                    try await alice.has("pong \(round)")
                    try await bob.flush()
                }
                func restart(_ between: () async throws -> Void) async throws {
                    await apps.close()
                    try await node.kill()
                    try await between()
                    try await node.start()
                    try await apps.cluster.ready([node])
                    (alice, bob) = (try await apps.open("alice"), try await apps.open("bob"))
                }
                try await talk(1)
                try await restart {
                    try await copyDirectory(apps.directory("alice"), over: apps.directory("old-alice"))
                    try await copyDirectory(node.dataDirectory, over: apps.directory("old-node"))
                }
                try await talk(2)
                await alice.close()
                try await copyDirectory(apps.directory("old-alice"), over: apps.directory("alice"))
                alice = try await apps.open("alice")
                try await talk(3)
                #expect(try await alice.notices() == [.databaseRestored])
                try await restart { try await copyDirectory(apps.directory("old-node"), over: node.dataDirectory) }
                try await talk(4)
                #expect(try await bob.texts(in: "alice") == (1...4).flatMap { ["ping \($0)", "pong \($0)"] })
            }
        }

        @Test func `a message that cannot be stored is neither acknowledged nor sent`() async throws {
            try await TestApps.run { apps in
                let (alice, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                try await alice.send("one", to: "bob")
                try await bob.has("one")
                // The machine's records are written after it has used its keys and numbers.
                try await apps.execute(
                    "CREATE TRIGGER full BEFORE INSERT ON record BEGIN SELECT raise(FAIL, 'full'); END", on: "bob")
                try await alice.send("two", to: "bob")
                try await bob.reports { if case .notice(.delayed) = $0 { true } else { false } }
                // Until the client has caught up, a text only waits in the outbox.
                try await apps.execute(
                    "CREATE TRIGGER fuller BEFORE INSERT ON outbox BEGIN SELECT raise(FAIL, 'full'); END", on: "bob")
                await #expect(throws: RoostClient.Failure.self) { try await bob.send("lost", to: "alice") }
                try await apps.execute("DROP TRIGGER fuller", on: "bob")
                try await bob.send("kept", to: "alice")
                try await alice.has("two") { $0.status == .sent }
                try await apps.execute("DROP TRIGGER full", on: "bob")
                try await bob.has("two")
                try await bob.send("three", to: "alice")
                try await alice.has("three")
                #expect(try await alice.texts(in: "bob") == ["one", "two", "kept", "three"])
                for client in [alice, bob] { #expect(await client.decryptionFailures == [:]) }
            }
        }

        @Test func `a stranger's message and invitation wait for consent`() async throws {
            try await TestApps.run { apps in
                let (alice, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                var privacy = RoostClient.PrivacyChange()
                (privacy.firstMessages, privacy.groups) = (.nobody, .nobody)
                try await bob.changePrivacy(privacy)
                try await alice.send("may I?", to: "bob")
                try await bob.reports { $0 == .request(from: "alice", group: nil) }
                let hens = try await alice.createGroup(name: "hens", members: ["bob"])
                #expect(hens.invited == ["bob"])
                #expect(try await bob.requests().last == .invitation(from: "alice", group: hens.id, name: "hens"))
                #expect(try await bob.previewRequest(from: "alice") == ["may I?"])
                #expect(try await bob.texts(in: "alice") == [])
                try await bob.accept("alice")
                try await bob.accept(hens.id)
                try await bob.forward(try await bob.has("may I?").id, to: hens.id)
                try await alice.has("may I?") { $0.isForwarded && $0.conversation == hens.id }
            }
        }

        @Test func `a device that has lost its token keeps its keys`() async throws {
            try await TestApps.run { apps in
                let (alice, before) = (try await apps.register("alice"), try await apps.register("bob"))
                let device = await before.deviceID
                await before.close()
                let outdated = AccessToken(
                    user: try #require(UserName("bob")), device: DeviceID(try #require(device)),
                    secret: [UInt8](repeating: 1, count: AccessToken.secretBytes))
                let json = Array(#""\#(outdated.text)""#.utf8).map { String(format: "%02x", $0) }.joined()
                try await apps.execute("UPDATE setting SET json = x'\(json)' WHERE name = 'token'", on: "bob")
                let bob = try await apps.open("bob")
                try await bob.reports { $0 == .state(.loggedOut) }
                try await alice.send("still there?", to: "bob")
                await #expect(throws: RoostClient.Failure.otherAccount(user: "bob")) {
                    try await bob.logIn(name: "alice", password: TestApps.password)
                }
                try await bob.logIn(name: "bob", password: TestApps.password)
                await bob.reconnect()
                try await bob.has("still there?")
                #expect(await bob.deviceID == device)
                try await bob.setPushToken(nil)
            }
        }

        @Test func `clients move to another node when the only one that they were given is killed`() async throws {
            try await TestApps.run(nodes: 3) { apps in
                let alice = try await apps.register("alice")
                try await apps.register("bob").close()
                for number in 1...40 {
                    try await alice.send("\(number)", to: "bob")
                    if number == 10 { try await alice.flush() }
                    if number == 20 { try await apps.cluster[1].kill() }
                }
                let bob = try await apps.open("bob")
                try await alice.has("40") { $0.status == .delivered }
                try await bob.has("40")
                #expect(try await bob.texts(in: "alice") == (1...40).map(String.init))
                #expect(await bob.decryptionFailures == [:])
            }
        }
    }
}
