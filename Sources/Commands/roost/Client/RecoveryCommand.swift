import ArgumentParser
import Foundation
import RoostClient
import RoostCore

/// `roost recovery`
struct RecoveryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recovery", abstract: "Keep your identity and your chats when you lose your devices.",
        discussion: "With a recovery code, each of your devices saves an encrypted backup on the server.",
        subcommands: [
            Status.self, List.self, New.self, Confirm.self, Save.self, Use.self, TakeOver.self, Off.self,
            SetPassword.self,
        ],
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

        /// A script gives the password beforehand, also if it runs in a terminal.
        func questions(for opened: RoostClient) -> BackupQuestions {
            let given: String? = client.password ?? ProcessInfo.processInfo.environment["ROOST_PASSWORD"]
            return BackupQuestions(client: opened, isAsking: given == nil && isatty(STDIN_FILENO) == 1)
        }
    }

    struct Reading: ParsableArguments {
        @Flag(help: "Restore what is left of a damaged backup.") var skipDamage: Bool = false
        @Option(help: ArgumentHelp("Leave out the backup of a stolen device. Repeatable.", valueName: "device"))
        var without: [UInt64] = []

        var selection: BackupSelection { BackupSelection(leftOut: Set(without), skipsDamage: skipDamage) }

        static func code() throws -> String {
            let typed: String? =
                isatty(STDIN_FILENO) == 1
                ? getpass("Recovery code: ").map { String(cString: $0) }
                : AnyIterator { readLine() }.prefix(20).joined()
            guard let code = typed, !code.isEmpty else {
                throw ValidationError("no recovery code: write it to standard input")
            }
            return code
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "list", abstract: "List the backups, in the order in which their devices were linked.")
        @OptionGroup var options: Options
        @Flag(help: "Also those that were removed lately. Their code comes from standard input or a prompt.")
        var retired: Bool = false

        func run() async throws {
            let code: String? = retired ? try Reading.code() : nil
            try await options.run { client in
                let all: [DeviceBackup] =
                    if let code { try await DeviceBackup.all(of: client, code: code) } else {
                        try await client.backups()
                    }
                for backup in all {
                    print(backup.words.escapedForTerminal + (backup.needsEarlierCode ? ": for an earlier code" : ""))
                }
            }
        }
    }

    struct Confirm: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "confirm",
            abstract: "Save this device's chats for the code that you have made on another one.",
            discussion: "The code comes from standard input or a prompt.")
        @OptionGroup var options: Options

        func run() async throws {
            try await options.run { client in
                guard await client.state == .ready else { throw ChatFailure.notLinked }
                // A mere yes could mean the person's code, which a thief has replaced since.
                let code: String = try Reading.code()
                let status: RoostClient.BackupStatus = try await client.backupStatus()
                guard status.hasCode else { throw ChatFailure(status.words) }
                do {
                    try await client.confirmRecoveryCode(typed: code)
                } catch let failure as RoostClient.Failure where failure == .wrongRecoveryCode {
                    throw ChatFailure(
                        "this code was replaced, or is another's. If that was not you: roost recovery new")
                }
                try await Save.save(client)
            }
        }
    }

    struct TakeOver: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "take-over",
            abstract: "On a linked device: add the chats of other devices' backups, and of retired ones.",
            discussion: """
                The code comes from standard input or a prompt. It can be an earlier one, also of an earlier identity: \
                the server keeps a backup for 14 days after it was removed.
                """)
        @OptionGroup var options: Options
        @OptionGroup var reading: Reading
        @Flag(help: "After the theft of a device: also read overwritten versions. Deleted messages can come back.")
        var earlier: Bool = false

        func run() async throws {
            let (code, given) = (try Reading.code(), reading.selection)
            try await options.run { client in
                let all: [DeviceBackup] = try await DeviceBackup.all(of: client, code: code)
                let questions: BackupQuestions = options.questions(for: client)
                try all.require(given.leftOut)
                var selection: BackupSelection = given
                selection.shown = Set(all.map(\.id))
                selection.readsEarlierVersions = earlier
                if given.leftOut.isEmpty { selection.leftOut = try questions.stolen(among: all) }
                for backup in all where backup.retiredUntil != nil && !selection.leftOut.contains(backup.id) {
                    Output.warning("Reading the backup of \(backup.words).")
                }
                let (words, isWhole): (String, Bool) = try await questions.takeOver(selection, code: code)
                print(words)
                guard isWhole else {
                    throw ChatFailure("these backups need another code. Add --without DEVICE for those that are done")
                }
            }
        }
    }

    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "status", abstract: "Show when this device saved its backup.")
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
        static let configuration = CommandConfiguration(
            commandName: "new", abstract: "Print a new code. An earlier one stops working.")
        @OptionGroup var options: Options

        func run() async throws {
            try await options.run { client in
                if await client.state == .ready { try await options.questions(for: client).beforeNewCode() }
                print(try await client.makeRecoveryCode(password: try options.password()))
                Output.warning("Write this code down: it is shown once. Whoever has it can read your chats.")
                try await client.backUp()
            }
        }
    }

    struct Save: AsyncParsableCommand {
        static let configuration = CommandConfiguration(commandName: "save", abstract: "Check and save the backup now.")
        @OptionGroup var options: Options

        func run() async throws { try await options.run { try await Save.save($0) } }

        static func save(_ client: RoostClient) async throws {
            guard await client.state == .ready else { throw ChatFailure.notLinked }
            let before: RoostClient.BackupStatus = try await client.backupStatus()
            guard before.hasCode, before.unconfirmedCode == nil else { throw ChatFailure(before.words) }
            try await client.backUp(checkingFiles: true)
            print(try await client.backupStatus().words)
        }
    }

    struct Use: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "use", abstract: "Bring your account to this device.",
            discussion:
                "The code comes from standard input or a prompt. The password that you give becomes your new one.")
        @OptionGroup var options: Options
        @Flag(help: "Log out all other devices, such as the lost one.") var removeOthers = false
        @OptionGroup var reading: Reading

        func run() async throws {
            let directory: DeviceDirectory = try await options.client.directory(of: options.user)
            let code: String = try Reading.code()
            let password: String = try options.password("New password: ")
            var login: Options = options
            login.client.password = password
            try await ChatFailure.escaping {
                let own: OwnPassword
                do throws(RoostClient.Failure) {
                    own = try await OwnPassword.set(
                        password, of: directory.user, recoveryCode: code, at: directory.nodes)
                } catch {
                    guard error == .wrongRecoveryCode else { throw error }
                    throw ChatFailure(
                        "\(error). If somebody has ended this code, it opens your chats for 14 more days: "
                            + "get the account back from the operator, begin a /new-identity in the chat, "
                            + "and run: roost recovery take-over")
                }
                do {
                    try await recover(with: code, login: login, password: own)
                } catch RoostClient.Failure.notLoggedIn {
                    // A device learns only when it connects that its login has ended. Now it logs in again.
                    try await recover(with: code, login: login, password: own)
                }
            }
        }

        private func recover(with code: String, login: Options, password: OwnPassword) async throws {
            try await login.client.serve(login.user) { client, _ in
                try await password.note(in: client)
                let selection: BackupSelection = try await options.questions(for: client).beforeRecovery(
                    reading.selection, removesOthers: removeOthers)
                await options.questions(for: client).nameRetired(code: code)
                do {
                    print(try await client.recover(selection, code: code, removingOtherDevices: removeOthers).words)
                } catch let failure as RoostClient.Failure where failure == .backupDamaged {
                    throw ChatFailure("\(failure). To restore the rest, add --skip-damage")
                }
                if !selection.leftOut.isEmpty,
                    try await client.backups().contains(where: {
                        selection.leftOut.contains($0.id) && !$0.needsEarlierCode
                    })
                {
                    Output.warning("The next recovery reads what you have left out, unless you run: roost recovery new")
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
        static let configuration = CommandConfiguration(
            commandName: "off", abstract: "End the code. The backups go after 14 days.")
        @OptionGroup var options: Options

        func run() async throws {
            try await options.run { client in
                try await options.questions(for: client).beforeTurningOff()
                try await client.removeRecoveryCode(password: try options.password())
            }
            print("You have no recovery code now, and no further backup is saved.")
            Output.warning("For 14 days, the old code still opens the last ones: roost recovery take-over")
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
        guard unconfirmedCode == nil else { return "Not saved: \(RoostClient.Failure.codeUnconfirmed.withAdvice)" }
        let time: String = savedAt.map { "Last saved \($0.words)." } ?? "This device has saved nothing yet."
        let files: String =
            filesLeftOut > 0 ? " Files that had expired, were lost or did not fit: \(filesLeftOut)." : ""
        return "\(time) Your backups use \(bytes >> 20) of \(bytesMax >> 20) MiB.\(files)"
            + (bytes > bytesMax / 10 * 9 ? " That is nearly all: ask the operators for more room." : "")
    }
}

extension RoostClient.Recovery {
    /// A further line, or nothing.
    var unsavedWords: String {
        unsavedFiles == 0 ? "" : "\nFiles that were not in the backup: \(unsavedFiles). Others may still have them."
    }

    fileprivate var words: String {
        guard let savedAt else { return "Your account is back, but the server has no usable backup of your chats." }
        return """
            Your account is back. Messages restored: \(messages)\(isDamaged ? ", without the damaged parts" : "").
            The backup is from \(savedAt.words). If you chatted much later, the server has given you an older one.
            """ + unsavedWords
    }
}

extension RoostClient {
    /// Saves the backup at the end of a command. A failure does not change the command's result.
    func backUpBeforeExit() async {
        guard hasRecoveryCode else { return }
        do {
            if case .online = connection { _ = try await withTimeout(.seconds(10)) { try await self.backUp() } }
            let lacking: Int = try await KeptFiles(of: self).lackingInBackup()
            if lacking > 0 { Output.warning(KeptFiles.lacking(lacking)) }
        } catch {
            Output.warning("the backup was not saved: \(ChatFailure(error.withAdvice))")
        }
    }
}
