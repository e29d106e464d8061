/// The body of a `CONTROL` to a group that has a part for each of some members. Each of them gets its own part and the
/// common end. All others get ``blank``, so that every number still has a body in every mailbox.
public struct DividedBody: Equatable, Sendable {
    /// What only one member gets.
    public struct Part: Equatable, Sendable {
        /// The member.
        public let reader: UserName
        /// The beginning of the member's body.
        public let bytes: [UInt8]

        /// Creates a part.
        public init(for reader: UserName, _ bytes: [UInt8]) {
            self.reader = reader
            self.bytes = bytes
        }
    }

    /// The first bytes. There are eight, so that no ciphertext begins with them by chance.
    public static let marker: [UInt8] = [5] + Array("divided".utf8)
    /// The maximum number of parts.
    public static let partsMax = 64
    /// The readers' bodies together are at most this many times as long as the divided one. Nodes store each of them.
    public static let growthMax = 8
    /// An encrypted body whose only slot is for device 0. Clients of all releases drop it without a notice.
    public static let blank: [UInt8] = [1, 1] + [UInt8](repeating: 0, count: 281)

    /// The parts, for different members.
    public let parts: [Part]
    /// The end of each reader's body.
    public let common: [UInt8]

    /// Creates a body. The caller keeps the limits.
    public init(parts: [Part], common: [UInt8]) {
        self.parts = parts
        self.common = common
    }

    /// Reads a body; `nil` if it has no marker, is malformed or exceeds a limit.
    public init?(_ body: ArraySlice<UInt8>) {
        guard body.starts(with: DividedBody.marker) else { return nil }
        var rest = body.dropFirst(DividedBody.marker.count)
        guard let count = rest.popFirst(), (1...DividedBody.partsMax).contains(Int(count)) else { return nil }
        var parts: [Part] = []
        for _ in 0..<count {
            guard let name = DividedBody.field(of: &rest, lengthBytes: 1),
                let reader = UserName(String(decoding: name, as: UTF8.self)),
                !parts.contains(where: { $0.reader == reader }),
                let bytes = DividedBody.field(of: &rest, lengthBytes: 4)
            else { return nil }
            parts.append(Part(for: reader, Array(bytes)))
        }
        let total = parts.reduce(parts.count * rest.count) { $0 + $1.bytes.count }
        guard total <= DividedBody.growthMax * body.count else { return nil }
        self.init(parts: parts, common: Array(rest))
    }

    private static func field(of rest: inout ArraySlice<UInt8>, lengthBytes: Int) -> ArraySlice<UInt8>? {
        let length = Int(clamping: rest.prefix(lengthBytes).reduce(UInt32(0)) { $0 << 8 | UInt32($1) })
        guard length <= rest.count - lengthBytes else { return nil }
        let field = rest.dropFirst(lengthBytes).prefix(length)
        rest = rest[field.endIndex...]
        return field
    }

    /// The bytes to send.
    public var bytes: [UInt8] {
        var bytes = DividedBody.marker + [UInt8(clamping: parts.count)]
        for part in parts {
            bytes.append(UInt8(part.reader.text.utf8.count))
            bytes += part.reader.text.utf8
            for shift in [24, 16, 8, 0] { bytes.append(UInt8(truncatingIfNeeded: part.bytes.count >> shift)) }
            bytes += part.bytes
        }
        return bytes + common
    }
}

extension MessageContent {
    /// What the members of a group get of this message: the named ones their `own` content, all others the `rest`. A
    /// message that is not divided names nobody.
    public var forMembers: (own: [Address: MessageContent], rest: MessageContent) {
        let (header, body) = parts
        guard header.kind == .control, let divided = DividedBody(body) else { return ([:], self) }
        var own: [Address: MessageContent] = [:]
        for part in divided.parts {
            own[Address(part.reader)] = MessageContent(header, body: part.bytes + divided.common)
        }
        return (own, MessageContent(header, body: DividedBody.blank))
    }

    /// Whether this message of a group stands for one that was for other members.
    public var isBlank: Bool {
        guard bytes.last == 0 else { return false }
        let (header, body) = parts
        return header.kind == .control && body.elementsEqual(DividedBody.blank)
    }
}
