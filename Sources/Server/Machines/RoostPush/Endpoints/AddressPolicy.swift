import RoostCore

/// The addresses to which a node may post. It keeps strangers' endpoints out of the operator's network (SSRF).
public struct AddressPolicy: Equatable, Sendable {
    /// From IANA's special-purpose registries, plus multicast and Azure's host address. Teredo and 6to4 are among them,
    /// because their addresses contain an IPv4 address.
    private static let special = [
        "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "168.63.129.16", "169.254.0.0/16", "172.16.0.0/12",
        "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24",
        "203.0.113.0/24", "224.0.0.0/3", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
    ].compactMap(AddressRange.init)

    /// The networks that the operator has opened. Only they may be reached without TLS.
    public let privateNetworks: [AddressRange]

    /// Creates a policy that allows public addresses and these networks.
    public init(privateNetworks: [AddressRange] = []) {
        self.privateNetworks = privateNetworks
    }

    /// Whether the node may connect. Ask about the resolved address, and connect to that very address.
    public func allows(_ address: IPAddress, usesTLS: Bool) -> Bool {
        if privateNetworks.contains(where: { $0.contains(address) }) { return true }
        // All global unicast addresses of IPv6 are in 2000::/3.
        let isGlobal = address.ipv4 != nil || address.high >> 61 == 1
        return usesTLS && isGlobal && !AddressPolicy.special.contains { $0.contains(address) }
    }
}
