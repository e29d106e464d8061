import RoostCore

extension MessageID {
    private static let unencryptedMark = [UInt8](repeating: 0, count: byteCount / 2)

    /// The id of a message from before encryption. No payload can be made to have such a hash.
    public init(unencrypted name: [UInt8]) {
        self.init(ofBytes: MessageID.unencryptedMark + Primitives.hash(name).prefix(MessageID.byteCount / 2))
    }

    /// The id of a body in no known format. The formats of encrypted bodies have numbers below that of a tab.
    init(ofUnknown incoming: Incoming) {
        let name: [UInt8] = [UInt8](
            joining: incoming.route.bytes, .u64(incoming.place.key.stream), .u64(incoming.place.number))
        let isPlain: Bool = (incoming.body.first ?? .max) >= UInt8(ascii: "\t")
        self = isPlain ? MessageID(unencrypted: name) : MessageID(ofPayload: name)
    }

    /// Whether the message came without encryption, so that nothing proves its author.
    public var isOfUnencrypted: Bool { bytes.starts(with: MessageID.unencryptedMark) }
}

extension EncryptedSession.Message {
    /// A text that a client of release 0.1 has sent.
    public init(unencrypted text: String, _ marks: Content.Marks, at place: Incoming.Place) {
        let name = "\(place.from) \(place.to) \(place.key) \(place.number)"
        self.init(id: MessageID(unencrypted: Array(name.utf8)), place: place, content: .text(text, marks))
    }
}

extension EncryptedSession {
    /// Whether this device has ever agreed to a member list of the group.
    public func knewMembers(of group: Address) -> Bool { keys[group]?.wasAgreed ?? false }
}
