import Foundation
import RoostConnection
import RoostCore

/// A `roost chat` that reads lines from the test. It keeps its state in a directory of its own.
struct ChatProcess {
    let name: String
    private let process: RoostProcess
    private let input = Pipe()
    private let state: URL

    /// Starts the chat of a user, who talks to `other`. The account is created unless an earlier chat did that.
    init(_ name: String, to other: String, of cluster: TestCluster) async throws {
        self.name = name
        state = cluster.directory.appending(path: "state-\(name)")
        process = try RoostProcess(
            [
                "chat", name, "--register", "--password", "correct horse", "--to", other, "--node",
                cluster.nodes.map(\.address.description).joined(separator: ","),
            ],
            output: cluster.directory.appending(path: "chat-\(name).txt"),
            prefix: ["/usr/bin/env", "XDG_STATE_HOME=\(state.path)"], input: input)
        try await prints("connected to")
    }

    /// Enters a line.
    func enter(_ line: String) throws {
        try input.fileHandleForWriting.write(contentsOf: Data("\(line)\n".utf8))
    }

    /// Waits until the chat has printed this text.
    func prints(_ text: String) async throws {
        do {
            try await wait(for: "\(name) to print “\(text)”") { try await process.printed().contains(text) }
        } catch {
            throw Silent(name: name, missing: text, printed: try await process.printed())
        }
    }

    /// Whether it has printed this text so far.
    func hasPrinted(_ text: String) async throws -> Bool {
        try await process.printed().contains(text)
    }

    func quit() async throws {
        try enter("/quit")
        _ = try await process.exitCode()
    }

    struct Silent: Error {
        let name: String
        let missing: String
        let printed: String
    }

    // MARK: State

    /// The part of the chat's file that tests need.
    struct Stored: Decodable {
        struct Exchange: Decodable {
            struct File: Decodable {
                let reference: FileReference
            }

            let shared: [File]
        }

        let credentials: Credentials
        let exchange: Exchange
    }

    /// What the chat has stored.
    func stored() throws -> Stored {
        let directory = state.appending(path: "roost")
        let files = try FileManager.default.contentsOfDirectory(at: directory, includingPropertiesForKeys: nil)
        guard let file = files.first(where: { $0.pathExtension == "json" }) else { throw CocoaError(.fileNoSuchFile) }
        return try JSONDecoder().decode(Stored.self, from: Data(contentsOf: file))
    }
}
