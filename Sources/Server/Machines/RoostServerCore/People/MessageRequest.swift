import RoostCore

/// The messages of a sender who needs the recipient's permission. They wait until the recipient accepts or declines.
public struct MessageRequest: Equatable, Sendable {
    /// The stream of the first message.
    public var key: StreamKey
    /// The sender.
    public var sender: Address
    /// The number of the first waiting message.
    public var first: StreamNumber
    /// When the first message was sent.
    public var sentAt: WallTime
    /// The number of waiting messages.
    public var messages: Int

    /// Creates a request.
    public init(key: StreamKey, sender: Address, first: StreamNumber, sentAt: WallTime, messages: Int) {
        self.key = key
        self.sender = sender
        self.first = first
        self.sentAt = sentAt
        self.messages = messages
    }

    /// Sorts older requests first.
    public static func isBefore(_ left: MessageRequest, _ right: MessageRequest) -> Bool {
        (left.sentAt, left.key) < (right.sentAt, right.key)
    }
}
