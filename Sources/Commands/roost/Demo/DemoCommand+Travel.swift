import ArgumentParser
import Foundation
import RoostClient

extension DemoCommand {
    struct Travel: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "travel", abstract: "Let a new user travel to another region.")

        @Argument(help: "The name of the region to visit.")
        var away: String
        @Argument(help: "The client URL of a node there.")
        var awayNode: String
        @Argument(help: "The name of the traveller's home region.")
        var home: String
        @Argument(help: "The client URL of a node there.")
        var homeNode: String

        func run() async throws { try await DemoCommand.play(travel) }

        private func travel(_ suffix: String, in folder: URL) async throws {
            let alice = try await Speaker("alice-\(suffix)", at: awayNode, in: folder)
            var priya = try await Speaker("priya-\(suffix)", at: homeNode, in: folder)
            print("Two new users talk, end-to-end encrypted: alice lives in \(away), priya in \(home).")
            let question = try await alice.client.send("Will you visit me?", to: priya.name)
            try await priya.read(question.text)
            try await alice.show(question, once: .read)

            print("priya boards a plane. The next message waits in \(home), her home region.")
            await priya.client.close()
            let note = try await alice.client.send("I wait at the exit.", to: priya.name)
            try await alice.show(note, once: .sent)

            priya = try await Speaker(priya.name, at: awayNode, in: folder)
            print("priya lands. Her device connects to \(away) at \(awayNode), without a new login.")
            try await priya.read(note.text)
            try await alice.show(note, once: .read)
            let answer = try await priya.client.send("I can see you!", to: alice.name)
            try await alice.read(answer.text)
            try await priya.show(answer, once: .read)
            await alice.client.close()
            await priya.client.close()
        }
    }
}
