import Logging
import Metrics
import RoostCore
import RoostServerCore
import RoostTransport
import Synchronization

/// Records what operators do on this node: in its log at once, and in the cluster as soon as that has a majority. No
/// request waits for it, because the request may be the one that restores the majority.
final class AuditTrail: Sendable {
    private static let waitingMax = 2000
    /// The requests of this time share one write.
    private static let pause = Duration.milliseconds(200)
    private static let retryPause = Duration.seconds(1)
    private static let refusalRate: Rate = Rate(burst: 30, interval: .seconds(3600))

    /// The name of this node.
    let node: String
    private let logger: Logger
    private let waiting = Mutex<[AuditEntry]>([])
    private let refusals = Mutex<TokenBucket>(TokenBucket())
    private let arrivals = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    private let dropped = Counter(label: "roost_audit_entries_dropped_total")

    init(node: String, logger: Logger) {
        var logger: Logger = logger
        // A quiet log level must not hide these lines.
        logger.logLevel = min(logger.logLevel, .notice)
        (self.node, self.logger) = (node, logger)
    }

    /// The entries that the cluster does not have yet.
    var unstored: [AuditEntry] { waiting.withLock { $0 } }

    /// Many refusals go only to the log: a token that only reads must not push other entries out of the cluster's list.
    func recordRefusal(_ entry: AuditEntry) {
        if refusals.withLock({ $0.take(Self.refusalRate, now: .now) }) == nil { record(entry) } else { log(entry) }
    }

    private func log(_ entry: AuditEntry) {
        logger.notice(
            "operator: \(entry.request)\(entry.details.isEmpty ? "" : " ")\(entry.details)",
            metadata: ["by": "\(entry.by ?? "-")", "address": "\(entry.from)", "status": "\(entry.status)"])
    }

    func record(_ entry: AuditEntry) {
        log(entry)
        waiting.withLock { entries in
            if entries.count < Self.waitingMax { entries.append(entry) } else { dropped.increment() }
        }
        arrivals.continuation.yield()
    }

    /// Writes entries to the cluster until the task is cancelled.
    func forward(to store: AuditStore) async throws {
        for await _ in arrivals.stream {
            while case let entries = unstored, !entries.isEmpty {
                do {
                    let stored: Set<String> = try await store.append(entries)
                    waiting.withLock { $0.removeAll { stored.contains($0.id) } }
                    if entries.allSatisfy({ stored.contains($0.id) }) { try await Task.sleep(for: Self.pause) }
                } catch {
                    try await Task.sleep(for: Self.retryPause)
                }
            }
        }
    }
}
