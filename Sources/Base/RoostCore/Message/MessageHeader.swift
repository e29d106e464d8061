/// The part of a message that the server understands. Only the sender and the reader understand the body.
public struct MessageHeader: Equatable, Sendable {
    /// The kinds of messages.
    public enum Kind: UInt8, CaseIterable, Sendable {
        /// A plain message.
        case plain = 0
        /// Replaces the body of an earlier message of the same author.
        case edit = 1
        /// Deletes an earlier message of the same author.
        case deletion = 2
        /// Reacts to an earlier message, usually with one character. An empty body removes the reaction.
        case reaction = 3
        /// Sets the lifetime of the author's later messages in this conversation, and asks others to use it too. This
        /// message itself never expires.
        case lifetimeChange = 4
        /// The author has erased the conversation for both sides: readers delete what they have of it.
        case erasure = 5
        /// A message between clients that no person sees, such as new keys.
        case control = 6
        /// A change of a group, see ``GroupEvent/body(in:)``. Only nodes create it.
        case groupEvent = 8
        /// Replaces a message that expired before this reader's devices had stored it. Only nodes create it.
        case expired = 9
        /// A kind that this version does not know.
        case unknown = 15
    }

    /// The kind of the message.
    public var kind: Kind
    /// Whether the body was forwarded from another message.
    public var isForwarded: Bool
    /// The message that this one answers, changes or deletes; `nil` if there is none.
    public var about: MessageReference?
    /// The original message, if this one did not come directly from its author's stream; otherwise `nil`.
    public var origin: MessageOrigin?
    /// Seconds after which the message expires where it has not been delivered; 0 for never.
    public var lifetimeSeconds: UInt32

    /// The header of a plain message.
    public static let plain = MessageHeader()

    /// Creates a header.
    public init(
        kind: Kind = .plain, isForwarded: Bool = false, about: MessageReference? = nil, origin: MessageOrigin? = nil,
        lifetimeSeconds: UInt32 = 0
    ) {
        self.kind = kind
        self.isForwarded = isForwarded
        self.about = about
        self.origin = origin
        self.lifetimeSeconds = lifetimeSeconds
    }

    /// The maximum length in bytes: two addresses, and room for future fields.
    public static let bytesMax = 256

    private enum Flag {
        static let kindMask: UInt8 = 0x0F
        static let forwarded: UInt8 = 0x10
        static let about: UInt8 = 0x20
        static let origin: UInt8 = 0x40
        static let lifetime: UInt8 = 0x80
    }

    /// Encodes the header. A plain one takes one byte.
    func encode(to writer: inout ByteWriter) {
        var first = kind.rawValue
        if isForwarded { first |= Flag.forwarded }
        if about != nil { first |= Flag.about }
        if origin != nil { first |= Flag.origin }
        if lifetimeSeconds > 0 { first |= Flag.lifetime }
        writer.write(first)
        if let about {
            writer.write(about.key)
            writer.writeNumber(about.number)
            writer.writeNumber(about.sentAt)
        }
        if let origin {
            writer.write(origin.author)
            writer.write(origin.to)
            writer.write(origin.key)
            writer.writeNumber(origin.number)
        }
        if lifetimeSeconds > 0 { writer.writeCount(Int(lifetimeSeconds)) }
    }

    /// Decodes the output of ``encode(to:)``; the body follows it.
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        let first = try reader.readByte()
        kind = Kind(rawValue: first & Flag.kindMask) ?? .unknown
        isForwarded = first & Flag.forwarded != 0
        about = nil
        origin = nil
        if first & Flag.about != 0 {
            about = MessageReference(
                key: try reader.readStreamKey(),
                number: try reader.readStreamNumber(), sentAt: try reader.readWallTime())
        }
        if first & Flag.origin != 0 {
            let author = try reader.readAddress()
            let to = try reader.readAddress()
            let key = try reader.readStreamKey()
            origin = MessageOrigin(author: author, to: to, key: key, number: try reader.readStreamNumber())
        }
        lifetimeSeconds = 0
        if first & Flag.lifetime != 0 { lifetimeSeconds = UInt32(try reader.readCount(limit: Int(UInt32.max))) }
    }
}

/// Identifies a message within a conversation.
public struct MessageReference: Equatable, Hashable, Sendable {
    /// The stream of the message: that of its author's device, or of the group.
    public var key: StreamKey
    /// The number in the stream.
    public var number: StreamNumber
    /// When the message was sent, in milliseconds since 1970, as stated by an author who edits or deletes it. Readers
    /// compare it with the time that they know. 0 if it does not matter.
    public var sentAt: WallTime

    /// Creates a reference.
    public init(key: StreamKey, number: StreamNumber, sentAt: WallTime = 0) {
        self.key = key
        self.number = number
        self.sentAt = sentAt
    }
}

/// The original message as its author sent it.
public struct MessageOrigin: Equatable, Sendable {
    /// The author.
    public var author: Address
    /// The recipient: a user or a group.
    public var to: Address
    /// The author's device and stream.
    public var key: StreamKey
    /// The number in that stream.
    public var number: StreamNumber

    /// Creates an origin.
    public init(author: Address, to: Address, key: StreamKey, number: StreamNumber) {
        self.author = author
        self.to = to
        self.key = key
        self.number = number
    }
}
