import RoostConnection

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
        let page = try await MetricsPage(ofLocal: node)
        return NodeMetrics(
            pendingMessages: Int(page.sums["roost_mailbox_pending_messages"] ?? 0),
            logBytes: Int(page.sums["roost_log_bytes"] ?? 0),
            logWrittenBytes: Int(page.sums["roost_log_written_bytes"] ?? 0))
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
}
