/// The addresses on which a running node listens. The node writes them into its data directory, so that commands on the
/// same machine find it.
public struct NodePorts: Codable, Equatable, Sendable {
    /// The name of the file, which contains JSON.
    public static let fileName = "ports.json"
    /// The file with the token for the admin port.
    public static let tokenFileName = "admin-token"

    /// The node's name.
    public var name: String
    /// The admin port, `host:port`.
    public var admin: String
    /// The client port, `host:port`.
    public var listen: String
    /// The address that clients use, `host:port`.
    public var clients: String
    /// Where the node has its data key from; `nil` for a flag, which no check of the settings can see.
    public var dataKeyFrom: KeySource?

    /// What has named a key.
    public enum KeySource: String, Codable, Sendable {
        /// The file of settings.
        case settings
        /// The environment.
        case variable
    }

    /// Creates the ports.
    public init(name: String, admin: String, listen: String, clients: String) {
        self.name = name
        self.admin = admin
        self.listen = listen
        self.clients = clients
    }
}
