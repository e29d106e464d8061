import Foundation
import RoostConnection
import RoostCore
import RoostFrameCodec
import RoostNemesis
import RoostPrograms
import Synchronization
import Testing

/// A `Cluster` for the time of one test, with the test's clients.
final class TestCluster: Sendable {
    /// A change of the ring takes dozens of steps of up to a second, even without data, unless the slots are very few.
    static let slots = size(SlotCount.least, long: .standard).value

    private let cluster: Cluster
    private let clients = Mutex<[TestClient]>([])

    private init(_ cluster: Cluster) {
        self.cluster = cluster
    }

    /// Runs `body` with a cluster of `count` nodes that serves.
    static func run(
        _ count: Int, slots: Int = TestCluster.slots, isolation: isolated (any Actor)? = #isolation,
        plan change: (inout ClusterPlan) async throws -> Void = { _ in }, _ body: (TestCluster) async throws -> Void
    ) async throws {
        try await prepare(count, plan: change) { cluster in
            try await cluster.start()
            try await cluster.form(slots: slots)
            try await body(cluster)
        }
    }

    /// The same with further arguments for each node.
    static func run(
        _ count: Int, settings: [String], isolation: isolated (any Actor)? = #isolation,
        _ body: (TestCluster) async throws -> Void
    ) async throws {
        try await run(count, plan: { $0.settings = settings }, body)
    }

    /// The same with each node on a separate virtual host. The clock of the first can be some seconds ahead.
    static func run(
        _ count: Int, on addressing: Network.Addressing, firstClockAhead: Int = 0,
        isolation: isolated (any Actor)? = #isolation, _ body: (TestCluster) async throws -> Void
    ) async throws {
        func hosts(_ plan: inout ClusterPlan) async throws {
            plan.network = try await Network.open()
            plan.addressing = addressing
            plan.listensEverywhere = true
            plan.clockAhead = { $0 == 1 ? firstClockAhead : 0 }
        }
        try await run(count, plan: hosts, body)
    }

    /// Runs `body` with nodes that are not started yet. If it throws, the logs of the nodes are printed.
    static func prepare(
        _ count: Int, isolation: isolated (any Actor)? = #isolation,
        plan change: (inout ClusterPlan) async throws -> Void = { _ in }, _ body: (TestCluster) async throws -> Void
    ) async throws {
        var plan = ClusterPlan(roost: try RoostBinary.path())
        try await change(&plan)
        let cluster = TestCluster(try await Cluster(plan, nodes: count))
        do {
            try await body(cluster)
        } catch {
            for node in cluster.nodes {
                print("--- \(node.name), \(node.address.authority), peers at \(node.peerAddress)")
                print(((try? node.logText()) ?? "has no log").suffix(8000))
            }
            await cluster.end()
            throw error
        }
        await cluster.end()
    }

    private func end() async {
        // They would go on calling the ports of the dead nodes.
        for client in clients.withLock({ $0 }) {
            await client.stopCounting()
            await client.disconnect()
        }
        await cluster.close(keeping: .nothing)
    }

    // MARK: Nodes

    var nodes: [ClusterNode] { cluster.nodes }
    var directory: URL { cluster.directory }
    var keyFile: URL { cluster.keyFile }
    var network: Network? { cluster.network }
    /// The value of `--node`.
    var urls: String { nodes.map(\.address.description).joined(separator: ",") }

    subscript(number: Int) -> ClusterNode { nodes[number - 1] }

    func start() async throws { try await cluster.start() }

    func killAll() async throws { try await cluster.killAll() }

    func status() async throws -> [Cluster.Status] { try await cluster.status() }

    /// Runs `roost init`, which promises that every node is ready afterwards.
    func form(slots: Int = TestCluster.slots) async throws {
        try await cluster.form(slots: slots)
        for node in nodes { try #require(await node.isReady(), "\(node.name) is not ready after init") }
    }

    /// Waits until these nodes are ready.
    func ready(_ nodes: [ClusterNode]) async throws {
        for node in nodes { try await node.ready() }
    }

    /// Starts one more node. Returns when the cluster knows that it waits to be added.
    func addWaitingNode() async throws -> ClusterNode {
        let node = try await cluster.addNode()
        try await node.start()
        try await wait(for: "\(node.name) to be known") {
            try await status().contains { $0.name == node.name && $0.state == "waiting" }
        }
        return node
    }

    /// Prepares a node with the same name and this data directory on other ports.
    func elsewhere(_ node: ClusterNode, data: URL) async throws -> ClusterNode {
        try await cluster.addNode(name: node.name, data: data)
    }

    /// Waits until no node stores any message.
    func empty() async throws {
        try await wait(for: "every queue to be empty") {
            let status = try await status()
            return status.count == nodes.count
                && status.allSatisfy { $0.state == "serving" && $0.pendingMessages == 0 }
        }
    }

    /// The number of slots that each member has a copy of.
    func shares() async throws -> [String: Int] {
        try await cluster.ring().joined().reduce(into: [:]) { shares, node in shares[node, default: 0] += 1 }
    }

    // MARK: Commands

    /// Runs an operator's command on n1.
    func roost(_ arguments: [String]) async throws -> Program.Outcome {
        try await Command.finish(nodes[0].operation(arguments))
    }

    /// The output and exit code of a node that must refuse to serve.
    func refusal(of node: ClusterNode, adding more: [String] = []) async throws -> Program.Outcome {
        try await Command.finish(node.command + more, seconds: hangSeconds)
    }

    /// Whether a node refuses to start with its data, and explains how to add it again.
    func refuses(_ node: ClusterNode) async throws -> Bool {
        let refusal = try await refusal(of: node)
        return refusal.code == 3 && refusal.printed.contains("roost add \(node.name)")
    }

    // MARK: People

    func register(_ name: String) async throws -> Credentials {
        try await NodeResources(nodes[0].address).register(name, password: "correct horse \(name)")
    }

    /// Creates a user with one device that connects to the nodes in turn.
    func user(_ name: String, encoding: ClientEncoding = .proto) async throws -> TestClient {
        client(try await register(name), encoding: encoding)
    }

    /// A client that connects to the nodes in turn, or only to a proxy.
    func client(_ user: Credentials, through proxy: NodeAddress? = nil, encoding: ClientEncoding = .proto) -> TestClient
    {
        let client = TestClient(user, nodes: proxy.map { [$0] } ?? nodes.map(\.address), encoding: encoding)
        clients.withLock { $0.append(client) }
        return client
    }
}
