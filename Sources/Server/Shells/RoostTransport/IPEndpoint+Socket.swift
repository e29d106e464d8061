import NIOCore
import RoostCore

extension IPEndpoint {
    /// The endpoint of a socket; `nil` for a Unix socket.
    public init?(_ address: SocketAddress) {
        guard let port = address.port else { return nil }
        self.init(address: IPAddress(of: address), port: UInt16(truncatingIfNeeded: port))
    }
}

extension SocketAddress {
    /// Creates a socket address from an endpoint.
    /// - Parameters:
    ///   - endpoint: the address and port.
    ///   - isIPv6: whether the socket is an IPv6 one; it reaches IPv4 peers by their mapped addresses.
    public init(_ endpoint: IPEndpoint, isIPv6: Bool = false) {
        var bytes = ByteBuffer()
        if let ipv4 = endpoint.address.ipv4, !isIPv6 {
            bytes.writeInteger(ipv4)
        } else {
            bytes.writeInteger(endpoint.address.high)
            bytes.writeInteger(endpoint.address.low)
        }
        do {
            try self.init(packedIPAddress: bytes, port: Int(endpoint.port))
        } catch {
            preconditionFailure("\(bytes.readableBytes) bytes are not an address: \(error)")
        }
    }
}
