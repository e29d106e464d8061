import ArgumentParser
import RoostConnection

/// `roost losses declare`
struct DeclareLossCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "declare", abstract: "Tell the cluster that it runs on an older copy of its data.")

    @Flag(help: "Confirm that all devices connect again, and that sign-ups stop until the loss is accepted.")
    var yes: Bool = false
    @OptionGroup var node: NodeOption

    func validate() throws {
        guard yes else {
            throw ValidationError("All devices connect again, and sign-ups stop until you accept the loss. Add --yes.")
        }
    }

    func run() async throws {
        do {
            _ = try await node.post("/admin/v1/losses/older-copy", [String: String](), as: [String: String].self)
        } catch ClientError.refused(_, status: 404, _, _) {
            throw Refused("This node runs a release that records no losses. Upgrade it, or restore a backup.")
        }
        print("The loss is recorded: see roost losses. Repeat the deletions and suspensions that the copy lacks.")
    }
}
