/// Tells the reader which key opens a message.
public struct RatchetHeader: Equatable, Sendable {
    /// The length of a header.
    public static let byteCount = 40

    /// The sender's ratchet key.
    public let key: [UInt8]
    /// The number of messages in the sender's previous chain.
    public let before: UInt32
    /// The message's number in the chain, from 0.
    public let number: UInt32

    init(key: [UInt8], before: UInt32, number: UInt32) {
        self.key = key
        self.before = before
        self.number = number
    }

    /// Reads a header.
    public init(_ bytes: [UInt8]) throws(Refused) {
        var reader = FieldReader(bytes)
        key = try reader.take(32)
        before = try reader.u32()
        number = try reader.u32()
        try reader.end()
    }

    /// The 40 bytes of the header.
    public var bytes: [UInt8] { [UInt8](joining: key, .u32(before), .u32(number)) }
}
