import RoostCore

extension MessageHeader.Kind {
    /// A kind that the schema has but this version does not use maps to unknown.
    init(_ kind: Roost_V1_MessageKind) {
        self = UInt8(exactly: kind.rawValue).flatMap(MessageHeader.Kind.init(rawValue:)) ?? .unknown
    }
}

extension Roost_V1_MessageKind {
    init(_ kind: MessageHeader.Kind) {
        self = Roost_V1_MessageKind(rawValue: Int(kind.rawValue)) ?? .unknown
    }
}

extension MessageReference {
    init(_ reference: Roost_V1_Reference) throws(WireError) {
        self.init(
            key: StreamKey(device: DeviceID(reference.device), stream: StreamID(reference.stream)),
            number: try WireError.checked(reference.n),
            sentAt: try WireError.checked(reference.sentAtMs))
    }
}

extension Roost_V1_Reference {
    init(_ reference: MessageReference) {
        self.init()
        device = reference.key.device.rawValue
        stream = reference.key.stream.rawValue
        n = reference.number.rawValue
        sentAtMs = reference.sentAt.milliseconds
    }
}

extension Roost_V1_Origin {
    init(_ origin: MessageOrigin) {
        self.init()
        author = origin.author.text
        to = origin.to.text
        device = origin.key.device.rawValue
        stream = origin.key.stream.rawValue
        n = origin.number.rawValue
    }
}
