import Foundation
import RoostConnection
import RoostCore

/// Real nodes on this machine. Each has its own directory and, if the machine allows it, its own host.
final class Cluster {
    private let roost: String
    private let directory: URL
    /// `nil` if network namespaces cannot be created.
    let network: Network?
    private let hosts: HostPlan
    private(set) var nodes: [ClusterNode] = []
    /// The reasons why there is no network, no wrong clock or no small disk.
    let limitations: [String]
    private let hasSmallDisks: Bool
    // The name of a removed node is not used again.
    private var lastNumber = 0
    /// Whether this `roost` has the commands that change the ring.
    let canChange: Bool

    /// The first nodes have a small disk, if one can be mounted. They are a majority of the owners of some slots.
    static let smallDisks = 2
    static let smallDiskMebibytes = 512
    private static let keyName = "cluster.key"
    private static let clientPort = 7400
    private static let peerPort = 7401

    /// Finds out which faults this machine allows.
    static func open(roost: String, isolated: Bool, hosts: HostPlan) async throws -> Cluster {
        let directory = FileManager.default.temporaryDirectory.appending(path: "roost-nemesis-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        try await Program.run([roost, "key", "new", directory.appending(path: keyName).path])
        let canChange = try await hasVerb("add", roost)
        guard isolated else {
            return Cluster(
                roost: roost, directory: directory, network: nil, hosts: hosts, hasSmallDisks: false,
                canChange: canChange,
                limitations: ["signals only, as asked for: no partitions, no full disks"])
        }
        var limitations: [String] = []
        var network: Network?
        do {
            network = try await Network.open()
            if !Network.hasClocks { limitations.append("no wrong clocks: they need libfaketime") }
        } catch {
            limitations.append("no partitions: network namespaces cannot be made here (\(error))")
        }
        let probe = SmallDisk(path: directory.appending(path: "probe").path, mebibytes: 1)
        var hasSmallDisks = true
        do {
            try await probe.open()
            await probe.close()
        } catch {
            hasSmallDisks = false
            limitations.append("no full disks: nothing can be mounted here (\(error))")
        }
        return Cluster(
            roost: roost, directory: directory, network: network, hosts: hosts, hasSmallDisks: hasSmallDisks,
            canChange: canChange,
            limitations: limitations)
    }

    // The program also answers `--help` for an unknown command.
    private static func hasVerb(_ verb: String, _ roost: String) async throws -> Bool {
        try await Program.run([roost, "--help"]).split(separator: "\n").contains { $0.hasPrefix("  \(verb) ") }
    }

    private init(
        roost: String, directory: URL, network: Network?, hosts: HostPlan, hasSmallDisks: Bool, canChange: Bool,
        limitations: [String]
    ) {
        self.roost = roost
        self.directory = directory
        self.network = network
        self.hosts = hosts
        self.hasSmallDisks = hasSmallDisks
        self.canChange = canChange
        self.limitations = limitations
    }

    // MARK: Nodes

    /// Prepares one more node, without starting it.
    @discardableResult func addNode() async throws -> ClusterNode {
        lastNumber += 1
        let number = lastNumber
        let data = directory.appending(path: "n\(number)")
        var disk: SmallDisk?
        if hasSmallDisks, number <= Cluster.smallDisks {
            disk = SmallDisk(path: data.path, mebibytes: Cluster.smallDiskMebibytes)
            try await disk?.open()
        }
        try await network?.add(number)
        let ports = network == nil ? FreePorts.take(2) : [Cluster.clientPort, Cluster.peerPort]
        let host = hosts.addressing == .ipv6 ? network?.addressIPv6(number) : network?.address(number)
        let clockAhead = Network.hasClocks ? hosts.clockAhead(number) : 0
        let node = ClusterNode(
            number: number,
            place: .init(
                roost: roost, host: host ?? "127.0.0.1", clientPort: ports[0],
                peerAddress: network?.authority(number, port: ports[1], hosts.addressing) ?? "127.0.0.1:\(ports[1])",
                prefix: network?.prefix(number, clockAhead: clockAhead) ?? [], dataDirectory: data,
                log: directory.appending(path: "n\(number).log"), key: directory.appending(path: Cluster.keyName)),
            disk: disk)
        node.pretendedVersions = nodes.first?.pretendedVersions
        nodes.append(node)
        return node
    }

    /// Removes a node that has left the cluster.
    func removeNode(_ node: ClusterNode) {
        nodes.removeAll { $0 === node }
    }

    func node(at address: NodeAddress) -> ClusterNode? {
        nodes.first { $0.address == address }
    }

    var addresses: [NodeAddress] { nodes.filter(\.isMember).map(\.address) }
    var seeds: String { nodes.map(\.peerAddress).joined(separator: ",") }

    /// Starts the first `count` nodes and creates a cluster from them.
    func form(_ count: Int) async throws {
        for _ in 0..<count { try await addNode() }
        for node in nodes { try node.start(seeds: seeds) }
        for node in nodes { try await node.alive(seconds: 30) }
        _ = try await nodes[0].operate(["init", "--expect", "\(count)"])
        for node in nodes { node.isMember = true }
        try await ready(seconds: 60)
    }

    /// Restarts a node that was down.
    func restart(_ node: ClusterNode) throws {
        try node.start(seeds: seeds)
    }

    /// Undoes everything that an interrupted nemesis has left behind.
    func recover() async throws {
        try await network?.healAll()
        for node in nodes {
            try node.disk?.free()
            node.signal(SIGCONT)
            try restart(node)
        }
        try await ready(seconds: 60)
    }

    func ready(seconds: Double) async throws {
        for node in nodes where node.isMember { try await node.ready(seconds: seconds) }
    }

    // MARK: Status

    /// The fields of `roost status --json` that a run needs.
    struct Status: Decodable {
        let name: String
        let address: String
        let clockAheadMs: Int
        let state: String
        let slots: Int
        let slotsQuarantined: Int
        let pendingMessages: Int
        let epoch: Epoch
    }

    func status() async throws -> [Status] {
        guard let node = nodes.first(where: \.isRunning) else {
            throw NemesisError.unreadable(what: "the state of a cluster without running nodes")
        }
        let text = try await node.operate(["status", "--json"])
        do {
            return try JSONDecoder().decode([Status].self, from: Data(text.utf8))
        } catch {
            throw NemesisError.unreadable(what: "the answer of roost status: \(error)")
        }
    }

    /// Whether every node serves, sees all others and has repaired its damaged slots.
    func isComplete() async throws -> Bool {
        let status = try await status()
        return status.count == nodes.count && status.allSatisfy { $0.state == "serving" && $0.slotsQuarantined == 0 }
    }

    // MARK: The end

    /// The files that stay after a run.
    enum KeptFiles {
        case nothing
        case logs
        case logsAndData
    }

    /// Kills all processes, and deletes the files that are not kept.
    func close(keeping kept: KeptFiles) async {
        for node in nodes { node.signal(SIGKILL) }
        for node in nodes {
            do {
                _ = try await node.ended()
            } catch {
                print("left behind: \(error)")
            }
        }
        await network?.close()
        if kept == .logsAndData {
            let disks = nodes.filter { $0.disk != nil }.map { "umount \($0.place.dataDirectory.path)" }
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

extension Cluster {
    private struct Ring: Decodable {
        let slots: [[String]]
    }

    /// The names of the owners of a user's mailbox.
    func owners(of user: String) async throws -> [String] {
        guard let node = nodes.first(where: \.isRunning) else { return [] }
        let text = try await node.operate(["ring", "--json"])
        do {
            let ring = try JSONDecoder().decode(Ring.self, from: Data(text.utf8))
            guard let count = SlotCount(ring.slots.count) else { return [] }
            return ring.slots[Int(count.slot(of: user).index)]
        } catch {
            throw NemesisError.unreadable(what: "the answer of roost ring: \(error)")
        }
    }
}
