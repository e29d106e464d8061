/// The limits for connections to a node.
public struct ConnectionBounds: Equatable, Sendable {
    /// The limit for all connections.
    public var all: Int
    /// The limit for connections from one address, logged in or not.
    public var perAddress: Int
    /// Connections that logged-in clients cannot use. They stay free for new clients and health checks.
    public var reserved: Int

    /// Creates bounds.
    public init(all: Int, perAddress: Int, reserved: Int) {
        self.all = all
        self.perAddress = perAddress
        self.reserved = reserved
    }
}
