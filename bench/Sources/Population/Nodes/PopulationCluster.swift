import Foundation
import RoostConnection
import RoostOperator
import RoostPrograms

/// A cluster of the scripts in `cluster`, with its own directory and ports.
struct PopulationCluster: Sendable {
    let directory: String
    let port: Int
    /// The longest wait for anything. It only ends a hang.
    let patience: Duration
    let scripts: ClusterScripts

    init(directory: String, port: Int, accounts: Int) throws {
        self.directory = URL(fileURLWithPath: directory).path
        self.port = port
        patience = .seconds(400 + accounts / 500)
        scripts = try ClusterScripts(environment: [
            "ROOST_CLUSTER_DIR": self.directory, "ROOST_CLUSTER_PORT": "\(port)",
        ])
    }

    /// The nodes that the scripts know, running or not.
    var nodes: [PopulationNode] {
        let numbers = ServerProcess.textIfThere("\(directory)/nodes") ?? ""
        return numbers.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }.map(node)
    }

    func node(_ number: Int) -> PopulationNode {
        PopulationNode(
            name: "n\(number)", directory: "\(directory)/n\(number)",
            address: NodeAddress(host: "127.0.0.1", port: port + 10 * (number - 1)))
    }

    /// Runs an operator's command on the first node.
    func operate(_ words: String...) async throws {
        let outcome = try await Program.finish([scripts.roost] + words + ["--data", node(1).dataDirectory])
        guard outcome.code == 0 else {
            throw BenchFailure("roost \(words.joined(separator: " ")) failed:\n\(outcome.printed)")
        }
    }

    /// What the first node knows about all nodes; `nil` if it does not answer.
    func status() async -> [NodeReport]? { await node(1).report("/admin/v1/status") }

    /// A metric of each node.
    func values(_ metric: String) async throws -> [Double] {
        var values: [Double] = []
        for node in nodes { values.append(try await node.metrics().value(metric)) }
        return values
    }

    /// The CPU time of the running nodes together.
    var cpuSeconds: Double { nodes.compactMap { $0.running?.sampleIfRunning()?.cpuSeconds }.reduce(0, +) }

    /// Stops the nodes after `work`, also if it fails.
    func stopping<Value>(after work: () async throws -> Value) async throws -> Value {
        do {
            let value = try await work()
            try await scripts.run("down")
            return value
        } catch {
            try await scripts.run("down")
            throw error
        }
    }
}
