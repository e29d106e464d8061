import Foundation
import Subprocess
import Synchronization
import SystemPackage

/// A program that runs beside this one.
///
/// Subprocess ties a child to one call of `run`. Nodes are started in one place and killed in another, so a task makes
/// that call, and this object keeps the process id and the result.
package final class Program: Sendable {
    /// Where a program writes.
    package enum Output: Sendable {
        /// Both streams go to the end of the file at this place.
        case file(URL)
        /// Both streams go to an open file, which stays open.
        case handle(FileHandle)
        /// The lines of standard output go to a stream, which ends with them. Standard error is that of this program.
        case lines(AsyncStream<String>.Continuation)
    }

    /// The exit code of a program, and all that it wrote.
    package struct Outcome: Sendable {
        /// Negative for a signal.
        package let code: Int32
        /// Both output streams.
        package let printed: String
    }

    /// The file of the program that is running this code.
    package static var ownPath: String { URL(filePath: "/proc/self/exe").resolvingSymlinksInPath().path }

    /// The process id.
    package let id: Int32
    private let task: Task<Int32, any Error>
    private let life: Life

    private final class Life: Sendable {
        let isOver: Atomic<Bool> = Atomic(false)
    }

    /// Starts a program. A first word without a slash is looked up in the `PATH` of `environment`.
    ///
    /// `input` is a pipe because the writer of Subprocess is valid only inside the closure of `run`, and `run` reports
    /// no exit while that closure waits for more input. Without `input` the program reads nothing.
    ///
    /// A detached program has its own process group, so Ctrl-C does not reach it.
    package init(
        _ command: [String], environment: [String: String] = ProcessInfo.processInfo.environment, input: Pipe? = nil,
        output: Output, isDetached: Bool = true
    ) async throws {
        var options: PlatformOptions = PlatformOptions()
        if isDetached { options.processGroupID = 0 }
        let configuration: Configuration = Configuration(
            executable: command[0].contains("/") ? .path(FilePath(command[0])) : .name(command[0]),
            arguments: Arguments(Array(command.dropFirst())),
            environment: .custom(environment.map { Array("\($0.key)=\($0.value)\0".utf8) }), platformOptions: options)
        let source: FileHandle =
            try input?.fileHandleForReading ?? FileHandle(forReadingFrom: URL(filePath: "/dev/null"))
        let (ids, started) = AsyncStream<Int32>.makeStream()
        let life: Life = Life()
        let task: Task<Int32, any Error> = Task.detached {
            defer {
                life.isOver.store(true, ordering: .releasing)
                started.finish()
            }
            switch try await Program.run(configuration, source, output, started) {
            case .exited(let code): return code
            case .signaled(let number): return -number
            }
        }
        // The task of its own keeps a cancelled caller from losing a program that has started.
        let first: Int32? = await Task.detached { await ids.first { _ in true } }.value
        try source.close()
        guard let first else {
            _ = try await task.value
            preconditionFailure("\(command[0]) has ended without having started")
        }
        (id, self.task, self.life) = (first, task, life)
    }

    /// Runs a program to its end.
    ///
    /// The output goes through a file: a script may leave processes behind, and they would die of a closed pipe.
    package static func finish(
        _ command: [String], environment: [String: String] = ProcessInfo.processInfo.environment,
        isDetached: Bool = false, wait: (Program) async throws -> Int32 = { try await $0.exitCode() }
    ) async throws -> Outcome {
        let file: URL = FileManager.default.temporaryDirectory.appending(path: "roost-output-\(UUID().uuidString)")
        defer { unlink(file.path) }
        let program: Program = try await Program(
            command, environment: environment, output: .file(file), isDetached: isDetached)
        defer { program.signal(SIGKILL) }
        let code: Int32 = try await wait(program)
        return Outcome(code: code, printed: String(decoding: try Data(contentsOf: file), as: UTF8.self))
    }

    /// Whether the program has not ended yet.
    package var isRunning: Bool { !life.isOver.load(ordering: .acquiring) }

    /// Sends a signal, unless the program has ended.
    package func signal(_ number: Int32) {
        if isRunning { kill(id, number) }
    }

    /// Waits for the end. Returns the exit code, negative for a signal.
    package func exitCode() async throws -> Int32 {
        try await task.value
    }

    private static func run(
        _ configuration: Configuration, _ source: FileHandle, _ output: Output,
        _ started: AsyncStream<Int32>.Continuation
    ) async throws -> TerminationStatus {
        let input: FileDescriptorInput = .fileDescriptor(
            FileDescriptor(rawValue: source.fileDescriptor), closeAfterSpawningProcess: false)
        let sink: FileDescriptorOutput
        switch output {
        case .file(let url):
            let file: FileDescriptor = try .open(
                FilePath(url.path), .writeOnly, options: [.create, .append, .closeOnExec], permissions: .ownerReadWrite)
            sink = .fileDescriptor(file, closeAfterSpawningProcess: true)
        case .handle(let handle):
            let copy: FileDescriptor = try FileDescriptor(rawValue: handle.fileDescriptor).duplicate()
            sink = .fileDescriptor(copy, closeAfterSpawningProcess: true)
        case .lines(let lines):
            defer { lines.finish() }
            return try await Subprocess.run(
                configuration, input: input, output: .sequence, error: .currentStandardError
            ) {
                started.yield($0.processIdentifier.value)
                for try await line in $0.standardOutput.strings(bufferingPolicy: .unbounded) { lines.yield(line) }
            }.terminationStatus
        }
        return try await Subprocess.run(configuration, input: input, output: sink, error: .combinedWithOutput) {
            _ = started.yield($0.processIdentifier.value)
        }.terminationStatus
    }
}
