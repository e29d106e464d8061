/// The proxies in front of a node that report their clients' addresses.
public struct TrustedProxies: Equatable, Sendable {
    private let ranges: [AddressRange]

    /// Trusts the addresses in these ranges; by default none.
    public init(_ ranges: [AddressRange] = []) {
        self.ranges = ranges
    }

    /// Whether the address is that of a trusted proxy.
    public func contains(_ address: IPAddress) -> Bool {
        ranges.contains { $0.contains(address) }
    }

    /// The client's address: the last hop that is not a trusted proxy.
    ///
    /// Each proxy appends the address of its own client. Only entries of trusted proxies count, because the client can
    /// send the header too.
    /// - Parameters:
    ///   - peer: the other end of the connection.
    ///   - forwardedFor: the values of the `X-Forwarded-For` headers, in order.
    /// - Returns: the client's address, or that of the last trusted proxy if it does not report its client.
    public func client(behind peer: IPAddress, forwardedFor: [String]) -> IPAddress {
        var client = peer
        for value in forwardedFor.reversed() {
            let hops = value.utf8.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
            for hop in hops.reversed() {
                guard contains(client), let address = TrustedProxies.address(ofHop: Array(hop)[...]) else {
                    return client
                }
                client = address
            }
        }
        return client
    }

    /// Parses an address with optional spaces. Some proxies add a port, and brackets to an IPv6 address.
    private static func address(ofHop hop: ArraySlice<UInt8>) -> IPAddress? {
        let isSpace = { (byte: UInt8) in byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }
        var text = hop.drop(while: isSpace)
        while let last = text.last, isSpace(last) { text.removeLast() }
        if text.first == UInt8(ascii: "[") {
            text = text.dropFirst().prefix { $0 != UInt8(ascii: "]") }
        } else if text.contains(UInt8(ascii: ".")), text.count(where: { $0 == UInt8(ascii: ":") }) == 1 {
            text = text.prefix { $0 != UInt8(ascii: ":") }
        }
        return IPAddress(text: text)
    }
}
