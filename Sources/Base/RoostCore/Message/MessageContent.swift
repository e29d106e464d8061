/// A message's header and body as one byte string, as nodes exchange and store it. Only the gateways of sender and
/// reader interpret it, and the owners read its lifetime.
public struct MessageContent: Equatable, Sendable {
    /// The header's bytes, then the body's.
    public let bytes: [UInt8]

    /// Combines a header and a body.
    public init(_ header: MessageHeader = .plain, body: some Collection<UInt8>) {
        var writer = ByteWriter(capacity: body.count + (header == .plain ? 1 : MessageHeader.bytesMax))
        header.encode(to: &writer)
        // Other modules call this unspecialized, where a buffer is much cheaper to append than a collection.
        if body.withContiguousStorageIfAvailable({ writer.writeRaw($0) }) == nil { writer.writeRaw(body) }
        bytes = writer.bytes
    }

    /// Creates the content of a plain message, the most common kind, with a single copy of the body.
    public init(plain body: UnsafeRawBufferPointer) {
        bytes = [UInt8](unsafeUninitializedCapacity: body.count + 1) { output, count in
            output[0] = 0
            UnsafeMutableRawBufferPointer(output)[1...].copyBytes(from: body)
            count = body.count + 1
        }
    }

    /// Wraps bytes from a node. They are decoded on access.
    public init(bytes: [UInt8]) {
        self.bytes = bytes
    }

    /// The maximum length.
    public static let bytesMax = Limits.bodyBytesMax + MessageHeader.bytesMax

    /// The header and the body. Bytes from a newer version that cannot be decoded get the kind
    /// ``MessageHeader/Kind/unknown`` and an empty body.
    public var parts: (header: MessageHeader, body: ArraySlice<UInt8>) {
        if bytes.first == 0 { return (MessageHeader(), bytes[1..<bytes.count]) }
        var reader = ByteReader(bytes)
        do throws(ByteReaderError) {
            let header = try MessageHeader(from: &reader)
            return (header, bytes.suffix(reader.left))
        } catch {
            return (MessageHeader(kind: .unknown), [])
        }
    }

    /// When a message with these bytes expires, given the time at which it was sent.
    public static func expiry(of bytes: [UInt8], sentAt: WallTime) -> MessageExpiry {
        // Most messages are plain.
        guard let first = bytes.first, first != 0 else { return .never }
        let header = MessageContent(bytes: bytes).header
        switch header.kind {
        case .expired: return .expired
        case .lifetimeChange, .control, .groupEvent, .unknown: return .never
        case .plain, .edit, .deletion, .reaction, .erasure:
            return MessageExpiry(sentAt: sentAt, lifetimeSeconds: header.lifetimeSeconds)
        }
    }

    /// The expiry notice that replaces an expired message.
    public static let expired = MessageContent(MessageHeader(kind: .expired), body: [])

    /// The header.
    public var header: MessageHeader { parts.header }

    /// The body.
    public var body: [UInt8] { Array(parts.body) }
}
