import RoostCore

/// Goes ahead of messages that are sent again, so that a newer device can tell which were before its time.
public struct SecondTurn: Equatable, Sendable {
    /// A message that follows, unless it has two ticks and nobody can lack it.
    public struct Entry: Equatable, Sendable {
        /// Its id.
        public let id: MessageID
        /// When it was first `sent`, by the nodes' clock.
        public let sentAtMs: UInt64
        /// Whether it has two ticks.
        public let isDelivered: Bool

        /// Creates an entry.
        public init(id: MessageID, sentAtMs: UInt64, isDelivered: Bool) {
            self.id = id
            self.sentAtMs = sentAtMs
            self.isDelivered = isDelivered
        }
    }

    /// The end of the lost time.
    public let restoredAtMs: UInt64
    /// Newest first.
    public let messages: [Entry]

    /// Divides a long list. Each part begins with the last entry of the one before, so a reader can judge it alone.
    public static func parts(of messages: [Entry], restoredAtMs: UInt64) -> [SecondTurn] {
        stride(from: 0, to: messages.count, by: Content.listMax - 1).map { start in
            SecondTurn(restoredAtMs: restoredAtMs, messages: Array(messages[start...].prefix(Content.listMax)))
        }
    }
}
