import Foundation
import RoostConnection
import RoostOperator

/// A node of a test's cluster: its ports and directory stay the same when its process restarts.
actor TestNode {
    nonisolated let name: String
    nonisolated let address: NodeAddress
    nonisolated let peerAddress: String
    nonisolated let peerPort: Int
    nonisolated let dataDirectory: URL
    nonisolated let log: URL
    private let seeds: String
    /// The command that runs programs on the node's host; empty for this machine.
    nonisolated let prefix: [String]
    private let listen: [String]
    /// Additional arguments of the node.
    private let settings: [String]
    private var process: RoostProcess?

    /// The host of a node.
    struct Place: Sendable {
        /// The address at which this machine reaches it.
        let host: String
        let prefix: [String]
        /// The addresses on which the node listens.
        let listen: [String]
        /// The address at which other nodes reach it.
        let peerAddress: String
    }

    init(name: String, place: Place, seeds: String, directory: URL) {
        self.name = name
        self.seeds = seeds
        peerPort = 7401
        address = NodeAddress(host: place.host, port: 7400)
        peerAddress = place.peerAddress
        prefix = place.prefix
        listen = place.listen
        settings = []
        dataDirectory = directory.appending(path: name)
        log = directory.appending(path: "\(name).log")
    }

    init(
        name: String, clientPort: Int, peerPort: Int, seeds: String, directory: URL, data: URL? = nil,
        settings: [String] = []
    ) {
        self.name = name
        self.settings = settings
        self.seeds = seeds
        self.peerPort = peerPort
        address = NodeAddress(host: "127.0.0.1", port: clientPort)
        peerAddress = "127.0.0.1:\(peerPort)"
        prefix = []
        listen = [
            "--listen", "127.0.0.1:\(clientPort)", "--peer-listen", "127.0.0.1:\(peerPort)",
            "--admin-listen", "127.0.0.1:0",
        ]
        dataDirectory = data ?? directory.appending(path: name)
        log = directory.appending(path: "\(name).log")
    }

    nonisolated var arguments: [String] {
        [
            "node", "--name", name, "--data", dataDirectory.path, "--seeds", seeds, "--free-bytes-min", "1048576",
            "--password-cost", "4", "--cluster-key", TestCluster.keyFile(in: log.deletingLastPathComponent()).path,
        ] + listen + settings
    }

    /// Runs an operator's command on the node's host. Returns its output.
    nonisolated func operate(_ arguments: [String], seconds: Double = 30) async throws -> String {
        let output = log.deletingLastPathComponent().appending(path: "\(UUID().uuidString).txt")
        let process = try RoostProcess(
            arguments + ["--data", dataDirectory.path], output: output, prefix: prefix)
        let code = try await process.exitCode(seconds: seconds)
        let printed = try await process.printed()
        guard code == 0 else { throw OperatorRefused(arguments: arguments, code: code, printed: printed) }
        return printed
    }

    struct OperatorRefused: Error {
        let arguments: [String]
        let code: Int32
        let printed: String
    }

    /// Starts a process. Returns when clients can connect.
    func start(adding more: [String] = []) async throws {
        let process = try RoostProcess(arguments + more, output: log, prefix: prefix)
        self.process = process
        let resources = NodeResources(address)
        try await wait(for: "\(name) to listen") {
            guard await process.isRunning else { throw Ended(node: name, printed: try await process.printed()) }
            do {
                _ = try await resources.get("/livez")
                return true
            } catch {
                return false
            }
        }
    }

    /// The process has ended unexpectedly.
    struct Ended: Error {
        let node: String
        let printed: String
    }

    /// The node's admin port, as its data directory says.
    nonisolated func operators() throws -> NodeResources {
        try LocalNode(directory: dataDirectory.path).access.resources
    }

    func signal(_ number: Int32) async {
        await process?.signal(number)
    }

    /// `kill -9`: the process sends no goodbye and flushes nothing.
    func kill() async throws {
        guard let process else { return }
        await process.signal(SIGKILL)
        _ = try await process.exitCode()
        self.process = nil
    }

    /// Sends SIGTERM. Returns the exit code.
    func stop() async throws -> Int32 {
        guard let process else { return -1 }
        await process.signal(SIGTERM)
        return try await process.exitCode()
    }

    /// Waits until the process ends by itself. Returns the exit code.
    func end(seconds: Double = 20) async throws -> Int32 {
        guard let process else { return -1 }
        return try await process.exitCode(seconds: seconds)
    }

    /// Prints the node's log, to help with a failed test.
    nonisolated func printLog() {
        print("--- \(name), \(address.authority), peers at \(peerAddress)")
        do {
            print(String(decoding: try Data(contentsOf: log), as: UTF8.self).suffix(8000))
        } catch {
            print("has no log: \(error)")
        }
    }

    var isRunning: Bool {
        get async { await process?.isRunning ?? false }
    }

    var processID: Int32? {
        get async { await process?.id }
    }

    func residentBytes() async throws -> Int {
        try await process?.residentBytes() ?? 0
    }

    /// Whether the node is ready to serve.
    func isReady() async -> Bool {
        do {
            _ = try await NodeResources(address).get("/readyz")
            return true
        } catch {
            return false
        }
    }
}
