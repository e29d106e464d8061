import ArgumentParser
import RoostAdmin

extension UserCommand {
    /// `roost user log-out`
    struct LogOut: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "log-out", abstract: "Log one device of an account out.",
            discussion: "Whoever has the password or the recovery code can log in again: see `roost user take-back`.")

        @OptionGroup var user: UserOptions
        @Argument(help: "The device's number, from `roost user show`.")
        var device: UInt64

        func run() async throws {
            let path: String = "/admin/v1/users/\(user.name)/devices/\(device)/log-out"
            try user.show(try await user.node.post(path, [String: String](), as: UserAnswer.self))
        }
    }

    /// `roost user take-back`
    struct TakeBack: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "take-back", abstract: "Lock a thief out of an account, and make a link for its owner.",
            discussion: """
                Ends the password, all logins, the tie to single sign-on, the recovery code, reset links and \
                invitations. Contacts and groups stay. The owner's code still opens the backups of chats, \
                unless the thief has replaced it. Without it, \
                the owner needs a new identity, which cannot read the messages that wait.
                """)

        @OptionGroup var user: UserOptions
        @Option(help: "How long the link works, up to 30d.")
        var expires: String = "1d"
        @Flag(help: "Do not ask for confirmation.")
        var yes: Bool = false

        func run() async throws {
            let seconds: UInt32 = try ResetPassword.seconds(expires)
            let before: UserAnswer = try await user.node.get("/admin/v1/user?user=\(user.name)", as: UserAnswer.self)
            guard ["active", "disabled"].contains(before.state) else {
                throw Refused("the account is deleted: run roost user release \(user.name), and add it again")
            }
            if before.recoveryCode == nil {
                Output.warning("The node reports no recovery code. A new identity cannot read the messages that wait.")
            }
            if !yes { try user.confirm("Log out all devices of \(user.name), and end the password and the code?") }
            try await ResetLink.make("take-back", for: user, seconds: seconds).show(asJSON: user.json)
            if before.state == "disabled" { Output.warning("The link works after: roost user enable \(user.name)") }
            guard !user.json else { return }
            print(
                """
                With the new password, \(user.name) should then:
                  1. bring the chats back with the recovery code, or else begin a new identity;
                  2. make a new recovery code;
                  3. check the profile, the blocks, and the members and links of groups;
                  4. tell the contacts: what the thief has received or written may not come back.
                With single sign-on, the owner must open the link in a browser, and connect that login again there.
                """)
        }
    }
}
