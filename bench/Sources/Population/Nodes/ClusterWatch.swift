import Glibc
import RoostOperator

/// Starts and stops nodes and waits for them during one phase. Meanwhile it notes their pauses and broken links.
final class ClusterWatch {
    /// The cost of a start until `/readyz` succeeds.
    struct Start {
        let cpuSeconds: Double
        let seconds: Double
    }

    private(set) var starts: [Start] = []
    /// The node whose end is no failure.
    var leaving: String?

    private let cluster: PopulationCluster
    private let progress = Progress()
    private let breaksBefore: Int
    private var pauseBefore = 0.0
    private var pause: (seconds: Double, node: String)?
    private var sampledAt = ContinuousClock.now
    private var hasRested = true

    /// It covers the last one or two minutes, so it can show a pause from before the phase.
    private static let pauseMetric = "roost_loop_pause_recent_seconds"
    /// The share of a core below which a node counts as idle.
    private static let idleShare = 0.08

    init(_ cluster: PopulationCluster) async {
        self.cluster = cluster
        breaksBefore = ClusterWatch.breaks(in: cluster)
        await sample()
        pauseBefore = pause?.seconds ?? 0
        pause = nil
    }

    /// Waits for a condition. Fails at once if a node ends.
    func until(_ what: String, every interval: Duration = .milliseconds(100), _ isMet: () async throws -> Bool)
        async throws
    {
        let start = ContinuousClock.now
        defer { progress.end() }
        while try await !isMet() {
            for node in cluster.nodes where node.name != leaving { _ = try node.process() }
            if sampledAt.duration(to: .now) > .milliseconds(leaving == nil ? 2000 : 400) { await sample() }
            let waited = start.duration(to: .now)
            guard waited < cluster.patience else {
                throw BenchFailure(
                    "waited \(Int(waited.seconds)) s until \(what): see the logs in \(cluster.directory)")
            }
            if waited > .seconds(2) { progress.show("waiting until \(what): \(Int(waited.seconds)) s") }
            try await Task.sleep(for: interval)
        }
    }

    func untilReady() async throws {
        for node in cluster.nodes { try await until("\(node.name) is ready") { await node.answers("/readyz") } }
    }

    /// Starts nodes together, and waits until they are ready.
    func start(_ nodes: [PopulationNode]) async throws {
        for node in nodes { try await cluster.scripts.run("launch", node.name) }
        leaving = nil
        var waiting = nodes
        try await until("the start is over") {
            for node in waiting {
                guard await node.answers("/readyz") else { continue }
                let process = try node.process()
                let seconds = try ServerProcess.uptimeSeconds - process.startedAtSeconds()
                starts.append(Start(cpuSeconds: try process.sample().cpuSeconds, seconds: seconds))
                waiting.removeAll { $0.name == node.name }
            }
            return waiting.isEmpty
        }
    }

    /// Stops a node as an operator does.
    func stop(_ node: PopulationNode) async throws {
        try await until("\(node.name) can stop") {
            let answer: SafeToStop? = await node.report("/admin/v1/safe-to-stop?node=\(node.name)")
            return answer?.safe == true
        }
        await sample()
        leaving = node.name
        kill(Int32(try node.process().pid), SIGTERM)
        try await until("\(node.name) has stopped") { node.running == nil && !node.isLocked }
    }

    /// Watches for some seconds, and then up to ten times as long until the nodes are idle: they compare their slots
    /// after they are ready.
    func rest(seconds: Int) async throws {
        guard seconds > 0 else { return }
        let start = ContinuousClock.now
        var (before, isIdle) = (cluster.cpuSeconds, false)
        try await until("the nodes are idle", every: .seconds(1)) {
            let now = cluster.cpuSeconds
            isIdle = now - before < ClusterWatch.idleShare * Double(cluster.nodes.count)
            before = now
            return start.duration(to: .now) >= .seconds(isIdle ? seconds : 10 * seconds)
        }
        if !isIdle { hasRested = false }
    }

    /// The slowest start, the longest pause and the broken links so far.
    func figures() async throws -> [Figure] {
        // A node is ready with a majority, and its last link may come a moment later.
        let end = ContinuousClock.now + .seconds(10)
        try await until("all links are up") { linksDown == 0 || .now > end }
        await sample()
        guard let pause else { throw BenchFailure("no node has \(ClusterWatch.pauseMetric): use a newer roost") }
        var figures: [Figure] = []
        if let cpu = starts.map(\.cpuSeconds).max(), let seconds = starts.map(\.seconds).max() {
            figures.append(Figure("CPU until ready", cpu, .seconds, atMost: 15, grows: true))
            figures.append(Figure("time until ready", seconds, .seconds))
        }
        var note = pause.node + (pause.seconds == pauseBefore ? ", before this phase" : "")
        if !hasRested { note += "; the nodes were still busy at the end" }
        let breaks = ClusterWatch.breaks(in: cluster) - breaksBefore + linksDown
        return figures + [
            Figure("longest pause", pause.seconds * 1000, .milliseconds, atMost: 50, note: note),
            Figure("broken links", Double(breaks), .count, atMost: 0),
        ]
    }

    private var linksDown: Int {
        let nodes = cluster.nodes
        return nodes.reduce(0) { $0 + max(0, nodes.count - 1 - LinkHistory(log: $1.logText).peers.count) }
    }

    /// The log of the fourth node stays after it has left.
    private static func breaks(in cluster: PopulationCluster) -> Int {
        (1...4).reduce(0) { $0 + LinkHistory(log: cluster.node($1).logText).breaks }
    }

    private func sample() async {
        for node in cluster.nodes where node.running != nil {
            guard let seconds = await node.metricsIfAnswering()?.sums[ClusterWatch.pauseMetric] else { continue }
            if seconds >= pause?.seconds ?? 0 { pause = (seconds, node.name) }
        }
        sampledAt = .now
    }
}
