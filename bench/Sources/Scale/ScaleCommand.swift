import ArgumentParser
import Foundation
import RoostConnection

struct ScaleCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "scale",
        abstract: "Run the load of `pairs` on clusters of several sizes, and compare the cost of a message.",
        discussion: """
            Starts each cluster with ./cluster/up in its own directory, and deletes it afterwards. All nodes share \
            this machine, so the rate falls as their number grows. The cost of a message for all servers together \
            should not grow, once there are three owners for it. With --quota, the rate should grow with the nodes.

            ./bench/run scale --sizes 1,3,5,7 --pairs 50 --seconds 5
            ./bench/run scale --sizes 3,6,12 --quota 10 --pairs 40 --window 1 --rounds 3
            """)

    @OptionGroup var scale: ScaleOptions
    @OptionGroup var load: LoadOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        try OpenFiles.require(pairs(on: scale.sizes.counts.max() ?? 1) * 2)
        var report = try ScaleReport(facts: RunFacts("scale", nodes: []), options: load, scale: scale)
        var rounds: [[ScaleReport.Size]] = scale.sizes.counts.map { _ in [] }
        for _ in 0..<scale.rounds {
            for (index, count) in scale.sizes.counts.enumerated() { rounds[index].append(try await measure(count)) }
        }
        // A round with a fault is the one to show.
        report.sizes = rounds.map { sizes in
            sizes.first { !$0.load.isFaultless }
                ?? sizes.sorted { $0.load.messagesPerSecond < $1.load.messagesPerSecond }[(sizes.count - 1) / 2]
        }
        try FileManager.default.removeItem(atPath: scale.directory)
        report.facts.finish()
        try output.show(report)
        guard report.isFaultless else {
            throw BenchFailure("messages were lost, came twice, out of order or damaged: see the JSON")
        }
    }

    private func pairs(on nodes: Int) -> Int { scale.quota == nil ? load.pairs : load.pairs * nodes }

    private func measure(_ count: Int) async throws -> ScaleReport.Size {
        let directory: String = URL(fileURLWithPath: scale.directory).path
        let scripts: ClusterScripts = try ClusterScripts(environment: [
            "ROOST_CLUSTER_DIR": directory, "ROOST_CLUSTER_PORT": "\(scale.port)",
        ])
        let nodes: [NodeAddress] = (0..<count).map { NodeAddress(host: "127.0.0.1", port: scale.port + 10 * $0) }
        let quota: CPUQuota? = scale.quota.map { CPUQuota(percent: $0) }
        let result: Result<ScaleReport.Size, any Error>
        print("\(count) node(s): ./cluster/up")
        do {
            try await scripts.run("up", "\(count)")
            try await Drafts.find(amongReady: nodes)
            let pool: AccountPool = AccountPool(nodes: nodes, path: "\(directory)/credentials.json")
            let devices: [Credentials] = try await pool.devices(pairs(on: count) * 2)
            let servers: [ServerProcess] = try ServerProcess.listening(on: nodes)
            try quota?.limit(servers)
            result = .success(try await measure(nodes, servers, devices))
        } catch {
            result = .failure(error)
        }
        try await scripts.run("down", "--wipe")
        try quota?.removeUnused()
        return try result.get()
    }

    private func measure(
        _ nodes: [NodeAddress], _ servers: [ServerProcess], _ devices: [Credentials]
    ) async throws -> ScaleReport.Size {
        var load: LoadOptions = load
        load.pairs = pairs(on: nodes.count)
        let gauge = GeneratorGauge(servers: servers)
        let outcome = try await LoadRun(
            options: load, target: RoostTarget(encoding: load.encoding),
            plans: PairPlan.across(nodes, devices: devices), servers: servers
        ).run()
        return ScaleReport.Size(
            nodes: nodes.count, generator: gauge.use,
            load: try LoadReport(kind: "pairs", nodes: nodes.map(\.description), options: load, outcome: outcome))
    }
}
