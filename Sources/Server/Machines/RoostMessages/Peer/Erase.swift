import RoostCore

/// A position in a stream.
public struct StreamPlace: Equatable, Sendable {
    /// The stream.
    public let key: StreamKey
    /// Everything up to this number.
    public let upTo: StreamNumber

    /// Makes a position.
    public init(key: StreamKey, upTo: StreamNumber) {
        self.key = key
        self.upTo = upTo
    }
}

extension ReplicaRequest {
    /// Erases one side of a conversation up to given positions. Later messages form a new conversation, even for an
    /// owner that gets this request late. Without positions it is only a question.
    public struct Erase: Equatable, Sendable {
        /// The token for the answer.
        public var token: GatewayToken
        /// The user of the mailbox.
        public let user: Address
        /// The other person in the conversation.
        public let other: Address
        /// The other person's streams to the user, and up to where to erase them.
        public let inbound: [StreamPlace]
        /// The user's streams to the other person, and up to where to erase their receipts and copies.
        public let own: [StreamPlace]

        /// Makes a request.
        public init(
            token: GatewayToken, user: Address, other: Address, inbound: [StreamPlace], own: [StreamPlace]
        ) {
            self.token = token
            self.user = user
            self.other = other
            self.inbound = inbound
            self.own = own
        }
    }
}
