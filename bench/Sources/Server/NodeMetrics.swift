import RoostConnection
import RoostOperator

/// The metrics of a local node that the scenarios need.
struct NodeMetrics: Sendable {
    /// Messages that it stores for users who have not stored them; each copy counts.
    var pendingMessages: Int
    /// The size of its log.
    var logBytes: Int
    /// The bytes that it has written to its log since it started.
    var logWrittenBytes: Int

    /// The maximum age of a node's metrics.
    static let ageSecondsMax = 2

    static func read(_ node: NodeAddress) async throws -> NodeMetrics {
        guard let local = NodeProcesses().node(at: node) else {
            throw BenchFailure(
                "no metrics for \(node): it must run on this machine, as the same user")
        }
        let text = String(decoding: try await local.access.resources.get("/metrics"), as: UTF8.self)
        return NodeMetrics(
            pendingMessages: sum(of: "roost_mailbox_pending_messages", in: text),
            logBytes: sum(of: "roost_log_bytes", in: text),
            logWrittenBytes: sum(of: "roost_log_written_bytes", in: text))
    }

    /// The same; `nil` if the node does not answer.
    static func readIfAnswering(_ node: NodeAddress) async -> NodeMetrics? {
        do {
            return try await read(node)
        } catch {
            return nil
        }
    }

    /// The sum over several nodes.
    static func total(of nodes: [NodeAddress]) async throws -> NodeMetrics {
        var total = NodeMetrics(pendingMessages: 0, logBytes: 0, logWrittenBytes: 0)
        for node in nodes {
            let metrics = try await read(node)
            total.pendingMessages += metrics.pendingMessages
            total.logBytes += metrics.logBytes
            total.logWrittenBytes += metrics.logWrittenBytes
        }
        return total
    }

    /// The sum over all labels of a metric.
    private static func sum(of metric: String, in text: String) -> Int {
        text.split(separator: "\n").filter { $0.hasPrefix("\(metric) ") || $0.hasPrefix("\(metric){") }
            .reduce(0) { $0 + (Double($1.split(separator: " ").last ?? "").map { Int($0) } ?? 0) }
    }
}
