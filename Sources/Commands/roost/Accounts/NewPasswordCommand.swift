import ArgumentParser
import RoostClient
import RoostTyping

/// `roost new-password`
struct NewPasswordCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "new-password", abstract: "Set your password with a link from an operator.",
        discussion: "The password comes from ROOST_PASSWORD, standard input or a prompt.")

    @Argument(help: "The link, or its code.", transform: Typed.linkOrText)
    var link: String
    @Option(help: "URL of a node. (default: that of the link)")
    var node: String?

    func run() async throws {
        guard let node = node ?? RoostClient.node(ofLink: link) else {
            throw ValidationError("this names no server: give the whole link, or add --node")
        }
        try await ChatFailure.escaping {
            let user: String = try await RoostClient.user(ofResetLink: link, at: [node])
            let password: String = try Password.choose(nil, for: user)
            let own: OwnPassword = try await OwnPassword.set(password, link: link, at: [node])
            print("The password is set. To log in: roost chat \(user) --node \(node)")
            do {
                let directory: DeviceDirectory = try await DeviceDirectory.find(user: user, nodes: [node])
                guard directory.wasLoggedIn else { return }
                guard let client = try await directory.openIfFree() else {
                    return Output.warning("the running roost chat may warn of this new password")
                }
                try await client.closing { try await own.note(in: client) }
            } catch {
                Output.warning("roost chat may warn of this new password: \(error)")
            }
        }
    }
}
