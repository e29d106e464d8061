import RoostLog
import RoostServerCore

extension PopulationRun {
    /// Gives one node a log whose old segments are partly dead, and watches it move the live bundles.
    func cleaner() async throws -> [Figure] {
        guard cluster.nodes.count == 3 else { throw BenchFailure("this phase needs three nodes: run the phase leave") }
        let node = cluster.node(3)
        let watch = await ClusterWatch(cluster)
        try await watch.stop(node)
        let old = node.segments
        try await rewriteBundles(of: node)
        try await watch.start([node])

        // Less than this could be a segment that was dead as a whole, or the node's other writes.
        let enough = min(Double(population.idleAccounts) * 500, 8e6)
        let start = ContinuousClock.now
        var (copied, deleted, changedAt) = (0.0, 0.0, start)
        try await watch.until("the cleaner has worked", every: .milliseconds(250)) {
            let (written, left) = (try await node.metrics().value("roost_log_written_bytes"), node.segments)
            if written > copied { (copied, changedAt) = (written, .now) }
            deleted = Double(old.filter { left[$0.key] == nil }.values.reduce(0, +))
            let quiet = changedAt.duration(to: .now)
            if min(copied, deleted) >= enough {
                return quiet > .seconds(3) || start.duration(to: .now) > .seconds(options.seconds)
            }
            guard quiet < .seconds(Waiting.timeoutSeconds) else {
                throw BenchFailure("the cleaner has copied only \(Int(copied)) bytes, and deleted \(Int(deleted))")
            }
            return false
        }
        let time = "until \(decimal(start.duration(to: changedAt).seconds, 1)) s after the node was ready"
        let figures: [Figure] = [
            Figure("segments deleted", deleted / 1e6, .megabytes),
            Figure("live records copied", copied / 1e6, .megabytes, note: time),
        ]
        return try await figures + watch.figures()
    }

    /// Writes bundles a second time, as if their people had come and gone, until the log is due for cleaning.
    private func rewriteBundles(of node: PopulationNode) async throws {
        let log = try StoppedLog(dataDirectory: node.dataDirectory)
        defer { log.close() }
        let circleBytes = try population.records(ofCircle: 0, .idle).reduce(0) { $0 + $1.body.count }
        let live = population.accounts / Circle.size
        let wanted = Int(Double(live) / (CleanerPolicy().utilisationMax - 0.04))
        let count = max(wanted - log.bundleBytes / circleBytes, live / 20)
        try await population.write(population.circles(.rewritten, count: count), .idle, to: [log])
    }
}
