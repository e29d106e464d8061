/// One end of a connection or a datagram: an IP address and a port.
public struct IPEndpoint: Hashable, Sendable, CustomStringConvertible {
    /// The address.
    public let address: IPAddress
    /// The port.
    public let port: UInt16

    /// Creates an endpoint.
    public init(address: IPAddress, port: UInt16) {
        self.address = address
        self.port = port
    }

    /// The maximum length: an address in brackets and a port.
    private static let textBytesMax = IPAddress.textBytesMax + 8

    /// Parses a ``description``; `nil` if it is invalid, has a host name, or has port 0.
    public init?(_ text: some StringProtocol) {
        guard text.utf8.count <= IPEndpoint.textBytesMax else { return nil }
        let bytes = Array(text.utf8)
        guard let colon = bytes.lastIndex(of: UInt8(ascii: ":")), let port = IPEndpoint.port(bytes[(colon + 1)...])
        else { return nil }
        var host = bytes[..<colon]
        let isBracketed = host.first == UInt8(ascii: "[") && host.last == UInt8(ascii: "]")
        if isBracketed { host = host.dropFirst().dropLast() }
        guard let address = IPAddress(text: host), (address.ipv4 == nil) == isBracketed else { return nil }
        self.init(address: address, port: port)
    }

    /// Parses a port from 1 to 65535.
    public static func port(_ text: some Collection<UInt8>) -> UInt16? {
        guard (1...5).contains(text.count), text.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) })
        else { return nil }
        let number = text.reduce(0) { $0 * 10 + Int($1 - UInt8(ascii: "0")) }
        return number > 0 ? UInt16(exactly: number) : nil
    }

    /// `192.0.2.1:7401` or `[2001:db8::1]:7401`.
    public var description: String {
        address.ipv4 == nil ? "[\(address)]:\(port)" : "\(address):\(port)"
    }
}
