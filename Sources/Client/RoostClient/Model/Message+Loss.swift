extension RoostClient.Message {
    /// Readers will not get an own message that was sent. ``RoostClient/sendAgain(_:)`` writes it once more.
    public struct Loss: Codable, Equatable, Sendable, CustomStringConvertible {
        /// Why a message was lost. Later releases may add reasons.
        public struct Reason: RawRepresentable, Codable, Hashable, Sendable {
            /// Its lifetime ended before a device of the reader got it.
            public static let expired = Reason(rawValue: "expired")
            /// The reader's mailbox had no room for a message of a group.
            public static let leftOut = Reason(rawValue: "leftOut")
            /// The reader's account was deleted. The reason is ``dropped`` until the nodes have confirmed that.
            public static let accountDeleted = Reason(rawValue: "accountDeleted")
            /// The nodes have dropped or lost it, and no reason is known.
            public static let dropped = Reason(rawValue: "dropped")
            /// It was encrypted for devices that the reader has lost.
            public static let newIdentity = Reason(rawValue: "newIdentity")
            /// No device of the reader could open it.
            public static let unreadable = Reason(rawValue: "unreadable")
            /// A restore of the server may have lost it, and it could not be sent again. No readers are named.
            public static let restored: Reason = Reason(rawValue: "restored")

            /// The reason's name.
            public let rawValue: String

            /// Creates a reason.
            public init(rawValue: String) { self.rawValue = rawValue }
        }

        /// The reason. In a group, it is that of at least one of the readers.
        public let reason: Reason
        /// The names of the people who will not get the message.
        public let readers: [String]

        /// The reason in English.
        public var description: String {
            let names = readers.joined(separator: ", ")
            let has = readers.count == 1 ? "has" : "have"
            return switch reason {
            case .expired: "it expired before \(names) got it"
            case .leftOut: "\(names) \(has) no room for more messages of groups"
            case .accountDeleted: "the account of \(names) was deleted"
            case .dropped: "it has not reached \(names)"
            case .restored: "a restore of the server may have lost it"
            case .newIdentity: "\(names) \(has) a new identity"
            default: "\(names) could not open it"
            }
        }
    }
}
