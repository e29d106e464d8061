import NIOCore
import RoostCore

extension IPAddress {
    /// The IP address in a socket address; unspecified for `nil` and for a Unix socket.
    public init(of socket: SocketAddress?) {
        // Read at fixed offsets, because only NIO can import the module that declares the C fields: after family and
        // port, and in IPv6 also after the flow label.
        let address =
            switch socket {
            case .v4(let socket): withUnsafeBytes(of: socket.address) { IPAddress(bytes: $0[4..<8]) }
            case .v6(let socket): withUnsafeBytes(of: socket.address) { IPAddress(bytes: $0[8..<24]) }
            case .unixDomainSocket, nil: IPAddress?.none
            }
        self = address ?? .unspecified
    }
}
