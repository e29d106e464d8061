extension RoostClient {
    /// The people to whom a setting applies.
    public enum Audience: String, Codable, Sendable {
        case everyone, contacts, nobody
    }

    /// What others may see and do.
    public struct Privacy: Decodable, Equatable, Sendable {
        /// Who can find the person by e-mail address.
        public let findableByEmail: Audience
        /// Who can find the person by telephone number.
        public let findableByMobile: Audience
        /// Who sees whether the person is online.
        public let presence: Audience
        /// Who can write first. Others must ask.
        public let firstMessages: Audience
        /// Who can add the person to groups. Others must ask.
        public let groups: Audience
        /// Whether the person sends and sees read receipts.
        public let readReceipts: Bool
    }

    /// New privacy settings. Those that are `nil` keep their values, even if another device has just changed them.
    public struct PrivacyChange: Encodable, Equatable, Sendable {
        /// Who can find the person by e-mail address.
        public var findableByEmail: Audience?
        /// Who can find the person by telephone number.
        public var findableByMobile: Audience?
        /// Who sees whether the person is online.
        public var presence: Audience?
        /// Who can write first. Others must ask.
        public var firstMessages: Audience?
        /// Who can add the person to groups. Others must ask.
        public var groups: Audience?
        /// Whether the person sends and sees read receipts.
        public var readReceipts: Bool?

        /// Creates a change of nothing.
        public init() {}
    }
}
