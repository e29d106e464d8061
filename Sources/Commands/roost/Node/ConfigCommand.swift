import ArgumentParser
import Foundation
import RoostOperator
import RoostServer

/// `roost config`
struct ConfigCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config", abstract: "Check and show the settings of a node.", subcommands: [Check.self])

    /// `roost config check`
    struct Check: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "check", abstract: "Show the settings that a node would use, and fail on a mistake.",
            discussion: """
                The command takes the flags and variables of `roost node`, and opens the keys and certificates. It \
                changes nothing and prints no secret. After a mistake, the exit code is 64.
                """)

        private struct Report: Encodable {
            let settings: [SettingsCheck.Row]
            let mistakes: [String]
            let warnings: [String]
        }

        @Argument(
            help: "A YAML or JSON file. (default: \(HostFiles.standardSettings), if it exists)", completion: .file())
        var file: String?
        @Option(help: "The same as the argument.", completion: .file())
        var config: String?
        @Option(help: "A file of variables. (default: \(HostFiles.standardVariables) beside the default file)")
        var envFile: String?
        @Flag(help: "Print JSON.")
        var json = false
        @OptionGroup(visibility: .hidden) var flags: SettingFlags

        func validate() throws {
            guard file == nil || config == nil else { throw ValidationError("name one file, with or without --config") }
        }

        func run() throws {
            // A file that this user may not see is an error, not a reason to show the defaults.
            func present(_ path: String) -> String? { access(path, F_OK) == 0 || errno != ENOENT ? path : nil }
            let path = file ?? config ?? present(HostFiles.standardSettings)
            let isService = path == nil || path == HostFiles.standardSettings
            let check = SettingsCheck(
                flags: flags.values, file: path,
                environmentFile: envFile ?? (isService ? present(HostFiles.standardVariables) : nil),
                unit: path.map { NodeService.unitVariables(HostFiles(settings: $0)) } ?? [:])
            if json {
                try printJSON(Report(settings: check.rows, mistakes: check.mistakes, warnings: check.warnings))
            } else {
                show(check)
            }
            guard check.mistakes.isEmpty else { throw ExitCode.validationFailure }
        }

        private func show(_ check: SettingsCheck) {
            let rows = check.rows.map { [$0.name, $0.source, $0.value.isEmpty ? "-" : $0.value] }
            if !rows.isEmpty { for line in TextTable(["SETTING", "FROM", "VALUE"], rows).lines { Output.line(line) } }
            for line in check.warnings { Output.warning("Warning: \(line)") }
            for line in check.mistakes { Output.warning("Error: \(line)") }
            let condition: String = check.lacksDataKey ? " only if the node gets --data-key from elsewhere" : ""
            if check.mistakes.isEmpty { Output.line("The settings are valid\(condition).") }
        }
    }
}
