import Foundation
import RoostConnection
import RoostCore

/// The nodes that run on this machine, found by the lock that each holds on its data directory.
///
/// `/proc` lists all running nodes, no matter how they were started. Nodes in another network namespace are left out:
/// their addresses are those of another host.
public struct NodeProcesses: Sendable {
    /// The nodes that this user can access, sorted by name.
    public let nodes: [LocalNode]
    /// Processes of nodes that belong to another user.
    public let hidden: [Int]

    private static let lockName = "/lock"
    /// How many file descriptors to search: a node takes the lock early.
    private static let descriptorsMax = 64

    /// Searches the running processes.
    public init() {
        var nodes: [LocalNode] = []
        var hidden: [Int] = []
        let own = NodeProcesses.link("/proc/self/ns/net")
        for process in NodeProcesses.names(in: "/proc").compactMap({ Int($0) }).sorted() {
            guard NodeProcesses.isRoost(process) else { continue }
            guard let namespace = NodeProcesses.link("/proc/\(process)/ns/net") else {
                if NodeProcesses.runsNode(process) { hidden.append(process) }
                continue
            }
            guard namespace == own, let directory = NodeProcesses.directory(of: process) else { continue }
            do throws(LocalNodeError) {
                nodes.append(try LocalNode(directory: directory, root: "/proc/\(process)/root"))
            } catch {
                // A node that is just starting has not written its ports yet.
                if case .unreadable = error { hidden.append(process) }
            }
        }
        self.nodes = nodes.sorted { ($0.ports.name, $0.directory) < ($1.ports.name, $1.directory) }
        self.hidden = hidden
    }

    /// The node whose client port or admin port has this address.
    public func node(at address: NodeAddress) -> LocalNode? {
        nodes.first { node in
            node.access.address == address || node.ports.clients == address.authority || node.listens(at: address)
        }
    }

    /// The data directory that the process has locked.
    private static func directory(of process: Int) -> String? {
        let descriptors = names(in: "/proc/\(process)/fd").compactMap { Int($0) }.sorted().prefix(descriptorsMax)
        for descriptor in descriptors {
            guard let path = link("/proc/\(process)/fd/\(descriptor)"), path.hasSuffix(lockName) else { continue }
            let directory = String(path.dropLast(lockName.count))
            if access("/proc/\(process)/root\(directory)/identity", F_OK) == 0 { return directory }
        }
        return nil
    }

    private static func isRoost(_ process: Int) -> Bool {
        text("/proc/\(process)/comm").hasPrefix("roost")
    }

    private static func runsNode(_ process: Int) -> Bool {
        text("/proc/\(process)/cmdline").split(separator: "\0").dropFirst().first == "node"
    }

    private static func text(_ path: String) -> String {
        do {
            return try String(contentsOfFile: path, encoding: .utf8)
        } catch {
            // The process has ended.
            return ""
        }
    }

    private static func link(_ path: String) -> String? {
        do {
            return try FileManager.default.destinationOfSymbolicLink(atPath: path)
        } catch {
            return nil
        }
    }

    private static func names(in directory: String) -> [String] {
        do {
            return try FileManager.default.contentsOfDirectory(atPath: directory)
        } catch {
            return []
        }
    }
}

extension LocalNode {
    /// Whether this address leads to the client port: directly, or over loopback if the node listens on all interfaces.
    fileprivate func listens(at address: NodeAddress) -> Bool {
        do throws(ClientError) {
            let own = try NodeAddress(ports.listen)
            guard own.authority != address.authority else { return true }
            let isLoopback = address.host == "localhost" || IPAddress(address.host)?.isLoopback == true
            return own.port == address.port && isLoopback && IPAddress(own.host)?.isUnspecified == true
        } catch {
            return false
        }
    }
}
