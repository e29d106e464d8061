extension RoostClient {
    /// A group as the nodes show it.
    public struct Group: Identifiable, Equatable, Sendable {
        /// A member of a group.
        public struct Member: Equatable, Sendable {
            /// The member's name.
            public let user: String
            /// Whether the member can change the group.
            public let isAdmin: Bool
        }

        /// The group's id, which is also that of its conversation.
        public let id: String
        /// The group's name. The nodes can read it.
        public let name: String
        /// The id of the group's picture; empty for none.
        public let avatar: String
        /// The members, including this person.
        public let members: [Member]
        /// The people whom this call has invited instead of adding them, because of their privacy settings.
        public internal(set) var invited: [String]
        /// Whether people can join with a link. So long, the server could add readers too.
        public let hasLink: Bool
        /// What the admins say about the group. The nodes can read it.
        public internal(set) var about = ""
        /// Whether only admins send texts and files. All members can react and vote.
        public internal(set) var isAdminsOnly = false
    }

    /// An entry in the list of this person's groups.
    public struct GroupSummary: Identifiable, Decodable, Equatable, Sendable {
        /// The group's id.
        public let id: String
        /// The group's name.
        public let name: String
        /// The number of members.
        public let memberCount: Int

        private enum CodingKeys: String, CodingKey {
            case id = "group"
            case name
            case memberCount = "members"
        }
    }

    /// How far one reader of a message is.
    public struct Receipt: Decodable, Equatable, Sendable {
        /// The reader's name.
        public let user: String
        /// Whether one of the reader's devices has the message.
        public let isDelivered: Bool
        /// Whether the reader has seen it.
        public let isRead: Bool

        private enum CodingKeys: String, CodingKey {
            case user
            case isDelivered = "delivered"
            case isRead = "read"
        }
    }
}
