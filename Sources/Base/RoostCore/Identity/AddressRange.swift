/// A single address, or a network such as `10.0.0.0/8` or `fd00::/8`.
public struct AddressRange: Hashable, Sendable {
    private let first: IPAddress
    /// How many of the 128 bits are the same for all addresses of the range.
    private let prefixBits: Int

    /// Parses an address or a network; `nil` if it is invalid.
    public init?(_ text: String) {
        let parts = Array(text.utf8).split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
        guard parts.count <= 2, let address = parts.first.flatMap({ IPAddress(text: $0) }) else { return nil }
        let bits = address.ipv4 == nil ? 128 : 32
        var length = bits
        if parts.count == 2 {
            let number = parts[1]
            guard number.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }),
                let value = Int(String(decoding: number, as: UTF8.self)), (0...bits).contains(value)
            else { return nil }
            length = value
        }
        prefixBits = 128 - bits + length
        first = address
    }

    /// Whether the address is in the range.
    public func contains(_ address: IPAddress) -> Bool {
        let highMask = AddressRange.mask(min(prefixBits, 64))
        let lowMask = AddressRange.mask(max(prefixBits - 64, 0))
        return (address.high ^ first.high) & highMask == 0 && (address.low ^ first.low) & lowMask == 0
    }

    /// A mask that starts with `bits` ones.
    private static func mask(_ bits: Int) -> UInt64 {
        bits == 0 ? 0 : ~0 << (64 - UInt64(bits))
    }
}
