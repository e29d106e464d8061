import RoostCore

/// The name of a message in edits, reactions and replies: a hash of its payload, so no sender can choose it.
public struct MessageID: Hashable, Sendable, CustomStringConvertible {
    /// The length of an id.
    public static let byteCount = 16

    /// The id's bytes.
    public let bytes: [UInt8]

    /// Creates an id; `nil` if the length is wrong.
    public init?(_ bytes: [UInt8]) {
        guard bytes.count == MessageID.byteCount else { return nil }
        self.bytes = bytes
    }

    /// The id of the message with this payload.
    public init(ofPayload payload: [UInt8]) {
        bytes = Array(Primitives.hash(payload).prefix(MessageID.byteCount))
    }

    init(ofBytes bytes: [UInt8]) {
        self.bytes = bytes
    }

    /// The id in hexadecimal.
    public var description: String {
        hexadecimal(bytes)
    }
}
