import Foundation
import RoostConnection

/// A node: its addresses and directory stay the same when its process restarts.
final class ClusterNode {
    /// The settings that a node is started with.
    struct Place: Sendable {
        let roost: String
        let host: String
        let clientPort: Int
        let peerAddress: String
        /// A prefix for the command line.
        let prefix: [String]
        let dataDirectory: URL
        let log: URL
        /// The file with the key for links, gossip and the log.
        let key: URL
    }

    /// Numbered from 1.
    let number: Int
    let name: String
    let address: NodeAddress
    let place: Place
    let disk: SmallDisk?
    /// Whether it is in the ring. Before that it waits and accepts no clients.
    var isMember = false
    /// The versions that its next process claims to support; `nil` for the program's own.
    var pretendedVersions: String?
    private var process: Process?

    private static let stopSecondsMax = 20.0

    init(number: Int, place: Place, disk: SmallDisk?) {
        self.number = number
        name = "n\(number)"
        self.place = place
        self.disk = disk
        address = NodeAddress(host: place.host, port: place.clientPort)
    }

    var isRunning: Bool { process?.isRunning ?? false }
    var peerAddress: String { place.peerAddress }
    var logDirectory: URL { place.dataDirectory.appending(path: "log") }

    /// Starts a process without waiting for it.
    func start(seeds: String) throws {
        guard !isRunning else { return }
        var command =
            place.prefix + [
                place.roost, "node", "--name", name, "--data", place.dataDirectory.path, "--listen", address.authority,
                "--admin-listen", "127.0.0.1:0", "--peer-listen", peerAddress, "--seeds", seeds,
                "--cluster-key", place.key.path, "--data-key", place.key.path,
                "--free-bytes-min", "\(ClusterNode.freeBytesMin)", "--password-cost", "4",
            ]
        if let pretendedVersions { command += ["--pretend-versions", pretendedVersions] }
        process = try Program.start(command, output: place.log)
    }

    /// The free space below which the node refuses new messages.
    static let freeBytesMin = 1024 * 1024

    func signal(_ number: Int32) {
        guard let process, process.isRunning else { return }
        Foundation.kill(process.processIdentifier, number)
    }

    /// `kill -9`: the process sends no goodbye and flushes nothing.
    func kill() async throws {
        signal(SIGKILL)
        _ = try await ended()
    }

    /// Sends SIGTERM. Returns the exit code, negative for a signal.
    func stop() async throws -> Int32 {
        signal(SIGTERM)
        return try await ended()
    }

    /// Waits for the end of the process. Returns its exit code.
    func ended(seconds: Double = ClusterNode.stopSecondsMax) async throws -> Int32 {
        guard let process else { return 0 }
        do {
            try await wait(for: "the end of \(name)", seconds: seconds) { !process.isRunning }
        } catch NemesisError.timedOut {
            throw NemesisError.nodeNotStopped(name: name, seconds: seconds, log: try logTail())
        }
        self.process = nil
        return process.exitCode
    }

    /// Waits until the node is ready to serve.
    func ready(seconds: Double) async throws {
        try await wait(for: "\(name) to be ready", seconds: seconds) {
            guard isRunning else { throw NemesisError.nodeNotUp(name: name, log: try logTail()) }
            return await isReady()
        }
    }

    func isReady() async -> Bool {
        do {
            _ = try await NodeResources(address).get("/readyz")
            return true
        } catch {
            return false
        }
    }

    /// Waits until the node answers health checks.
    func alive(seconds: Double) async throws {
        try await wait(for: "\(name) to answer", seconds: seconds) {
            guard isRunning else { throw NemesisError.nodeNotUp(name: name, log: try logTail()) }
            do {
                _ = try await NodeResources(address).get("/livez")
                return true
            } catch {
                return false
            }
        }
    }

    /// Runs a `roost` command for this node, on the node's host.
    func operate(_ arguments: [String]) async throws -> String {
        try await Program.run(operation(arguments))
    }

    /// The command line for that.
    func operation(_ arguments: [String]) -> [String] {
        place.prefix + [place.roost] + arguments + ["--data", place.dataDirectory.path]
    }

    func logTail() throws -> String {
        String(String(decoding: try Data(contentsOf: place.log), as: UTF8.self).suffix(3000))
    }
}
