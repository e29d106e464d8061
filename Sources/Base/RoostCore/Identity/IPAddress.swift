/// An IP address as 16 bytes. IPv4 addresses are mapped into `::ffff:0:0/96`.
public struct IPAddress: Hashable, Sendable {
    /// The first 64 bits.
    public let high: UInt64
    /// The last 64 bits.
    public let low: UInt64

    /// `::`, which no host has. It also represents the peer of a connection without IP, such as a Unix socket.
    public static let unspecified = IPAddress(high: 0, low: 0)

    private static let mappedPrefix: UInt64 = 0xFFFF_0000_0000
    /// `64:ff9b::/96`, the range in which translators between IPv4 and IPv6 represent IPv4 addresses (RFC 6052).
    private static let translatedHigh: UInt64 = 0x0064_FF9B_0000_0000

    /// Creates an address from its bits. A translated IPv4 address becomes the original one.
    public init(high: UInt64, low: UInt64) {
        let isTranslated = high == IPAddress.translatedHigh && low >> 32 == 0
        self.high = isTranslated ? 0 : high
        self.low = isTranslated ? IPAddress.mappedPrefix | low : low
    }

    /// Creates an IPv4 address; its first byte is the highest one.
    public init(ipv4: UInt32) {
        (high, low) = (0, IPAddress.mappedPrefix | UInt64(ipv4))
    }

    /// Creates an address from 4 or 16 bytes in network order; `nil` for any other number of bytes.
    public init?(bytes: some Collection<UInt8>) {
        switch bytes.count {
        case 4: self.init(ipv4: bytes.reduce(0) { $0 << 8 | UInt32($1) })
        case 16:
            self.init(
                high: bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) },
                low: bytes.suffix(8).reduce(0) { $0 << 8 | UInt64($1) })
        default: return nil
        }
    }

    /// The IPv4 address, with its first byte as the highest one; `nil` for an IPv6 address.
    public var ipv4: UInt32? {
        high == 0 && low >> 32 == IPAddress.mappedPrefix >> 32 ? UInt32(truncatingIfNeeded: low) : nil
    }

    /// Whether the address is `0.0.0.0` or `::`, which stands for all interfaces.
    public var isUnspecified: Bool { low == 0 && high == 0 || ipv4 == 0 }

    /// Whether the address only reaches this machine: `127.0.0.0/8` or `::1`.
    public var isLoopback: Bool {
        if let ipv4 { ipv4 >> 24 == 127 } else { high == 0 && low == 1 }
    }

    /// The key for limits per address: the IPv4 address, or the /64 network of an IPv6 address, because every customer
    /// of a provider has at least a whole /64.
    public var limitKey: IPAddress {
        ipv4 == nil ? IPAddress(high: high, low: 0) : self
    }
}
