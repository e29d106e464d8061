import Foundation
import RoostConnection
import RoostCore

/// How to reach a node's admin port: the address and the token.
public struct OperatorAccess: Equatable, Sendable {
    /// The address of the port.
    public var address: NodeAddress
    /// The token.
    public var token: String

    /// The default admin port.
    public static let portDefault = 7402

    /// Creates an access.
    public init(address: NodeAddress, token: String) {
        self.address = address
        self.token = token
    }

    /// The admin resources of the node.
    public var resources: NodeResources { resources(answerSeconds: NodeResources.answerSecondsMax) }

    /// The same with another timeout.
    public func resources(answerSeconds: Int) -> NodeResources {
        var resources = NodeResources(address, token: token)
        resources.answerSeconds = answerSeconds
        resources.operatorName = ProcessInfo.processInfo.environment["SUDO_USER"] ?? NSUserName()
        return resources
    }
}

/// A node on this machine, as its data directory describes it.
public struct LocalNode: Equatable, Sendable {
    /// The node's addresses.
    public var ports: NodePorts
    /// The data directory.
    public var directory: String
    /// The access to its admin port.
    public var access: OperatorAccess

    /// Reads a node's data directory.
    /// - Parameters:
    ///   - directory: the directory as the node sees it.
    ///   - root: a prefix for the path, such as `/proc/PID/root` for a process with its own file system.
    /// - Throws: ``LocalNodeError``.
    public init(directory: String, root: String = "") throws(LocalNodeError) {
        let place = root + directory
        let file: Data = try LocalNode.contents(of: "\(place)/\(NodePorts.fileName)")
        do {
            ports = try JSONDecoder().decode(NodePorts.self, from: file)
        } catch {
            throw .unreadable(path: "\(directory)/\(NodePorts.fileName)", reason: "unknown format")
        }
        let token = String(
            decoding: try LocalNode.contents(of: "\(place)/\(NodePorts.tokenFileName)"), as: UTF8.self)
        do throws(ClientError) {
            let address = try NodeAddress(ports.admin)
            self.access = OperatorAccess(
                address: NodeAddress(host: LocalNode.reachable(address.host), port: address.port),
                token: token.filter { !$0.isWhitespace })
        } catch {
            throw .unreadable(path: "\(directory)/\(NodePorts.fileName)", reason: "\(error)")
        }
        self.directory = directory
    }

    /// On the same machine, a port on all interfaces is reachable over loopback.
    private static func reachable(_ host: String) -> String {
        guard let address = IPAddress(host), address.isUnspecified else { return host }
        return address.ipv4 == nil ? "::1" : "127.0.0.1"
    }

    private static func contents(of path: String) throws(LocalNodeError) -> Data {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            let code = errno
            throw code == ENOENT
                ? .absent(path: path) : .unreadable(path: path, reason: String(cString: strerror(code)))
        }
        let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
        do {
            return try file.readToEnd() ?? Data()
        } catch {
            throw .unreadable(path: path, reason: "\(error)")
        }
    }
}

/// Why a data directory does not lead to its node.
public enum LocalNodeError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The file does not exist.
    case absent(path: String)
    /// The file is unreadable, usually because of its permissions.
    case unreadable(path: String, reason: String)

    /// What happened, and what to do next.
    public var description: String {
        switch self {
        case .absent(let path):
            "\(path) does not exist: no node has used this data directory yet"
        case .unreadable(let path, let reason):
            "cannot read \(path) (\(reason)): run this command as root or as the user that runs the node"
        }
    }
}
