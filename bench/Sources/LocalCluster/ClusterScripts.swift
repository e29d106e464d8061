import Foundation
import RoostPrograms

/// The scripts in `cluster`, for scenarios that kill, start, add and remove nodes.
///
/// They use the cluster of `ROOST_CLUSTER_DIR` and `ROOST_CLUSTER_PORT`, as on the command line.
struct ClusterScripts: Sendable {
    private let directory: String
    private let environment: [String: String]

    /// The scripts of the repository that contains `bench/run`. Each of them gets the variables of `environment`.
    init(environment: [String: String] = [:]) throws {
        let directory = ProcessInfo.processInfo.environment["ROOST_BENCH_CLUSTER_SCRIPTS"] ?? "cluster"
        guard FileManager.default.isExecutableFile(atPath: "\(directory)/start") else {
            throw BenchFailure("there is no \(directory)/start: start this scenario with ./bench/run")
        }
        self.directory = directory
        self.environment = ProcessInfo.processInfo.environment.merging(environment) { $1 }
    }

    /// The program that the scripts run.
    var roost: String { environment["ROOST_BIN"] ?? "\(directory)/../.build/release/roost" }

    /// Runs a script to its end. If it fails, the error contains its output.
    @discardableResult
    func run(_ script: String, _ arguments: String...) async throws -> String {
        try await run(script, arguments)
    }

    @discardableResult
    func run(_ script: String, _ arguments: [String]) async throws -> String {
        let outcome: Program.Outcome = try await Program.finish(
            ["\(directory)/\(script)"] + arguments, environment: environment)
        guard outcome.code == 0 else {
            throw BenchFailure("cluster/\(script) \(arguments.joined(separator: " ")) failed:\n\(outcome.printed)")
        }
        return outcome.printed
    }

    /// The name of a node in the scripts.
    static func name(of server: ServerProcess) throws -> String {
        guard let name = server.nodeName else {
            throw BenchFailure("process \(server.pid) was not started by ./cluster/up: it has no --name")
        }
        return name
    }
}
