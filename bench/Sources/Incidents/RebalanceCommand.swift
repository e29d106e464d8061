import ArgumentParser

struct RebalanceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rebalance", abstract: "Run `mixed` while a node joins the cluster and leaves it again.",
        discussion: """
            Uses ./cluster/add and ./cluster/remove on the nodes of ./cluster/up. The report shows how long each \
            took, and the effect on people.

            ./bench/run rebalance --nodes http://127.0.0.1:7400,http://127.0.0.1:7410,http://127.0.0.1:7420 --seconds 60
            """)

    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var mixed: MixedOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let incidents = try Incident.joinAndLeave(scripts: ClusterScripts())
        try await mixed.run("rebalance", cluster: cluster, incidents: incidents, output: output)
    }
}
