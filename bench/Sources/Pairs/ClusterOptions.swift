import ArgumentParser
import Foundation
import RoostConnection

/// The cluster under load.
struct ClusterOptions: ParsableArguments {
    @Option(help: "URLs of the nodes, separated by commas.")
    var nodes: String

    @Option(
        help: "Process ids of the nodes, separated by commas; by default they are found by their ports on this machine."
    )
    var pids: String?

    @Option(help: "File with accounts for the next run.")
    var credentials =
        ProcessInfo.processInfo.environment["ROOST_BENCH_CREDENTIALS"] ?? "bench/.run/credentials.json"

    /// The file for users with many devices, which are kept separate.
    var credentialsOfManyDevices: String { credentials(ending: "-idle") }

    /// The file for hostile accounts. Their mailboxes and groups are not usable for other scenarios.
    var credentialsOfAttackers: String { credentials(ending: "-hostile") }

    private func credentials(ending suffix: String) -> String {
        credentials.hasSuffix(".json") ? "\(credentials.dropLast(5))\(suffix).json" : credentials + suffix
    }

    func addresses() throws -> [NodeAddress] {
        let addresses = try nodes.split(separator: ",").map { try NodeAddress(String($0)) }
        guard !addresses.isEmpty else { throw ValidationError("--nodes is empty") }
        return addresses
    }

    func servers() throws -> [ServerProcess] {
        guard let pids else { return try ServerProcess.listening(on: addresses()) }
        return try pids.split(separator: ",").map { text in
            guard let pid = Int(text) else { throw ValidationError("--pids: “\(text)” is not a number") }
            return ServerProcess(pid: pid, name: "process \(pid)")
        }
    }

    /// Throws an error with the URL of the first node that does not answer.
    func checkNodes() async throws {
        try await Drafts.find(amongReady: addresses())
    }
}
