import RoostCore

/// The PROXY protocol header, version 2: a proxy begins a connection with it to name the client's address.
public enum ProxyHeader: Equatable, Sendable {
    /// More bytes are needed to decide.
    case incomplete
    /// The connection begins with the client's own bytes.
    case absent
    /// A header of `bytes` bytes. Without a source, the proxy itself makes the request.
    case present(source: IPAddress?, bytes: Int)
    /// A header that breaks the protocol.
    case malformed

    private static let signature: [UInt8] = [
        0x0D, 0x0A, 0x0D, 0x0A, 0x00, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A,
    ]
    private static let fixedBytes = 16
    /// Far more than the addresses and all other fields that proxies send.
    private static let bytesMax = 4096

    /// Parses the beginning of a connection.
    public static func read(_ bytes: some RandomAccessCollection<UInt8>) -> ProxyHeader {
        guard bytes.prefix(signature.count).elementsEqual(signature.prefix(bytes.count)) else { return .absent }
        guard bytes.count >= fixedBytes else { return .incomplete }
        let fixed = Array(bytes.prefix(fixedBytes))
        let length = Int(fixed[14]) << 8 | Int(fixed[15])
        let total = fixedBytes + length
        guard fixed[12] >> 4 == 2, total <= bytesMax else { return .malformed }
        guard bytes.count >= total else { return .incomplete }
        let addresses = bytes.dropFirst(fixedBytes).prefix(length)
        switch (fixed[12] & 0xF, fixed[13] >> 4) {
        case (0, _): return .present(source: nil, bytes: total)
        case (1, 1): return source(addresses.prefix(4), isWhole: length >= 12, total)
        case (1, 2): return source(addresses.prefix(16), isWhole: length >= 36, total)
        case (1, _): return .present(source: nil, bytes: total)
        default: return .malformed
        }
    }

    private static func source(_ bytes: some Collection<UInt8>, isWhole: Bool, _ total: Int) -> ProxyHeader {
        guard isWhole, let source = IPAddress(bytes: bytes) else { return .malformed }
        return .present(source: source, bytes: total)
    }
}
