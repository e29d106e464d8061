import Foundation
import RoostNemesis

/// One run of the `roost` program, with its output in a file.
actor RoostProcess {
    private let process: Process
    private let output: URL

    /// Starts the program. Both output streams are appended to `output`. `prefix` is a command that runs it on another
    /// host. The program reads `input`, or nothing.
    init(_ arguments: [String], output: URL, prefix: [String] = [], input: Pipe? = nil) throws {
        try self.init(command: prefix + [try RoostBinary.path()] + arguments, output: output, input: input)
    }

    /// Starts another program in the same way.
    init(command: [String], output: URL, input: Pipe? = nil) throws {
        self.output = output
        process = try Program.start(command, output: output, input: input)
    }

    /// A test that fails must leave no process behind.
    deinit {
        if process.isRunning { kill(process.processIdentifier, SIGKILL) }
    }

    var isRunning: Bool { process.isRunning }
    var id: Int32 { process.processIdentifier }

    func signal(_ number: Int32) {
        if process.isRunning { kill(process.processIdentifier, number) }
    }

    /// Waits for the end. Returns the exit code, negative for a signal.
    func exitCode(seconds: Double = 10) async throws -> Int32 {
        try await wait(for: "the end of \(process.arguments ?? [])", seconds: seconds) { !process.isRunning }
        return process.exitCode
    }

    /// All output so far, including that of earlier runs in the same file.
    func printed() throws -> String {
        String(decoding: try Data(contentsOf: output), as: UTF8.self)
    }

    /// Its resident memory in bytes, from `/proc`.
    func residentBytes() throws -> Int {
        let status = try String(contentsOfFile: "/proc/\(process.processIdentifier)/status", encoding: .utf8)
        let line = status.split(separator: "\n").first { $0.hasPrefix("VmRSS:") }
        return (line?.split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0) * 1024
    }
}
