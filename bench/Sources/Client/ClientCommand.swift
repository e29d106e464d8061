import ArgumentParser
import Foundation

struct ClientCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "client", abstract: "Measure the client library: the cost of encryption and of a long history.")

    @Option(help: "The node to connect to. The run creates two accounts there.")
    var node = "http://127.0.0.1:7400"

    @Option(help: "The number of messages of 200 bytes in each measurement.")
    var messages = 500

    @Option(help: "The number of stored messages with which the client is opened.")
    var history = 100_000

    @Option(help: "The place for the clients' databases. Its disk decides how long a sync takes.")
    var directory = FileManager.default.temporaryDirectory.path

    @Option(help: "Write the report as JSON to this file.")
    var json: String?

    func validate() throws {
        // A mailbox takes 2,000 messages from somebody who is not a contact.
        guard (1...900).contains(messages) else { throw ValidationError("--messages must be from 1 to 900") }
        guard history >= 0 else { throw ValidationError("--history cannot be negative") }
    }

    func run() async throws {
        let run = try await ClientRun(at: node, below: directory)
        let report = try await run.measure(messages: messages, history: history)
        try FileManager.default.removeItem(at: run.directory)
        print(Drafts.labelled(report.text))
        if let json { try report.write(to: json) }
    }
}
