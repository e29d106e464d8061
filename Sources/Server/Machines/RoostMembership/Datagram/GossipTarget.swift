import RoostCore

/// The destination of a datagram.
public enum GossipTarget: Hashable, Sendable, CustomStringConvertible {
    /// An address from the configuration, `host:port`. The host may be a name, which the owner of the socket resolves.
    case address(String)
    /// The source of a received datagram: answers go back there without a lookup.
    case endpoint(IPEndpoint)

    /// The destination as `host:port`.
    public var description: String {
        switch self {
        case .address(let address): address
        case .endpoint(let endpoint): endpoint.description
        }
    }
}
