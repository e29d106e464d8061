extension RoostClient {
    /// A conversation with a person or in a group.
    public struct Conversation: Identifiable, Equatable, Sendable {
        /// The other person's name, or the group's id, which begins with `~`.
        public let id: String
        /// The group's name if it is known, otherwise the id.
        public let title: String
        /// The number of messages that the person has not seen on any device.
        public let unreadCount: Int
        /// The latest message.
        public let lastMessage: Message?
        /// The text that the person has begun to write on this device.
        public let draft: String
        /// The lifetime of new messages; 0 for no limit.
        public let lifetimeSeconds: UInt32

        /// Whether this is a group.
        public var isGroup: Bool { id.hasPrefix("~") }
    }
}
