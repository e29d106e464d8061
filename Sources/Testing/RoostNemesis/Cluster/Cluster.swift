import Foundation
import RoostConnection
import RoostCore
import RoostOperator
import Synchronization

/// Real nodes on this machine, for the nemesis and for tests. Each has its own directory, and may have its own host.
package final class Cluster: Sendable {
    /// The folder of all data, logs and keys.
    package let directory: URL
    private let plan: ClusterPlan
    private let state: Mutex<State> = Mutex(State())

    private struct State {
        var nodes: [ClusterNode] = []
        /// The name of a removed node is not used again.
        var lastNumber: Int = 0
    }

    private static let hostPorts: [Int] = [7400, 7401]

    /// Prepares this many nodes, without starting them. ``close(keeping:)`` must follow.
    package init(_ plan: ClusterPlan, nodes count: Int) async throws {
        self.plan = plan
        directory = FileManager.default.temporaryDirectory.appending(path: "roost-cluster-\(UUID().uuidString)")
        do {
            try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
            if plan.keyFile == nil { try await Command.run([plan.roost, "key", "new", keyFile.path]) }
            for _ in 0..<count { try await addNode() }
        } catch {
            await close(keeping: .nothing)
            throw error
        }
    }

    /// The file with the cluster key.
    package var keyFile: URL { plan.keyFile ?? directory.appending(path: "cluster.key") }
    /// `nil` on loopback.
    package var network: Network? { plan.network }

    // MARK: Nodes

    /// All nodes, also those that do not run or are no members yet.
    package var nodes: [ClusterNode] { state.withLock { $0.nodes } }

    var addresses: [NodeAddress] { nodes.filter(\.isMember).map(\.address) }

    func node(at address: NodeAddress) -> ClusterNode? {
        nodes.first { $0.address == address }
    }

    /// Prepares one more node, without starting it. It can have the name and the data directory of another one.
    @discardableResult package func addNode(name: String? = nil, data: URL? = nil) async throws -> ClusterNode {
        let number: Int = state.withLock {
            $0.lastNumber += 1
            return plan.firstHost - 1 + $0.lastNumber
        }
        let data: URL = data ?? directory.appending(path: "n\(number)")
        try await network?.add(number)
        var disk: SmallDisk?
        if number <= plan.smallDisks.count {
            disk = try await SmallDisk(path: data.path, mebibytes: plan.smallDisks[number - 1])
        }
        let node: ClusterNode = ClusterNode(
            number: number, name: name ?? "n\(number)", place: place(number), dataDirectory: data, disk: disk,
            log: directory.appending(path: "n\(number).log"), roost: plan.roost,
            settings: ["--cluster-key", keyFile.path] + (plan.encryptsLogs ? ["--data-key", keyFile.path] : [])
                + plan.settings)
        node.pretendedVersions = nodes.first?.pretendedVersions
        changeNodes { $0.append(node) }
        return node
    }

    /// Removes a node that has left the cluster.
    func removeNode(_ node: ClusterNode) {
        changeNodes { $0.removeAll { $0 === node } }
    }

    private func changeNodes(_ change: (inout [ClusterNode]) -> Void) {
        state.withLock { change(&$0.nodes) }
        let seeds: [String] = plan.seeds + nodes.map(\.peerAddress)
        for node in nodes { node.seeds = seeds }
    }

    private func place(_ number: Int) -> ClusterNode.Place {
        let ports: [Int] = network == nil ? FreePorts.take(2) : Cluster.hostPorts
        let isIPv6: Bool = plan.addressing == .ipv6
        let host: String? = isIPv6 ? network?.addressIPv6(number) : network?.address(number)
        let address: NodeAddress = NodeAddress(host: host ?? "127.0.0.1", port: ports[0])
        let peers: String = network?.authority(number, port: ports[1], plan.addressing) ?? "127.0.0.1:\(ports[1])"
        let any: String = isIPv6 ? "[::]" : "0.0.0.0"
        return ClusterNode.Place(
            address: address, peerAddress: peers, peerPort: ports[1],
            listen: network != nil && plan.listensEverywhere
                ? ["--listen", "\(any):\(ports[0])", "--peer-listen", "\(any):\(ports[1])"]
                : ["--listen", address.authority, "--peer-listen", peers, "--admin-listen", "127.0.0.1:0"],
            prefix: network?.prefix(number, clockAhead: plan.clockAhead(number)) ?? [])
    }

    /// Starts the nodes that do not run. Returns when all answer.
    package func start() async throws {
        for node in nodes { try await node.launch() }
        for node in nodes { try await node.alive() }
    }

    /// Creates a cluster from the running nodes with `roost init`.
    package func form(slots: Int? = nil) async throws {
        let slotOption: [String] = slots.map { ["--slots", "\($0)"] } ?? []
        _ = try await nodes[0].operate(["init", "--expect", "\(nodes.count)"] + slotOption)
        for node in nodes { node.isMember = true }
    }

    /// Waits until all members are ready to serve.
    func ready() async throws {
        for node in nodes where node.isMember { try await node.ready() }
    }

    /// `kill -9` of all nodes at once.
    package func killAll() async throws {
        for node in nodes { node.signal(SIGKILL) }
        for node in nodes { _ = try await node.ended() }
    }

    /// Undoes everything that an interrupted nemesis has left behind.
    func recover() async throws {
        try await network?.healAll()
        for node in nodes {
            try node.disk?.free()
            node.signal(SIGCONT)
            try await node.launch()
        }
        try await ready()
    }

    // MARK: Status

    /// The fields of `roost status --json` that runs and tests need.
    package struct Status: Decodable, Sendable {
        package let name: String
        package let address: String
        package let clockAheadMs: Int
        package let state: String
        package let sessions: Int
        package let slotsQuarantined: Int
        package let pendingMessages: Int
        package let clusterKeys: [String]
        let boot: Int
        let accountLoads: Int?
    }

    /// The status of all nodes, as the first running one reports it.
    package func status() async throws -> [Status] {
        try await ask("status", as: [Status].self)
    }

    /// The names of the owners of each slot.
    package func ring() async throws -> [[String]] {
        try await ask("ring", as: RingReport.self).slots
    }

    /// Whether every node serves, sees all others and has repaired its damaged slots.
    func isComplete() async throws -> Bool {
        let status = try await status()
        return status.count == nodes.count && status.allSatisfy { $0.state == "serving" && $0.slotsQuarantined == 0 }
    }

    /// The names of the owners of a user's mailbox.
    func owners(of user: String) async throws -> [String] {
        let ring: [[String]] = try await ring()
        return SlotCount(ring.count).map { ring[Int($0.slot(of: user).index)] } ?? []
    }

    /// The admin port of a node on a host is reachable only there, by a command.
    private func ask<Answer: Decodable>(_ subject: String, as: Answer.Type) async throws -> Answer {
        guard let node = nodes.first(where: \.isRunning) else {
            throw NemesisError.unreadable(what: "the \(subject) of a cluster without running nodes")
        }
        let answer: [UInt8] =
            network == nil
            ? try await node.operators().get("/admin/v1/\(subject)")
            : Array(try await node.operate([subject, "--json"]).utf8)
        do {
            return try JSONDecoder().decode(Answer.self, from: Data(answer))
        } catch {
            throw NemesisError.unreadable(what: "the answer of roost \(subject): \(error)")
        }
    }

    // MARK: The end

    /// The files that stay after a run.
    package enum KeptFiles: Sendable {
        case nothing
        case logs
        case logsAndData
    }

    /// Kills all processes, and deletes the files that are not kept.
    package func close(keeping kept: KeptFiles) async {
        // In a cancelled task the waits would end at once, and leave hosts and disks behind.
        await Task.detached { await self.remove(keeping: kept) }.value
    }

    private func remove(keeping kept: KeptFiles) async {
        do {
            try await killAll()
        } catch {
            print("left behind: \(error)")
        }
        await network?.close()
        if kept == .logsAndData {
            let disks = nodes.compactMap(\.disk).map { "umount \($0.path)" }
            print((["logs and data are in \(directory.path)"] + disks).joined(separator: "\n"))
            return
        }
        for node in nodes { await node.disk?.close() }
        do {
            guard kept == .logs else { return try FileManager.default.removeItem(at: directory) }
            let files = try FileManager.default.contentsOfDirectory(at: directory, includingPropertiesForKeys: nil)
            for file in files where file.pathExtension != "log" { try FileManager.default.removeItem(at: file) }
            print("the logs of the nodes are in \(directory.path)")
        } catch {
            print("\(directory.path) stays: \(error.localizedDescription)")
        }
    }
}
