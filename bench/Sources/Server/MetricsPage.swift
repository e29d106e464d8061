import RoostConnection
import RoostOperator

/// One answer of a node's `/metrics`.
struct MetricsPage: Sendable {
    /// Each metric, summed over its labels.
    private(set) var sums: [String: Double] = [:]

    init(of node: OperatorAccess) async throws {
        let text = String(decoding: try await node.resources.get("/metrics"), as: UTF8.self)
        for line in text.split(separator: "\n") where !line.hasPrefix("#") {
            let name = line.prefix { $0 != " " && $0 != "{" }
            sums[String(name), default: 0] += Double(line.split(separator: " ").last ?? "") ?? 0
        }
    }

    init(ofLocal node: NodeAddress) async throws {
        guard let local = NodeProcesses().node(at: node) else {
            throw BenchFailure(
                "no metrics for \(node): it must run on this machine, as the same user")
        }
        try await self.init(of: local.access)
    }

    /// A metric that must exist, because 0 would look like a good result.
    func value(_ name: String) throws -> Double {
        guard let sum = sums[name] else { throw BenchFailure("the node has no metric \(name): use a newer roost") }
        return sum
    }
}
