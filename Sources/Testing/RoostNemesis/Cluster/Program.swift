import Foundation
import Synchronization

/// Starts other programs and waits for their end.
package enum Program {
    /// The longest run of a command: a ring change under load takes minutes.
    static let secondsMax = 600.0

    /// Only one thread may start a program at a time. `Process` notices an exit when a socket of the child closes. A
    /// child that starts at the same moment can inherit that socket, and then hides the exit for as long as it runs.
    private static let starting = Mutex(())

    /// Starts a program that appends both of its output streams to a file. It reads `input`, or nothing.
    package static func start(_ command: [String], output: URL, input: Pipe? = nil) throws -> Process {
        if !FileManager.default.fileExists(atPath: output.path) { try Data().write(to: output) }
        let handle = try FileHandle(forWritingTo: output)
        try handle.seekToEnd()
        let process = try start(command, output: handle, input: input)
        try handle.close()
        return process
    }

    /// Starts a program that writes both of its output streams to an open file. It reads `input`, or nothing.
    package static func start(_ command: [String], output: FileHandle, input: Pipe? = nil) throws -> Process {
        let process = Process()
        process.executableURL = URL(filePath: "/usr/bin/env")
        process.arguments = command
        process.standardInput = input ?? FileHandle.nullDevice
        process.standardOutput = output
        process.standardError = output
        process.environment = environment
        try starting.withLock { _ in try process.run() }
        return process
    }

    /// Returns the standard output. Throws the whole output if the exit status is not 0.
    @discardableResult static func run(_ arguments: [String]) async throws -> String {
        let (status, output) = try await finish(arguments)
        guard status == 0 else {
            throw NemesisError.commandFailed(
                command: arguments.joined(separator: " "), status: status,
                output: output.trimmingCharacters(in: .whitespacesAndNewlines))
        }
        return output
    }

    /// Returns the exit status and output of any run.
    static func finish(_ arguments: [String]) async throws -> (status: Int32, output: String) {
        let directory = FileManager.default.temporaryDirectory
        let file = directory.appending(path: "roost-nemesis-\(UUID().uuidString)")
        defer { remove(file) }
        let process = try start(arguments, output: file)
        do {
            try await wait(for: "the end of \(arguments.joined(separator: " "))", seconds: secondsMax) {
                !process.isRunning
            }
        } catch {
            kill(process.processIdentifier, SIGKILL)
            throw error
        }
        return (process.exitCode, String(decoding: try Data(contentsOf: file), as: UTF8.self))
    }

    /// The environment of this process without the settings of nodes, but with the paths of the network tools.
    private static var environment: [String: String] {
        var environment = ProcessInfo.processInfo.environment.filter { !$0.key.hasPrefix("ROOST_") }
        environment["PATH", default: "/usr/bin:/bin"] += ":/usr/sbin:/sbin"
        return environment
    }

    private static func remove(_ file: URL) {
        do {
            try FileManager.default.removeItem(at: file)
        } catch {
            print("\(file.path) stays: \(error.localizedDescription)")
        }
    }
}

extension Process {
    /// The exit code of a process that has ended, negative for a signal.
    package var exitCode: Int32 { terminationReason == .exit ? terminationStatus : -terminationStatus }
}
