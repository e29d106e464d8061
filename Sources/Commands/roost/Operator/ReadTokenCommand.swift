import ArgumentParser
import RoostAdmin

/// `roost read-token`
struct ReadTokenCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "read-token", abstract: "Print the token that only reads, for Prometheus and wall screens.",
        discussion: "All nodes take it. It opens the metrics and the state of the cluster, but nothing about a person.")

    @Flag(help: "Make a new token, and end the old one.")
    var replace = false
    @OptionGroup var node: NodeOption
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let answer = try await node.post("/admin/v1/read-token", ["replace": replace], as: ReadTokenAnswer.self)
        if json { return try printJSON(answer) }
        print(answer.token)
        guard !answer.unreached.isEmpty else { return }
        Output.warning(
            """
            Warning: not confirmed by \(answer.unreached.joined(separator: ", ")). A node keeps the token that it had \
            until it reaches a majority, and a node of an older release takes none.
            """)
    }
}
