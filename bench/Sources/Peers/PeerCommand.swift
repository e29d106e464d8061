import ArgumentParser
import RoostConnection
import RoostCore

struct PeerCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "peer", abstract: "Run the load of `pairs` on another kind of server.",
        discussion: """
            mosquitto  MQTT 3.1.1, QoS 1 both ways; the receipt is a publication of the receiver.
            ejabberd   XMPP chat messages to the full address; the receipt is one of XEP-0184.
            nats       JetStream with a durable consumer for each receiver; the receipt is not stored.
            relay      the relay of `floor`, which must be running.

            Every message has its own receipt, and order and completeness are checked as in `pairs`. ./bench/compare \
            starts the servers with the settings that bench/peers explains.
            """)

    @OptionGroup var options: PeerOptions
    @OptionGroup var load: LoadOptions
    @OptionGroup var output: OutputOptions

    @Option(help: "Address of another server of the same cluster; can be repeated. Clients are spread over all.")
    var also: [String] = []

    func run() async throws {
        let servers: [(address: NodeAddress, process: ServerProcess)] =
            try [options.server()] + also.map { try options.server(at: NodeAddress($0), pid: nil) }
        try OpenFiles.require(load.pairs * 2)
        try OpenFiles.warn(about: servers.map(\.process), sockets: load.pairs * 2, nodes: servers.count)
        let plans: [PairPlan] = PairPlan.across(
            servers.map(\.address), devices: (0..<load.pairs * 2).map(options.peer.credentials))
        let outcome = try await LoadRun(
            options: load, target: options.peer.target, plans: plans, servers: servers.map(\.process)
        ).run()
        var report = try LoadReport(
            kind: options.peer.rawValue, nodes: servers.map(\.address.authority), options: load, outcome: outcome)
        report.encoding = options.peer.protocolName
        try finish(report, output)
    }
}
