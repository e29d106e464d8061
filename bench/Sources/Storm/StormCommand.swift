import ArgumentParser
import RoostConnection
import RoostCore

struct StormCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "storm", abstract: "Kill a node, and let all of its clients reconnect to the others at once.",
        discussion: """
            All sockets are on the last node, which is killed with ./cluster/kill and restarted at the end. The \
            report shows how long it takes until each socket is logged in on another node and has its pending \
            messages, and the cost for the servers. Every user has \(Limits.devicesMax) devices, shared with `idle`. \
            If one process may not open enough sockets, several are used. With a single node, its own restart is \
            measured.

            ./bench/run storm --nodes http://127.0.0.1:7400,http://127.0.0.1:7410,http://127.0.0.1:7420 --sockets 2000
            """)

    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var storm: StormOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let nodes = try cluster.addresses()
        try await cluster.checkNodes()
        // The other nodes share its sockets after its death.
        try OpenFiles.warn(about: try cluster.servers(), sockets: storm.sockets, nodes: 1)
        let devices = try await AccountPool(nodes: nodes, path: cluster.credentialsOfManyDevices)
            .devices(storm.sockets, perUser: Limits.devicesMax)
        let writers =
            storm.messages == 0
            ? [] : try await AccountPool(nodes: nodes, path: cluster.credentials).devices(StormOptions.writers)
        guard let victim = nodes.last else { throw BenchFailure("--nodes is empty") }
        let report = try await StormRun(
            options: storm, nodes: nodes, victim: victim, devices: devices, writers: writers
        ).run()
        try output.show(report)
        guard report.isFaultless else { throw BenchFailure("some waiting messages did not arrive: see above") }
    }
}
