import Foundation
import RoostConnection
import RoostOperator
import RoostPrograms
import Synchronization

/// A node: its addresses and directory stay the same when its process restarts.
package final class ClusterNode: Sendable {
    /// The host and the ports of a node.
    struct Place: Sendable {
        let address: NodeAddress
        let peerAddress: String
        let peerPort: Int
        /// The arguments that make the node listen.
        let listen: [String]
        /// The command that runs a program on the node's host; empty for this machine.
        let prefix: [String]
    }

    private struct State {
        var isMember: Bool = false
        var pretendedVersions: String?
        var seeds: [String] = []
        var program: Program?
    }

    /// Numbered from 1.
    let number: Int
    /// The name in the cluster.
    package let name: String
    /// The folder of its data.
    package let dataDirectory: URL
    /// The disk of that folder, if it has one of its own.
    package let disk: SmallDisk?
    /// The file with the output of all its processes.
    package let log: URL
    private let place: Place
    private let roost: String
    private let settings: [String]
    private let state: Mutex<State> = Mutex(State())

    /// The free space below which the node refuses new messages.
    static let freeBytesMin = 1024 * 1024

    init(
        number: Int, name: String, place: Place, dataDirectory: URL, disk: SmallDisk?, log: URL, roost: String,
        settings: [String]
    ) {
        self.number = number
        self.name = name
        self.place = place
        self.dataDirectory = dataDirectory
        self.disk = disk
        self.log = log
        self.roost = roost
        self.settings = settings
    }

    /// The address for clients.
    package var address: NodeAddress { place.address }
    /// The address at which other nodes reach it.
    package var peerAddress: String { place.peerAddress }
    /// The port of that address.
    package var peerPort: Int { place.peerPort }
    var logDirectory: URL { dataDirectory.appending(path: "log") }

    /// Whether it is in the ring. Before that it waits and accepts no clients.
    var isMember: Bool {
        get { state.withLock { $0.isMember } }
        set { state.withLock { $0.isMember = newValue } }
    }

    /// The versions that its next process claims to support; `nil` for the program's own.
    var pretendedVersions: String? {
        get { state.withLock { $0.pretendedVersions } }
        set { state.withLock { $0.pretendedVersions = newValue } }
    }

    /// The nodes that its next process contacts first.
    var seeds: [String] {
        get { state.withLock { $0.seeds } }
        set { state.withLock { $0.seeds = newValue } }
    }

    // MARK: The process

    /// The latest process, which may have ended.
    package var program: Program? { state.withLock { $0.program } }
    /// Whether that process runs.
    package var isRunning: Bool { program?.isRunning ?? false }

    /// The command line of its next process.
    package var command: [String] {
        let own: [String] = [
            roost, "node", "--name", name, "--data", dataDirectory.path, "--seeds", seeds.joined(separator: ","),
            "--free-bytes-min", "\(ClusterNode.freeBytesMin)", "--password-cost", "4",
        ]
        let versions: [String] = pretendedVersions.map { ["--pretend-versions", $0] } ?? []
        return [place.prefix, own, place.listen, settings, versions].flatMap { $0 }
    }

    /// Starts a process without waiting for it, unless one runs. `prefix` is a command that starts it.
    package func launch(adding more: [String] = [], prefix: [String] = [], output: Program.Output? = nil) async throws {
        guard !isRunning else { return }
        let program: Program = try await Command.start(prefix + command + more, output: output ?? .file(log))
        state.withLock { $0.program = program }
    }

    /// Starts a process. Returns when clients can connect.
    package func start(adding more: [String] = []) async throws {
        try await launch(adding: more)
        try await alive()
    }

    /// Sends a signal, if a process runs.
    package func signal(_ number: Int32) {
        program?.signal(number)
    }

    /// `kill -9`: the process sends no goodbye and flushes nothing.
    package func kill() async throws {
        signal(SIGKILL)
        _ = try await ended()
    }

    /// Sends SIGTERM. Returns the exit code, negative for a signal.
    package func stop() async throws -> Int32 {
        signal(SIGTERM)
        return try await ended()
    }

    /// Waits for the end of the latest process. Returns its exit code; `-1` if there never was one.
    package func ended() async throws -> Int32 {
        do {
            return try await program?.exitCode(of: name) ?? -1
        } catch NemesisError.timedOut(_, let seconds) {
            throw NemesisError.nodeNotStopped(name: name, seconds: seconds, log: try logTail())
        }
    }

    // MARK: Health

    /// Waits until the node is ready to serve.
    package func ready() async throws {
        try await answers("/readyz")
    }

    /// Waits until the node answers health checks.
    func alive() async throws {
        try await answers("/livez")
    }

    /// Whether the node is ready to serve.
    package func isReady() async -> Bool {
        await NodeResources(address).succeeds("/readyz")
    }

    private func answers(_ path: String) async throws {
        try await wait(for: "\(path) of \(name)") {
            guard isRunning else { throw NemesisError.nodeNotUp(name: name, log: try logTail()) }
            return await NodeResources(address).succeeds(path)
        }
    }

    // MARK: Operators

    /// Runs a `roost` command for this node, on the node's host. Returns its output, and throws if it fails.
    package func operate(_ arguments: [String]) async throws -> String {
        try await Command.run(operation(arguments))
    }

    /// The command line for that.
    package func operation(_ arguments: [String]) -> [String] {
        place.prefix + [roost] + arguments + ["--data", dataDirectory.path]
    }

    /// The node's admin port, as its data directory says.
    package func operators() throws -> NodeResources {
        try LocalNode(directory: dataDirectory.path).access.resources
    }

    /// All that its processes have logged.
    package func logText() throws -> String {
        String(decoding: try Data(contentsOf: log), as: UTF8.self)
    }

    func logTail() throws -> String {
        String(try logText().suffix(3000))
    }
}

extension NodeResources {
    /// Whether a `GET` of this path succeeds.
    package func succeeds(_ path: String) async -> Bool {
        do {
            _ = try await get(path)
            return true
        } catch {
            return false
        }
    }
}
