/// Names a session of two devices: the first eight bytes of its handshake's hash.
public struct SessionID: Hashable, Sendable, CustomStringConvertible {
    /// The bytes as a big-endian number.
    public let number: UInt64

    /// Creates an id.
    public init(_ number: UInt64) {
        self.number = number
    }

    init(transcript: [UInt8]) {
        number = transcript.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// The bytes in hexadecimal.
    public var description: String {
        let digits = String(number, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
