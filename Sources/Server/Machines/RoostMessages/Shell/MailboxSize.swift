import RoostCore

/// How much waits in a mailbox.
public struct MailboxSize: Equatable, Sendable {
    /// The user or group.
    public let user: Address
    /// The messages that some device has not stored.
    public let messages: Int
    /// Their size.
    public let bytes: Int
    /// When the oldest was sent; `nil` for an idle account, whose index does not say.
    public let oldestSentAt: WallTime?

    package init(user: Address, messages: Int, bytes: Int, oldestSentAt: WallTime?) {
        (self.user, self.messages, self.bytes, self.oldestSentAt) = (user, messages, bytes, oldestSentAt)
    }
}
