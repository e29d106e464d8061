import ArgumentParser
import RoostConnection

struct OfflineCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "offline", abstract: "Fill the queues of offline users, then let them connect.",
        discussion: """
            Writers send to users without a connected device. Then all users connect at once and read as fast as \
            their windows allow. The report shows both rates, the server CPU, the bytes of log and memory for each \
            pending message, and how the data shrinks afterwards. With --restart, each node of ./cluster/up is \
            killed and restarted while the queues are full, and the report shows how long it takes until it serves \
            again.

            By default a node accepts 2,000 messages a second from one device. To let each writer fill the queues \
            faster, start the nodes with: ROOST_SENDS_PER_SECOND=0 ROOST_ACCOUNT_SENDS_PER_SECOND=0 ./cluster/up

            One user with as many messages as a queue holds:
            ./bench/run offline --nodes URL --users 1 --messages 100000 --writers 10 --fan-in 10
            """)

    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var offline: OfflineOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let nodes = try cluster.addresses()
        try OpenFiles.require(offline.users + offline.writers)
        try await cluster.checkNodes()
        let servers = try cluster.servers()
        try OpenFiles.warn(about: servers, sockets: offline.users, nodes: nodes.count)
        let devices = try await AccountPool(nodes: nodes, path: cluster.credentials)
            .devices(offline.users + offline.writers)
        let report = try await OfflineRun(
            options: offline, cluster: cluster, nodes: nodes, users: Array(devices.prefix(offline.users)),
            writers: Array(devices.suffix(offline.writers))
        ).run()
        guard !offline.keep else { return }
        try output.show(report)
        guard report.isFaultless else {
            throw BenchFailure("messages were lost, came twice, out of order or damaged: see above")
        }
    }
}
