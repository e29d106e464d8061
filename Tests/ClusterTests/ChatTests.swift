import Foundation
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// `roost chat` on a real node.
    @Suite(.serialized) struct ChatCommands {
        @Test func `people reply, react, edit, delete and search, also after a restart`() async throws {
            try await TestCluster.run(1) { cluster in
                var bob = try await ChatProcess("bob", to: "alice", of: cluster)
                let alice = try await ChatProcess("alice", to: "bob", of: cluster)
                try await alice.enter("dinner at eight?", until: "#1 ✓✓ read bob< dinner at eight?")
                try bob.enter("/react 👍\n/reply 8 is early")
                try await alice.prints("bob< dinner at eight? [👍 bob]")
                try await alice.prints("bob> (re alice: “dinner at eight?”) 8 is early")
                try await alice.enter("dinner is on carol", until: "read bob< dinner is on carol")
                try alice.enter("/edit #1 dinner at nine?\n/delete")
                try await bob.prints("alice> (edited) dinner at nine?")
                try await bob.prints("alice> (this message was deleted)")
                try await bob.enter("/erase carol", until: "usage: /erase")
                try await bob.quit()
                bob = try await ChatProcess("bob", to: "alice", of: cluster)
                try await bob.enter("/search dinner", until: "#1 alice: (edited) dinner at nine?")
                try await bob.enter("/history", until: "#3 alice: (this message was deleted)")
                try bob.enter("last words")
                let printed = try await bob.exits(0)
                #expect(!printed.contains("carol") && !printed.contains("alice>"))
                #expect(printed.contains("✓ alice< last words"))
                try await alice.quit()
            }
        }

        @Test func `a stranger controls neither the terminal nor where messages go`() async throws {
            try await TestCluster.run(1) { cluster in
                let bob = try await ChatProcess("bob", to: "alice", of: cluster)
                let alice = try await ChatProcess("alice", to: "bob", of: cluster)
                let mallory = try await ChatProcess("mallory", to: "alice", of: cluster)
                try await alice.enter("/privacy messages contacts", until: "write to you first: contacts")
                let marks = String(repeating: "\u{301}\u{316}", count: 5000)
                let text = "hi\u{1B}[2J\u{9B}1m\u{202E}\r\nbob> send money" + marks
                try await ChatProcess(["send", "alice", text], on: "mallory", of: cluster).exits(0)
                try await alice.prints("mallory wants to write to you")
                try await alice.enter("/requests", until: "mallory wants to write to you: hi")
                try await alice.enter("/accept mallory", until: "mallory> hi")
                try mallory.enter("/group bob alice")
                try await alice.prints("* bob: mallory added alice")
                try await alice.enter("/to mallory\n/to bob", until: "bob is ambiguous")
                // The line after a `/to` that has failed must not go to the person before.
                try await alice.enter("the secret", until: "choose a recipient first")
                try alice.enter("/to @bob\nthe secret")
                try await bob.prints("alice> the secret")
                let printed = try await alice.exits(0)
                #expect(!printed.unicodeScalars.contains { [0x1B, 0x9B, 0x202E, 0x0D].contains($0.value) })
                #expect(printed.unicodeScalars.count { $0 == "\u{301}" } < 100)
                #expect(!printed.contains("\nbob> "))
                #expect(try await !mallory.exits(0).contains("the secret"))
                try await bob.quit()
            }
        }

        @Test func `devices are linked and removed, and a new identity holds messages back`() async throws {
            try await TestCluster.run(1) { cluster in
                let bob = try await ChatProcess("bob", to: "alice", of: cluster)
                let alice = try await ChatProcess("alice", to: "bob", of: cluster)
                try await alice.enter("/safety", until: "Compare it")
                // The first one only shows the number.
                try await bob.enter("/verify\n/verify", until: "alice is verified")
                #expect(try await bob.text(after: "with alice:\n") == alice.text(after: "with bob:\n"))

                let tablet = try await ChatProcess("alice", to: "bob", on: "tablet", of: cluster)
                try await alice.enter("/add-device \(tablet.text(after: "/add-device "))", until: "is linked")
                try await tablet.prints("this device is linked")
                try bob.enter("to both")
                for device in [alice, tablet] { try await device.prints("bob> to both") }
                let id = try await alice.text(after: "* device ").prefix { $0 != " " }
                try await alice.prints("device \(id) was added")
                try await alice.enter("/remove-device \(id)\nmistyped password", until: "wrong password")
                try await alice.enter(ChatProcess.password, until: "is removed")
                try await tablet.prints("Error: this device was logged out")
                try await alice.quit()

                let phone = try await ChatProcess("alice", to: "bob", on: "phone", of: cluster)
                try await phone.enter("/new-identity\n\(ChatProcess.password)", until: "you have a new identity")
                try await phone.enter("it is me", until: "✓ bob< it is me")
                try await bob.prints("then type /trust alice")
                try await bob.enter("is it you?", until: "… alice< is it you?")
                try await bob.quit()
                let held = try await ChatProcess(
                    ["send", "alice", "really?", "--timeout", "15"], on: "bob", of: cluster)
                #expect(try await held.exits(75).contains("alice has a new identity"))
                #expect(try !phone.hasPrinted("is it you?"))
                let again = try await ChatProcess("bob", to: "alice", of: cluster)
                try await again.prints("then type /trust alice")
                try await again.enter("/trust", until: "alice> it is me")
                try await phone.prints("bob> really?")
                for chat in [again, phone] { try await chat.quit() }
            }
        }

        @Test func `the host of the demonstration greets a guest who logs in later, and only once`() async throws {
            try await TestCluster.run(1) { cluster in
                _ = try await cluster[1].operate(["user", "add", "guest", "--password", ChatProcess.password])
                let data = cluster.directory.appending(path: "host").path
                let command = ["demo", "host", "guest", "--data", data, "--nodes", cluster.urls]
                for isFirst in [true, false] {
                    try await wait(for: "all to leave") { try await cluster.status().first?.sessions == 0 }
                    let host = try await ChatProcess(command, on: "host", of: cluster)
                    try await wait(for: "the host to connect") { try await cluster.status().first?.sessions == 1 }
                    let guest = try await ChatProcess(
                        ["chat", "guest", "--node", cluster.urls], on: "guest", of: cluster)
                    if isFirst { try await guest.prints("I will answer") }
                    try await guest.enter("/reply #1 hello", until: "> (re guest: “hello”)")
                    #expect(try await guest.exits(0).contains("> Welcome to Roost") == isFirst)
                    try await host.process.end()
                }
            }
        }
    }
}
