import ArgumentParser
import RoostConnection

struct SweepCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sweep", abstract: "Raise the rate of messages up to the maximum of the servers and beyond.",
        discussion: """
            Other scenarios wait for the servers; people do not. Here messages arrive at random times from a seed, \
            and latency is counted from the intended time of each message. So delays by a slow server are measured \
            too.

            The rate is doubled from --start until less than the share --kept of the messages is delivered in time. \
            Then the maximum is narrowed down, and at the end the servers get --overload times the maximum. A client \
            holds back messages that the protocol does not allow yet, repeats refused ones, and drops its unsent \
            ones at the end of each rate.

            ./bench/run sweep --nodes http://127.0.0.1:7400 --pairs 200
            """)

    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var sweep: SweepOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let load = try sweep.load()
        let nodes = try cluster.addresses()
        try OpenFiles.require(load.pairs * 2)
        try await cluster.checkNodes()
        let servers = try cluster.servers()
        try OpenFiles.warn(about: servers, sockets: load.pairs * 2, nodes: nodes.count)
        let devices = try await AccountPool(nodes: nodes, path: cluster.credentials).devices(load.pairs * 2)
        let report = try await SweepRun(
            options: sweep, load: load, plans: PairPlan.across(nodes, devices: devices), nodes: nodes, servers: servers
        ).run()
        try output.show(report)
        guard report.isFaultless else {
            throw BenchFailure("messages were lost, came twice, out of order or damaged: see above")
        }
    }
}
