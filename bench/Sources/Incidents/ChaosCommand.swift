import ArgumentParser
import RoostConnection

struct ChaosCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "chaos", abstract: "Run `mixed` while nodes are killed and restarted.",
        discussion: """
            Kills the nodes of ./cluster/up with kill -9, one after the other. Their clients reconnect to other \
            nodes, and every message must still arrive. The report shows the effect on people. For partitions, full \
            disks and damage use roost-nemesis.

            ./bench/run chaos --nodes http://127.0.0.1:7400,http://127.0.0.1:7410,http://127.0.0.1:7420 --kills 3
            """)

    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var mixed: MixedOptions
    @OptionGroup var output: OutputOptions

    @Option(help: "Number of times that a node is killed.")
    var kills = 3

    @Option(help: "Seconds until the node is restarted.")
    var down = 2.0

    func validate() throws {
        guard (1...100).contains(kills), down >= 0 else {
            throw ValidationError("--kills must be 1 to 100, and --down at least 0")
        }
    }

    func run() async throws {
        let incidents = try Incident.kills(
            kills, of: cluster.addresses(), downSeconds: down, seed: mixed.seed, scripts: ClusterScripts())
        try await mixed.run("chaos", cluster: cluster, incidents: incidents, output: output)
    }
}
