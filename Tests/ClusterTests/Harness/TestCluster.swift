import Foundation
import RoostConnection
import RoostCore
import RoostFrameCodec
import RoostNemesis
import RoostStorage
import Testing

/// Real node processes on loopback or on virtual hosts, each with its own directory. They are removed at the end of the
/// test in any case.
struct TestCluster {
    let nodes: [TestNode]
    /// `nil` on loopback.
    let hosts: TestHosts?
    let directory: URL
    private let suffix = String(UInt32.random(in: 0...UInt32.max), radix: 36)

    /// Runs `body` with a cluster of `count` nodes, created with `init`. If it throws, the logs of the nodes are
    /// printed.
    static func run(
        _ count: Int, seeds: String? = nil, settings: [String] = [], slots: Int? = nil,
        isolation: isolated (any Actor)? = #isolation, _ body: (TestCluster) async throws -> Void
    ) async throws {
        try await TestCluster(count, seeds: seeds, settings: settings).run(slots: slots, body)
    }

    /// The same with each node on a separate virtual host. The clock of the first can be some seconds ahead.
    static func run(
        _ count: Int, on addressing: Network.Addressing, firstClockAhead: Int = 0, slots: Int? = nil,
        isolation: isolated (any Actor)? = #isolation,
        _ body: (TestCluster) async throws -> Void
    ) async throws {
        let hosts = try await TestHosts.open(count, addressing: addressing)
        do {
            try await TestCluster(count, hosts: hosts, firstClockAhead: firstClockAhead).run(slots: slots, body)
        } catch {
            await hosts.network.close()
            throw error
        }
        await hosts.network.close()
    }

    private func run(
        slots: Int? = nil, isolation: isolated (any Actor)? = #isolation, _ body: (TestCluster) async throws -> Void
    ) async throws {
        let cluster = self
        do {
            try await cluster.start()
            try await cluster.join(slots: slots)
            try await body(cluster)
        } catch {
            cluster.printLogs()
            await cluster.end()
            throw error
        }
        await cluster.end()
    }

    init(_ count: Int, seeds: String? = nil, settings: [String] = []) throws {
        directory = try TestCluster.makeDirectory()
        hosts = nil
        let ports = FreePorts.take(2 * count)
        let addresses = ports.suffix(count).map { "127.0.0.1:\($0)" }
        let all = ([seeds] + addresses).compactMap { $0 }.joined(separator: ",")
        nodes = (0..<count).map { [directory] index in
            TestNode(
                name: "n\(index + 1)", clientPort: ports[index], peerPort: ports[count + index], seeds: all,
                directory: directory, settings: settings)
        }
    }

    private init(_ count: Int, hosts: TestHosts, firstClockAhead: Int) throws {
        directory = try TestCluster.makeDirectory()
        self.hosts = hosts
        let places = (1...count).map { hosts.place($0, clockAhead: $0 == 1 ? firstClockAhead : 0) }
        let seeds = places.map(\.peerAddress).joined(separator: ",")
        nodes = places.enumerated().map { [directory] index, place in
            TestNode(name: "n\(index + 1)", place: place, seeds: seeds, directory: directory)
        }
    }

    private static func makeDirectory() throws -> URL {
        let directory = FileManager.default.temporaryDirectory.appending(path: "roost-test-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        var generator = SystemRandomNumberGenerator()
        try KeyFile(keyFile(in: directory).path).create(Keyring(.random(using: &generator)))
        return directory
    }

    /// The cluster key of all nodes in a directory.
    static func keyFile(in directory: URL) -> URL { directory.appending(path: "cluster.key") }

    subscript(index: Int) -> TestNode { nodes[index - 1] }

    func start() async throws {
        try await forAll { try await $0.start() }
    }

    /// Runs `roost init`, which promises that every node is ready afterwards.
    func join(slots: Int? = nil) async throws {
        let slotOption = slots.map { ["--slots", "\($0)"] } ?? []
        _ = try await nodes[0].operate(["init", "--expect", "\(nodes.count)"] + slotOption)
        for node in nodes { try #require(await node.isReady(), "\(node.name) is not ready after init") }
    }

    /// Waits until these nodes are ready.
    func ready(_ nodes: [TestNode]) async throws {
        for node in nodes {
            try await wait(for: "\(node.name) to be ready") { await node.isReady() }
        }
    }

    func killAll() async throws {
        try await forAll { try await $0.kill() }
    }

    /// Creates a user with one device that connects to these nodes in turn.
    func user(_ name: String, encoding: ClientEncoding = .proto, window: Int = 0) async throws -> TestClient {
        let credentials = try await register(name)
        return TestClient(credentials, nodes: nodes.map(\.address), encoding: encoding, window: window)
    }

    func register(_ name: String) async throws -> Credentials {
        try await NodeResources(nodes[0].address).register("\(name)-\(suffix)", password: "correct horse \(name)")
    }

    /// The status of all nodes, as reported by each.
    func status() async throws -> [Status] {
        let node = try await nodes.asyncFirst { await $0.isRunning }
        let answer =
            node.prefix.isEmpty
            ? try await node.operators().get("/admin/v1/status")
            : Array(try await node.operate(["status", "--json"]).utf8)
        return try JSONDecoder().decode([Status].self, from: Data(answer))
    }

    /// The fields of `GET /admin/v1/status` that tests need.
    struct Status: Decodable {
        let name: String
        let state: String
        let sessions: Int
        let pendingMessages: Int
        let clusterKeys: [String]
    }

    /// Waits until no node stores any message.
    func empty() async throws {
        try await wait(for: "every queue to be empty") {
            let status = try await status()
            return status.count == nodes.count
                && status.allSatisfy { $0.state == "serving" && $0.pendingMessages == 0 }
        }
    }

    private func forAll(_ body: @escaping @Sendable (TestNode) async throws -> Void) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for node in nodes { group.addTask { try await body(node) } }
            try await group.waitForAll()
        }
    }

    func end() async {
        for node in nodes { await node.signal(SIGKILL) }
        for node in nodes {
            do {
                try await wait(for: "the end of \(node.name)") { await !node.isRunning }
            } catch {
                print("\(error)")
            }
        }
        do {
            try FileManager.default.removeItem(at: directory)
        } catch {
            print("\(directory.path) stays: \(error)")
        }
    }

    func printLogs() {
        for node in nodes { node.printLog() }
    }
}

extension [TestNode] {
    fileprivate func asyncFirst(where condition: (TestNode) async -> Bool) async throws -> TestNode {
        for node in self where await condition(node) { return node }
        throw TimedOut(what: "a running node", seconds: 0)
    }
}
