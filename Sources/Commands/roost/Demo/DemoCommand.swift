import ArgumentParser
import Foundation
import RoostClient

/// `roost demo`: the demonstrations of `./cluster/up`.
struct DemoCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo", abstract: "Demonstrate a cluster.", shouldDisplay: false,
        subcommands: [Talk.self, Travel.self, Host.self], defaultSubcommand: Talk.self)

    struct Nodes: ParsableArguments {
        @Option(help: "Client URLs of the nodes, separated by commas.")
        var nodes = DeviceDirectory.defaultNode

        /// Never empty.
        var urls: [String] { nodes.components(separatedBy: ",") }
    }

    /// Runs a scene with a suffix for new names, and a temporary folder for the devices.
    static func play(_ scene: @escaping @Sendable (String, URL) async throws -> Void) async throws {
        let suffix = String(UInt32.random(in: 0...UInt32.max), radix: 36)
        let folder = FileManager.default.temporaryDirectory.appending(path: "roost-demo-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
        let result = await Task { try await ChatFailure.escaping { try await scene(suffix, folder) } }.result
        try FileManager.default.removeItem(at: folder)
        try result.get()
    }

    struct Talk: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "talk", abstract: "Run a short conversation between two new users.")

        @OptionGroup var nodes: Nodes

        func run() async throws { try await DemoCommand.play(talk) }

        private func talk(_ suffix: String, in folder: URL) async throws {
            let urls = nodes.urls
            let alice = try await Speaker("alice-\(suffix)", at: urls[0], in: folder)
            var bob = try await Speaker("bob-\(suffix)", at: urls[urls.count - 1], in: folder)
            print("Two new users talk, end-to-end encrypted: alice at \(alice.node), bob at \(bob.node).")
            let question = try await alice.client.send("Hi bob, are you up?", to: bob.name)
            try await bob.read(question.text)
            try await alice.show(question, once: .read)

            print("bob disconnects. The next message waits on the disks of the nodes, which cannot read it.")
            await bob.client.close()
            let secret = try await alice.client.send("I leave the key under the stone.", to: bob.name)
            try await alice.show(secret, once: .sent)

            bob = try await Speaker(bob.name, at: urls[urls.count / 2], in: folder)
            print("bob comes back at \(bob.node). He gets the message, and the nodes delete it.")
            try await bob.read(secret.text)
            try await alice.show(secret, once: .read)
            await alice.client.close()
            await bob.client.close()
        }
    }

    struct Host: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "host",
            abstract: "Greet a user as soon as they have logged in, and answer messages until stopped.")

        @Argument(help: "The user to greet.")
        var guest: String
        @Option(help: "The directory for the keys and the history of the host.")
        var data: String
        @OptionGroup var nodes: Nodes

        func run() async throws {
            try await ChatFailure.escaping {
                let client = try await RoostClient.open(directory: URL(userPath: data), nodes: nodes.urls)
                try await client.closing { try await DemoHost(client: client, guest: guest).run() }
            }
        }
    }
}
