import ArgumentParser
import RoostConnection

struct MixedCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "mixed", abstract: "Run a mixed chat workload and check every message.",
        discussion: """
            People write at random times: 80 % of the messages go to one person, 15 % to a group of ten, and 5 % to \
            a group of a hundred. Some type before they write, most read their messages, all watch a few contacts, \
            and they connect and disconnect. At the end everybody is online, and every message must have reached all \
            of its recipients: once, in order and unchanged.

            ./bench/run mixed --nodes http://127.0.0.1:7400 --people 200 --rate 500 --seconds 30
            """)

    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var mixed: MixedOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        try await mixed.run("mixed", cluster: cluster, incidents: [], output: output)
    }
}

extension MixedOptions {
    /// Creates the people and runs the workload.
    func run(
        _ scenario: String, cluster: ClusterOptions, incidents: [Incident], output: OutputOptions
    ) async throws {
        let nodes = try cluster.addresses()
        try OpenFiles.require(people)
        try await cluster.checkNodes()
        let servers = try cluster.servers()
        try OpenFiles.warn(about: servers, sockets: people, nodes: nodes.count)
        let devices = try await AccountPool(nodes: nodes, path: cluster.credentials).devices(people)
        let report = try await MixedRun(
            scenario: scenario, options: self, nodes: nodes, servers: servers, people: devices, incidents: incidents
        ).run()
        try output.show(report)
        guard report.isFaultless else {
            throw BenchFailure("some messages did not arrive once and in order: see above")
        }
    }
}
