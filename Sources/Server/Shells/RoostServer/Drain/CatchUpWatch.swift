import Logging
import RoostCore
import RoostNode
import RoostTransport

/// Keeps `/readyz?caught-up` at 503 until a restarted node has fetched what it has missed.
struct CatchUpWatch: Sendable {
    private static let interval: Duration = .milliseconds(250)
    /// After this time without progress the node counts as ready. Otherwise one slot that nobody can repair could keep
    /// all nodes from their clients.
    private static let patience: TimeSpan = .seconds(600)

    let health: NodeHealth
    let logger: Logger

    /// Call it before the node can become ready.
    static func start(shards: [ShardShell], health: NodeHealth, logger: Logger) {
        health.set(arrears: ["catching up: the node has not compared its slots with other nodes yet"])
        _ = Task { try await CatchUpWatch(health: health, logger: logger).run(shards) }
    }

    private func run(_ shards: [ShardShell]) async throws {
        defer { health.set(arrears: []) }
        var waiting: [ShardShell] = shards
        var last: (slots: Int, at: Instant) = (0, Instant.now)
        while !waiting.isEmpty {
            try await Task.sleep(for: CatchUpWatch.interval)
            var slots: Int = 0
            for shard in waiting {
                let behind: Int? = await shard.perform { machine, _ in machine.checkCatchUp(now: .now) }
                if behind == 0 { waiting.removeAll { $0 === shard } }
                slots += behind ?? 0
            }
            if slots != last.slots { last = (slots, Instant.now) }
            guard slots > 0 else { continue }
            guard Instant.now.since(last.at) < CatchUpWatch.patience else {
                return logger.warning(
                    "this node cannot catch up, and now counts as ready: see roost status before you stop another one",
                    metadata: ["slots": "\(slots)"])
            }
            health.set(arrears: ["catching up: \(slots) of its slots may lack what the node has missed"])
        }
        logger.info("caught up with the other nodes")
    }
}
