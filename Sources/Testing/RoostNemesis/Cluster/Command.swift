import Foundation
import RoostPrograms

/// The programs of a cluster: nodes, operators' commands and tools. They see no `ROOST_` setting of this process.
package enum Command {
    /// The longest run of a command: a ring change under load takes minutes.
    package static let secondsMax: Double = 600

    /// Starts a program. It reads `input`, or nothing.
    package static func start(_ command: [String], output: Program.Output, input: Pipe? = nil) async throws -> Program {
        try await Program(command, environment: environment, input: input, output: output)
    }

    /// Returns the output. Throws it if the exit code is not 0.
    @discardableResult package static func run(_ command: [String]) async throws -> String {
        let outcome: Program.Outcome = try await finish(command)
        guard outcome.code == 0 else {
            throw NemesisError.commandFailed(
                command: command.joined(separator: " "), status: outcome.code,
                output: outcome.printed.trimmingCharacters(in: .whitespacesAndNewlines))
        }
        return outcome.printed
    }

    /// Returns the exit code and output of any run.
    package static func finish(_ command: [String], seconds: Double = secondsMax) async throws -> Program.Outcome {
        try await Program.finish(command, environment: environment, isDetached: true) {
            try await $0.exitCode(of: command.joined(separator: " "), seconds: seconds)
        }
    }

    /// The network tools are in folders that the `PATH` of a user may lack.
    private static var environment: [String: String] {
        var environment: [String: String] = ProcessInfo.processInfo.environment.filter { !$0.key.hasPrefix("ROOST_") }
        environment["PATH", default: "/usr/bin:/bin"] += ":/usr/sbin:/sbin"
        return environment
    }
}

extension Program {
    /// Waits for the end, but not for ever. Returns the exit code, negative for a signal.
    package func exitCode(of name: String, seconds: Double = hangSeconds) async throws -> Int32 {
        try await wait(for: "the end of \(name)", seconds: seconds) { !isRunning }
        return try await exitCode()
    }
}
