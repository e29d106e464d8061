import ArgumentParser
import RoostOperator

/// `roost node safe-to-stop`
struct SafeToStopCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "safe-to-stop", abstract: "Check whether a node can stop without users noticing.",
        discussion: """
            Exit code 0: every slot of the node keeps a majority of its owners without this node and without those \
            that do not serve now. Exit code 1: users would notice, and the command prints why. Use it in scripts \
            that restart one node after another. With fewer than three members the answer is always no. It is \
            also no for the last node that takes clients, and while two other members do not reach each other.
            """)

    @Argument(help: "The node's name.")
    var name: String
    @ParentCommand var parent: NodeCommand
    @OptionGroup var node: NodeOption
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let node: NodeOption = parent.asked(node)
        let answer = try await node.get("/admin/v1/safe-to-stop?node=\(name.lowercased())", as: SafeToStop.self)
        if json { Output.line(try JSONLine.text("safeToStop", answer)) } else { Output.line(answer.line) }
        guard answer.safe else { throw ExitCode.failure }
    }
}
