import RoostConnection
import RoostPrograms

/// Three clusters on sites that are far from each other, and all close to this machine.
struct World: Sendable {
    static let names: [String] = ["europe", "asia", "america"]
    static let roundTripMilliseconds: Int = 80

    private let network: Network
    private(set) var regions: [Cluster] = []

    /// Prepares the network. ``close(keeping:)`` must follow.
    init() async throws { network = try await Network.open() }

    /// Starts the clusters, which are not linked yet.
    mutating func start(roost: String, nodes: Int) async throws {
        for index in World.names.indices {
            var plan = ClusterPlan(roost: roost)
            (plan.network, plan.firstHost, plan.keyFile) = (network, 10 * index + 1, regions.first?.keyFile)
            plan.settings = ["--cached-accounts", "0"]
            let cluster: Cluster = try await Cluster(plan, nodes: nodes)
            regions.append(cluster)
            // A round trip passes the uplinks of two sites twice.
            try await network.addSite(
                index + 1, of: cluster.nodes.map(\.number), milliseconds: World.roundTripMilliseconds / 4)
            try await cluster.start()
            try await cluster.form(slots: 64 << index)
            try await cluster.ready()
        }
    }

    func link() async throws {
        for index in regions.indices.dropFirst() {
            let own: [String] = index == 1 ? ["--own-name", World.names[0]] : []
            let address: String = regions[index].nodes[0].peerAddress
            _ = try await regions[0].nodes[0].operate(
                ["region", "link", address, "--name", World.names[index], "--yes"] + own)
        }
    }

    /// The addresses of all nodes. Neighbours are in different regions, beginning with this one.
    func addresses(from first: Int = 0) -> [NodeAddress] {
        regions[0].nodes.indices.flatMap { place in
            regions.indices.map { regions[($0 + first) % regions.count].nodes[place].address }
        }
    }

    func setCut(_ region: Int, _ isCut: Bool) async throws { try await network.setUplink(of: region + 1, isUp: !isCut) }

    /// Runs `roost user move` on the first node of a region. Returns whether it succeeds.
    func move(_ user: String, to region: Int, at asked: Int, waits: Bool) async throws -> Bool {
        let arguments: [String] = ["user", "move", user, "--region", World.names[region]] + (waits ? [] : ["--detach"])
        return try await Command.finish(regions[asked].nodes[0].operation(arguments)).code == 0
    }

    func close(keeping kept: Cluster.KeptFiles) async {
        for cluster in regions.reversed() { await cluster.close(keeping: kept) }
        if regions.isEmpty { await network.close() }
    }
}
