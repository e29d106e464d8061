import RoostConnection

/// The work that some nodes have done since their start, by their metrics.
struct NodeWork: Sendable {
    enum Kind: String, CaseIterable, Codable, CodingKeyRepresentable, Sendable {
        case cpuMicroseconds, peerMessages, logRecords, logBytes, syncs, accountLoads

        var name: String {
            switch self {
            case .cpuMicroseconds: "CPU µs"
            case .peerMessages: "messages between nodes"
            case .logRecords: "log records"
            case .logBytes: "log bytes"
            case .syncs: "syncs"
            case .accountLoads: "accounts loaded"
            }
        }
    }

    /// CPU time comes from the kernel, for every kind of server.
    private static let metrics: [Kind: String] = [
        .peerMessages: "roost_peer_messages_sent_total", .logRecords: "roost_log_records_total",
        .logBytes: "roost_log_written_bytes", .syncs: "roost_log_sync_seconds_count",
        .accountLoads: "roost_account_loads_total",
    ]

    /// Only what every node reports: a part of a sum would look like a good result.
    private let totals: [Kind: Double]

    init(of nodes: [NodeAddress]) async {
        var pages: [MetricsPage] = []
        do {
            for node in nodes { pages.append(try await MetricsPage(ofLocal: node)) }
        } catch {
            // The nodes may run on other machines.
            pages = []
        }
        totals = NodeWork.metrics.compactMapValues { name in
            let values: [Double] = pages.compactMap { $0.sums[name] }
            return values.isEmpty || values.count < nodes.count ? nil : values.reduce(0, +)
        }
    }

    /// The work for each of the messages since an earlier reading.
    func since(_ earlier: NodeWork, messages: Int) -> [Kind: Double] {
        totals.reduce(into: [:]) { shares, total in
            shares[total.key] = earlier.totals[total.key].map { (total.value - $0) / Double(max(1, messages)) }
        }
    }
}
