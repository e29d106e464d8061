import ArgumentParser
import RoostConnection

struct PairsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pairs", abstract: "Put load on a running cluster with pairs of senders and receivers.",
        discussion: """
            Sender i connects to node i and its receiver to the next node, so with several nodes every message \
            passes between two. Accounts are created once and kept in the --credentials file.

            By default a node accepts 2,000 messages a second from one device. With few pairs, start the nodes with \
            --sends-per-second 0 --account-sends-per-second 0.
            """)

    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var load: LoadOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let nodes = try cluster.addresses()
        try OpenFiles.require(load.pairs * 2)
        try await cluster.checkNodes()
        let servers = try cluster.servers()
        try OpenFiles.warn(about: servers, sockets: load.pairs * 2, nodes: nodes.count)
        let devices = try await AccountPool(nodes: nodes, path: cluster.credentials).devices(load.pairs * 2)
        let plans = PairPlan.across(nodes, devices: devices)
        let outcome = try await LoadRun(
            options: load, target: RoostTarget(encoding: load.encoding), plans: plans, servers: servers
        ).run()
        try finish(
            LoadReport(kind: "pairs", nodes: nodes.map(\.description), options: load, outcome: outcome),
            output)
    }
}

/// Prints and writes a report, and throws an error if a message was lost, duplicated or damaged.
func finish(_ report: LoadReport, _ output: OutputOptions) throws {
    try output.show(report)
    guard report.isFaultless else {
        throw BenchFailure("messages were lost, duplicated, damaged, out of order or without a receipt: see above")
    }
}
