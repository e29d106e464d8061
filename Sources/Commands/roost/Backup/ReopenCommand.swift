import ArgumentParser
import RoostAdmin

/// `roost reopen`
struct ReopenCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reopen", abstract: "Let people in after `roost restore --closed`.")

    @Flag(help: "Let a region serve without the others: in a drill, or if all regions are lost.")
    var alone: Bool = false
    @OptionGroup var node: NodeOption

    func run() async throws {
        let answer: ClusterFactsAnswer = try await node.post(
            "/admin/v1/restoration/reopen\(alone ? "?alone=true" : "")", [String: String](), answerSeconds: 3600,
            as: ClusterFactsAnswer.self
        )
        print(
            answer.awaitsLinkAs.map { RestoreCommand.linkAdvice(for: $0, repeating: "this") } ?? "The cluster is open.")
        if let loss = answer.lossReport { print(loss) }
    }
}
