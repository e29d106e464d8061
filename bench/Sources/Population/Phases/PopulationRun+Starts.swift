import Foundation
import RoostPrograms

extension PopulationRun {
    func start() async throws -> [Figure] {
        let watch = await ClusterWatch(cluster)
        try await watch.start(cluster.nodes)
        try await watch.rest(seconds: options.rest)
        try await requireAllAccounts()
        return try await memory(of: cluster.nodes) + watch.figures()
    }

    func rollingRestart(busyProcesses count: Int) async throws -> [Figure] {
        var busy: [Program] = []
        defer { for program in busy { program.signal(SIGKILL) } }
        for _ in 0..<count {
            // The kernel can share the cores by session, and each node has its own. The loop ends with this process.
            let command = ["setsid", "sh", "-c", "while kill -0 \(getpid()); do :; done 2>/dev/null"]
            busy.append(try await Program(command, output: .handle(.standardError), isDetached: false))
        }
        let watch = await ClusterWatch(cluster)
        for node in cluster.nodes {
            try await watch.stop(node)
            try await watch.start([node])
            try await watch.rest(seconds: options.rest)
        }
        guard busy.allSatisfy(\.isRunning) else { throw BenchFailure("a busy process has ended too early") }
        return try await watch.figures()
    }

    /// Starts the nodes on plain records, and waits until `roost upgrade finalize` has turned them into bundles.
    func upgrade() async throws -> [Figure] {
        let watch = await ClusterWatch(cluster)
        try await watch.start(cluster.nodes)
        try await watch.rest(seconds: options.rest)
        try await requireAllAccounts()
        let before = try await memory(of: cluster.nodes) + watch.figures()

        let upgrading = await ClusterWatch(cluster)
        let (start, cpu) = (ContinuousClock.now, cluster.cpuSeconds)
        try await cluster.operate("upgrade", "finalize", "--yes")
        population.arePlain = false
        try cluster.store(population)
        var last = (idle: 0.0, at: start, cpu: cpu)
        try await upgrading.until("no more accounts leave memory", every: .milliseconds(500)) {
            let idle = try await cluster.values("roost_idle_accounts").reduce(0, +)
            if idle > last.idle { last = (idle, .now, cluster.cpuSeconds) }
            return last.at.duration(to: .now) > .seconds(5 + options.rest)
        }
        let note = "of \(population.accounts); those in the cache stay as they are"
        let figures: [Figure] = [
            Figure("accounts that became bundles", (last.idle / 3).rounded(), .count, note: note),
            Figure("time until then", start.duration(to: last.at).seconds, .seconds, grows: true),
            Figure("CPU of all nodes", last.cpu - cpu, .seconds, grows: true),
        ]
        let during = try await upgrading.figures()
        try await cluster.scripts.run("down")
        return before.map { Figure("before: \($0.name)", $0.value, $0.unit) } + figures + during
    }

    /// The memory of the largest node above that of an empty one. The groups count towards their members.
    func memory(of nodes: [PopulationNode]) async throws -> [Figure] {
        var (most, each) = (0.0, 0.0)
        for node in nodes {
            let bytes = Double(try node.process().anonymousBytes() - (population.emptyNodeBytes ?? 0))
            let accounts = try await node.metrics().value("roost_accounts")
            (most, each) = (max(most, bytes), max(each, bytes / max(1, accounts)))
        }
        return [
            Figure("memory above an empty node", most / 1e6, .megabytes, grows: true),
            Figure("memory for each account", each, .bytes, atMost: 500),
        ]
    }
}
