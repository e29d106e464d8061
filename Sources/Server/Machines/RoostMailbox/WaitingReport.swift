import RoostCore

/// What waits for the devices of one user, as one owner of the mailbox knows it. Push notifications follow from it.
public struct WaitingReport: Equatable, Sendable {
    /// A device of the account.
    public struct Device: Equatable, Sendable {
        /// The device.
        public let id: DeviceID
        /// Identifies its current token.
        public var tokenMark: UInt64
        /// Whether it has a session.
        public var isConnected = false
        /// The newest unread message that it has not stored; `nil` if there is none.
        public var newest: MessageReference?
        /// When the last of the waiting conversations expires.
        public var expiry = MessageExpiry.never
        /// Since when it is about to be removed as idle; 0 if it is not.
        public var warnedAt: WallTime = 0

        /// Creates a device without a session, for which nothing waits.
        public init(id: DeviceID, tokenMark: UInt64) {
            self.id = id
            self.tokenMark = tokenMark
        }
    }

    /// The devices of the account.
    public var devices: [Device] = []
    /// The value of the register with the subscriptions.
    public var subscriptions: [UInt8] = []
    /// A number that changes whenever the person reads something.
    public var readMark: UInt64 = 0

    /// Creates the report of a node that does not notify this user.
    public init() {}
}

/// A shard's news about the mailbox of a user who gets push notifications.
public enum WaitingEvent: Equatable, Sendable {
    /// A message is durable. Further messages are not announced until there has been another event.
    case arrived
    /// The account, its lists or its subscriptions have changed.
    case accountChanged
    /// This node has become responsible for the mailbox, or has copied data of it from another owner.
    case inherited
    /// A device has begun a session.
    case connected(DeviceID)
    /// A session has ended, or its node is gone.
    case disconnected
    /// The answer to a request for a report.
    case report(WaitingReport)
}
