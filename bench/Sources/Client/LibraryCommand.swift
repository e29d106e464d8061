import ArgumentParser
import Foundation

struct LibraryCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "library", abstract: "Measure the rate at which one client of the library writes to another.",
        discussion: "The time runs from the first call of `send` until the reader has stored the last message.")

    private struct Rate: Report {
        let messagesPerSecond: Double

        var text: String { "\(decimal(messagesPerSecond, 0)) messages/s from one client to another" }
    }

    @Option(help: "The node to connect to. The run creates two accounts there.")
    var node: String = "http://127.0.0.1:7400"

    @Option(help: "The number of messages of 200 bytes.")
    var messages: Int = 1000

    @Option(help: "The place for the clients' databases. Its disk decides how long a sync takes.")
    var directory: String = FileManager.default.temporaryDirectory.path

    @Option(help: "Write the report as JSON to this file.")
    var json: String?

    func validate() throws {
        // A mailbox takes 2,000 messages from somebody who is not a contact.
        guard (1...2000).contains(messages) else { throw ValidationError("--messages must be from 1 to 2000") }
    }

    func run() async throws {
        let run: ClientRun = try await ClientRun(at: node, below: directory)
        let report: Rate = Rate(messagesPerSecond: try await run.rate(of: messages))
        try FileManager.default.removeItem(at: run.directory)
        print(Drafts.labelled(report.text))
        if let json { try report.write(to: json) }
    }
}
