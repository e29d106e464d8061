import Foundation
import RoostConnection
import RoostFiles
import RoostNemesis
import Testing

/// A `roost chat`, `send` or `listen` that reads lines from the test. Each device has a directory of its own.
struct ChatProcess {
    let name: String
    let process: RoostProcess
    private let input = Pipe()

    static let password = "correct horse"

    /// Starts a command on a device.
    init(_ arguments: [String], on device: String, of cluster: TestCluster) async throws {
        name = device
        let state = cluster.directory.appending(path: "state-\(device)")
        process = try await RoostProcess(
            ["env", "XDG_STATE_HOME=\(state.path)", "ROOST_PASSWORD=\(ChatProcess.password)", try RoostBinary.path()]
                + arguments, output: cluster.directory.appending(path: "\(device)-\(UUID().uuidString).txt"),
            input: input)
    }

    /// Starts the chat of a user, who talks to `other`. The first device creates the account; others have a name.
    init(_ name: String, to other: String, on device: String? = nil, of cluster: TestCluster) async throws {
        let arguments = ["chat", name, "--to", other, "--node", cluster.urls] + (device == nil ? ["--register"] : [])
        try await self.init(arguments, on: device ?? name, of: cluster)
        try await prints("* connected to")
    }

    /// From now on, this device needs the nodes or a sender for each file.
    func keepNoCopies() async throws { try await enter("/storage 0", until: "copies on this device") }

    /// Enters a line.
    func enter(_ line: String) throws {
        try input.fileHandleForWriting.write(contentsOf: Data("\(line)\n".utf8))
    }

    /// Waits until the chat has printed this text.
    func prints(_ text: String) async throws {
        do {
            try await wait(for: "\(name) to print “\(text)”") {
                try process.printed().contains(text)
            }
        } catch {
            throw Silent(name: name, missing: text, printed: try process.printed())
        }
    }

    /// Whether it has printed this text so far.
    func hasPrinted(_ text: String) throws -> Bool {
        try process.printed().contains(text)
    }

    /// Waits for a line with this text, and returns the rest of the last such line.
    func text(after start: String) async throws -> String {
        try await prints(start)
        return String(try process.printed().components(separatedBy: start).last?.prefix { $0 != "\n" } ?? "")
    }

    /// Enters a line and waits for an answer.
    func enter(_ line: String, until text: String) async throws {
        try enter(line)
        try await prints(text)
    }

    func quit() async throws {
        try enter("/quit")
        try await exits(0)
    }

    /// Ends the input and waits for the exit code. Returns the output.
    @discardableResult
    func exits(_ expected: Int32) async throws -> String {
        try input.fileHandleForWriting.close()
        let code = try await process.exitCode()
        let printed = try process.printed()
        try #require(code == expected, "\(name): \(printed)")
        return printed
    }

    struct Silent: Error {
        let name: String
        let missing: String
        let printed: String
    }
}
