import ArgumentParser
import Foundation
import RoostConnection
import RoostCore
import RoostSession

/// `roost demo`: a short real conversation over real sockets, with every tick. `./cluster/up` runs it.
struct DemoCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo", abstract: "Run a short conversation between two new users and show every tick.",
        shouldDisplay: false)

    @Option(help: "Client URLs of the nodes, separated by commas.")
    var nodes = "http://127.0.0.1:7400"
    @Option(help: "A user for whom some messages wait afterwards.")
    var guest: String?

    private static let greeting = [
        "Hello! These messages have waited for you on the disks of the nodes.",
        "Now that you have them, the nodes delete them.",
        "I am offline by now. Answer all the same: your message waits for me, whichever node dies.",
        "To talk to somebody who answers, create a second account in a private window.",
    ]

    func run() async throws {
        let addresses = try nodes.split(separator: ",").map { try NodeAddress(String($0)) }
        guard let first = addresses.first, let last = addresses.last else {
            throw ValidationError("--nodes needs at least one URL")
        }
        let suffix = String(UInt32.random(in: 0...UInt32.max), radix: 36)
        let alice = Speaker(name: "alice-\(suffix)", nodes: addresses)
        let bob = Speaker(name: "bob-\(suffix)", nodes: addresses)
        print("Two users register. scrypt hashes their passwords, which takes a moment.")
        try await alice.register(at: first)
        try await bob.register(at: last)
        try await alice.connect(to: first)
        try await bob.connect(to: last)

        print("\nBoth are connected: alice to \(first.authority), bob to \(last.authority).")
        await alice.send("Hi bob, are you up?", to: bob.name)
        try await bob.hear(1, readingThem: true)
        try await alice.see(1, .read)

        print("\nbob disconnects. Messages from alice now wait in bob's mailbox, on the disks of several nodes.")
        await bob.disconnect()
        for line in ["I leave the key under the stone.", "Not the red one.", "The other one."] {
            await alice.send(line, to: bob.name)
        }
        try await alice.see(4, .sent)

        let other = addresses.count > 1 ? addresses[addresses.count / 2] : first
        print("\nbob comes back through \(other == last ? "the same node" : "another node"), \(other.authority).")
        try await bob.connect(to: other)
        try await bob.hear(3, readingThem: true)
        try await alice.see(4, .read)
        print("\nEvery message was delivered in order, and the nodes have deleted them all.")
        if let guest {
            print("\nbob writes to \(guest), who has not logged in yet.")
            try await bob.introduce(as: "Bob", at: last)
            for line in DemoCommand.greeting { await bob.send(line, to: guest) }
            try await bob.see(StreamNumber(DemoCommand.greeting.count), .sent)
        }
        await alice.disconnect()
        await bob.disconnect()
    }
}
