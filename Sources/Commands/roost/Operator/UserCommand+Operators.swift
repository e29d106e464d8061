import ArgumentParser
import Foundation
import RoostAPI
import RoostAdmin
import RoostCore
import RoostTyping

/// Which user an operator's command is about, and the output format.
struct UserOptions: ParsableArguments {
    @Argument(help: "The user's name.", transform: UserOptions.folded)
    var name: String
    @OptionGroup var node: NodeOption
    @Flag(help: "Print JSON.")
    var json = false

    func validate() throws { try UserOptions.check(name) }

    static func check(_ name: String) throws {
        guard UserName(name) != nil else {
            throw ValidationError("'\(name)' is not a user name: 1 to 64 of a-z 0-9 . _ -")
        }
    }

    /// A name as people type it, in the form that nodes store.
    @Sendable static func folded(_ text: String) -> String {
        Typed.nameOrText(text.trimmingCharacters(in: .whitespacesAndNewlines).lowercased())
    }

    /// Ends the command unless the operator types the user's name.
    func confirm(_ question: String) throws {
        Output.write("\(question) Type the name to confirm: ")
        guard readLine().map(UserOptions.folded) == name else {
            throw Refused("nothing was changed: type the name, or add --yes")
        }
    }

    /// Posts an action and shows the account afterwards.
    func act(_ action: UserActionRequest.Action) async throws {
        try show(
            try await node.post("/admin/v1/user", UserActionRequest(user: name, action: action), as: UserAnswer.self))
    }

    func show(_ user: UserAnswer) throws {
        if json { return try printJSON(user) }
        print("\(user.user)  \(user.state)\(user.displayName.isEmpty ? "" : "  \(user.displayName)")")
        for (what, handle) in [("e-mail", user.email), ("mobile", user.mobile), ("region", user.region)] {
            if let handle { print("  \(what)    \(handle)") }
        }
        print("  contacts  \(user.contacts), and \(user.blocked) blocked")
        print("  mailbox   on \(user.owners.joined(separator: ", "))")
        if user.isTakenBack == true { print("  password  none: the account is taken back, and waits for its owner") }
        if let code = user.recoveryCode { print("  recovery  code is \(code)") }
        for person in user.signOns ?? [] {
            let known: [String] = [person.email, person.subject.map { "subject \($0)" }, person.issuer].compactMap {
                $0
            }
            print(
                "  sign-on   \(([person.isConnected ? "connected" : "not connected"] + known).joined(separator: "  "))")
        }
        for device in user.devices {
            let added = device.addedAtMs.utcText + (device.hasEndedLogin == true ? ", login ended" : "")
            print("  device    \(device.device)  since \(added)\(device.name.isEmpty ? "" : "  \(device.name)")")
        }
    }
}

extension UserCommand {
    /// `roost user show`
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show", abstract: "Show an account: its state, its devices and which nodes store its mailbox.")

        @OptionGroup var user: UserOptions

        func run() async throws {
            try user.show(try await user.node.get("/admin/v1/user?user=\(user.name)", as: UserAnswer.self))
        }
    }

    /// `roost user disable`
    struct Disable: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "disable", abstract: "Disable an account.",
            discussion: """
                Its connections close at once. Messages to it wait until `roost user enable`, and then its devices \
                are logged in again. For a stolen device, use `roost user log-out` or `roost user take-back`.
                """)

        @OptionGroup var user: UserOptions

        func run() async throws {
            try await user.act(.disable)
            await LateReaders(of: [user.name], node: user.node).warn()
        }
    }

    /// `roost user enable`
    struct Enable: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "enable", abstract: "Enable a disabled account again.")

        @OptionGroup var user: UserOptions

        func run() async throws { try await user.act(.enable) }
    }

    /// `roost user delete`
    struct Delete: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "delete", abstract: "Delete an account for good.",
            discussion: """
                Closes its connections and deletes its pending messages, contacts, e-mail address and mobile number. \
                The name's chat backups go too, also the retired ones of a former holder. \
                The name stays taken until `roost user release`. This cannot be undone.
                """)

        @OptionGroup var user: UserOptions
        @Flag(help: "Do not ask for confirmation.")
        var yes = false

        func run() async throws {
            await LateReaders(of: [user.name], node: user.node).warn()
            if !yes { try user.confirm("Delete \(user.name) for good?") }
            try await user.act(.delete)
        }
    }
}
