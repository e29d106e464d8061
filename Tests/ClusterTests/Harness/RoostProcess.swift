import Foundation
import RoostNemesis
import RoostPrograms

/// A program that runs during a part of a test, with its output in a file.
final class RoostProcess: Sendable {
    private let program: Program
    private let name: String
    private let output: URL

    /// Starts a program. It reads `input`, or nothing.
    init(_ command: [String], output: URL, input: Pipe? = nil) async throws {
        self.output = output
        name = command.joined(separator: " ")
        program = try await Command.start(command, output: .file(output), input: input)
    }

    /// A test that fails must leave no process behind.
    deinit {
        program.signal(SIGKILL)
    }

    var isRunning: Bool { program.isRunning }

    /// Sends a signal and waits for the end.
    func end(by signal: Int32 = SIGKILL) async throws {
        program.signal(signal)
        _ = try await exitCode()
    }

    /// Waits for the end. Returns the exit code, negative for a signal.
    func exitCode() async throws -> Int32 {
        try await program.exitCode(of: name)
    }

    /// All output so far.
    func printed() throws -> String {
        String(decoding: try Data(contentsOf: output), as: UTF8.self)
    }
}

/// Runs `roost` to its end.
func runRoost(_ arguments: [String]) async throws -> Program.Outcome {
    try await Command.finish([try RoostBinary.path()] + arguments)
}
