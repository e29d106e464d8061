import ArgumentParser
import RoostConnection

/// `roost losses declare`
struct DeclareLossCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "declare", abstract: "Tell the cluster that it runs on an older copy of its data.")

    @Flag(help: "Do not ask for confirmation.")
    var yes: Bool = false
    @OptionGroup var node: NodeOption

    func run() async throws {
        if !yes {
            Output.warning("All devices connect again, and sign-ups stop until you accept the loss.")
            try ChangeOptions.ask()
        }
        do {
            _ = try await node.post("/admin/v1/losses/older-copy", [String: String](), as: [String: String].self)
        } catch ClientError.refused(_, status: 404, _, _) {
            throw Refused("This node runs a release that records no losses. Upgrade it, or restore a backup.")
        }
        print("The loss is recorded: see roost losses. Repeat the deletions and suspensions that the copy lacks.")
    }
}
