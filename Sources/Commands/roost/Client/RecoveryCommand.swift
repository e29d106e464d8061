import ArgumentParser
import Foundation
import RoostClient

/// `roost recovery`
struct RecoveryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recovery", abstract: "Keep your identity and your chats when you lose your devices.",
        discussion: "With a recovery code, each of your devices saves an encrypted backup on the server.",
        subcommands: [Status.self, New.self, Save.self, Use.self, Off.self, SetPassword.self],
        defaultSubcommand: Status.self)

    struct Options: ParsableArguments {
        @Option(help: ClientOptions.userHelp) var user: String?
        @OptionGroup var client: ClientOptions

        func run(_ body: @Sendable (RoostClient) async throws -> Void) async throws {
            try await ChatFailure.escaping { try await client.serve(user) { opened, _ in try await body(opened) } }
        }

        func password(_ prompt: String = "Your password: ") throws -> String {
            try Password.find(client.password, prompt: prompt)
        }
    }

    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Show when this device saved its backup.")
        @OptionGroup var options: Options

        func run() async throws {
            try await options.run { client in
                let status: RoostClient.BackupStatus = try await client.backupStatus()
                print(status.words)
                guard status.savedAt != nil else { return }
                print("Not checked: whether the server still has all of it. To check and repair: roost recovery save")
            }
        }
    }

    struct New: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Print a new code. An earlier one stops working.")
        @OptionGroup var options: Options

        func run() async throws {
            try await options.run { client in
                print(try await client.makeRecoveryCode(password: try options.password()))
                Output.warning("Write this code down: it is shown once. Whoever has it can read your chats.")
                try await client.backUp()
            }
        }
    }

    struct Save: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Check and save the backup now.")
        @OptionGroup var options: Options

        func run() async throws {
            try await options.run { client in
                guard await client.state == .ready else { throw ChatFailure.notLinked }
                let before = try await client.backupStatus()
                guard before.hasCode else { throw ChatFailure(before.words) }
                try await client.backUp(checkingFiles: true)
                print(try await client.backupStatus().words)
            }
        }
    }

    struct Use: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Bring your account to this device.",
            discussion:
                "The code comes from standard input or a prompt. The password that you give becomes your new one.")
        @OptionGroup var options: Options
        @Flag(help: "Log out all other devices, such as the lost one.") var removeOthers = false
        @Flag(help: "Restore what is left of a damaged backup.") var skipDamage = false

        func run() async throws {
            let directory: DeviceDirectory = try await options.client.directory(of: options.user)
            let typed: String? =
                isatty(STDIN_FILENO) == 1
                ? getpass("Recovery code: ").map { String(cString: $0) }
                : AnyIterator { readLine() }.prefix(20).joined()
            guard let code = typed, !code.isEmpty else {
                throw ValidationError("no recovery code: write it to standard input")
            }
            let password: String = try options.password("New password: ")
            try await ChatFailure.escaping {
                try await RoostClient.resetPassword(
                    of: directory.user, recoveryCode: code, to: password, at: directory.nodes)
            }
            var login: Options = options
            login.client.password = password
            try await ChatFailure.escaping {
                do {
                    try await recover(with: code, login: login)
                } catch RoostClient.Failure.notLoggedIn {
                    // A device learns only when it connects that its login has ended. Now it logs in again.
                    try await recover(with: code, login: login)
                }
            }
        }

        private func recover(with code: String, login: Options) async throws {
            try await login.client.serve(login.user) { client, _ in
                do {
                    print(
                        try await client.recover(
                            code: code, removingOtherDevices: removeOthers, skippingDamage: skipDamage
                        ).words)
                } catch let failure as RoostClient.Failure where failure == .backupDamaged {
                    throw ChatFailure("\(failure). To restore the rest, add --skip-damage")
                }
                for device in try await client.devices() where !device.isCurrent {
                    print(
                        "Device \(device.id) is still logged in. If it is lost: /remove-device \(device.id) in the chat"
                    )
                }
                do {
                    try await client.backUp()
                } catch let failure as RoostClient.Failure where failure.needsNewCode {
                    Output.warning("No backup is saved until you run: roost recovery new")
                }
            }
        }
    }

    struct Off: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "End the code, and delete the backups.")
        @OptionGroup var options: Options

        func run() async throws {
            try await options.run { try await $0.removeRecoveryCode(password: try options.password()) }
            print("You have no recovery code and no backup now.")
        }
    }

    struct SetPassword: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "password", abstract: "On a linked device: set a new password without the old one.")
        @OptionGroup var options: Options

        func run() async throws {
            try await options.run { try await $0.resetPassword(to: try options.password("New password: ")) }
            print("The password is set.")
        }
    }
}

extension RoostClient.BackupStatus {
    fileprivate var words: String {
        guard hasCode else { return "You have no recovery code. To make one: roost recovery new" }
        let time: String = savedAt.map { "Last saved \($0.words)." } ?? "This device has saved nothing yet."
        let files: String =
            filesLeftOut > 0 ? " Files that had expired, were lost or did not fit: \(filesLeftOut)." : ""
        return "\(time) Your backups use \(bytes >> 20) of \(bytesMax >> 20) MiB.\(files)"
    }
}

extension RoostClient.Recovery {
    fileprivate var words: String {
        guard let savedAt else { return "Your account is back, but the server has no usable backup of your chats." }
        return """
            Your account is back. Messages restored: \(messages)\(isDamaged ? ", without the damaged parts" : "").
            The backup is from \(savedAt.words). If you chatted much later, the server has given you an older one.
            """
    }
}

extension RoostClient {
    /// Saves the backup at the end of a command. A failure does not change the command's result.
    func backUpBeforeExit() async {
        guard hasRecoveryCode, case .online = connection else { return }
        do {
            _ = try await withTimeout(.seconds(10)) { try await self.backUp() }
        } catch {
            Output.warning("the backup was not saved: \(ChatFailure("\(error)"))")
        }
    }
}
