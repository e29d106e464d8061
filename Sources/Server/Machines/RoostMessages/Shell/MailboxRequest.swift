import RoostCore
import RoostServerCore

/// A shard's task on mailboxes, usually for the person whose mailbox it is.
public enum MailboxRequest: Equatable, Sendable {
    /// Count the person's unread messages.
    case unread(Address)
    /// List the person's waiting message requests.
    case requests(Address)
    /// Read the first messages of a sender's request.
    case request(user: Address, from: Address)
    /// Report the status of a message that the person sent.
    case status(MessageName)
    /// Report each member's progress with a group's messages.
    case readers(Address)
    /// Erase the conversation between two people on both sides.
    case erase(user: Address, other: Address)
    /// Drop everything from one user that waits for another.
    case drop(user: Address, from: Address)
    /// List the accounts of a slot, for operators.
    case accounts(Slot, after: Address?)
    /// Pass on a request of a backup or a restore.
    case backup(BackupCall)

    /// The user of the mailbox.
    public var user: Address {
        switch self {
        case .unread(let user), .requests(let user), .request(let user, _): user
        case .status(let name): name.sender
        case .readers(let group): group
        case .erase(let user, _), .drop(let user, _): user
        case .accounts(_, let after): CopyCursor(listingAfter: after).user
        case .backup: CopyCursor(listingAfter: nil).user
        }
    }
}

/// Identifies a message by sender, recipient, stream and number.
public struct MessageName: Equatable, Sendable {
    /// The sender.
    public let sender: Address
    /// The recipient.
    public let to: Address
    /// The sending device and its stream.
    public let key: StreamKey
    /// The message's number in the stream.
    public let number: StreamNumber

    /// Makes a name.
    public init(sender: Address, to: Address, key: StreamKey, number: StreamNumber) {
        self.sender = sender
        self.to = to
        self.key = key
        self.number = number
    }
}

/// The answer to a ``MailboxRequest``.
public enum MailboxAnswer: Equatable, Sendable {
    /// The unread counts.
    case unread([Conversation])
    /// The waiting message requests: one entry per sender, oldest first.
    case requests([MessageRequest])
    /// The first messages of a request; `nil` if there is no request from this sender.
    case request(MessageRequest?, [GatewayReply.Fetched.Message])
    /// The status of the message; `nil` if the recipient's owners do not know it.
    case status(MessageStatus?)
    /// The progress of the group's members.
    case readers([GroupReader])
    /// The conversation is erased, or the waiting messages are dropped.
    case erased
    /// The next accounts of a slot.
    case accounts(AccountPage)
    /// The answers to a ``BackupCall``.
    case relayed([BackupCall.Answer])
    /// No majority of the owners answered in time.
    case unavailable

    /// The unread messages from one user or group.
    public struct Conversation: Equatable, Sendable {
        /// The sender.
        public let with: Address
        /// Number of messages that the person has not seen.
        public let unread: UInt64

        /// Makes an entry.
        public init(with: Address, unread: UInt64) {
            self.with = with
            self.unread = unread
        }
    }
}

/// The delivery and read status of a message.
public struct MessageStatus: Equatable, Sendable {
    /// The status for one recipient.
    public struct Reader: Equatable, Sendable {
        /// The recipient.
        public let user: Address
        /// Whether any of the recipient's devices has stored it.
        public let isDelivered: Bool
        /// Whether the recipient has read it and shares read receipts.
        public let isRead: Bool
        /// Whether it expired before any of the recipient's devices stored it.
        public let hasExpired: Bool
        /// The time by which it was delivered, milliseconds since 1970; 0 if unknown. It may have been earlier, because
        /// receipts only tell when the reader's position last rose.
        public let deliveredBy: WallTime
        /// The time by which it was read, in the same way.
        public let readBy: WallTime

        /// Derives the status of one message from the recipient's position in the stream.
        /// - Parameters:
        ///   - user: the recipient.
        ///   - number: the message.
        ///   - progress: the recipient's progress according to the sender's owners.
        ///   - deliveredUpTo: the delivered position according to the recipient's owners.
        public init(
            _ user: Address, number: StreamNumber, _ progress: ReceiptProgress, deliveredUpTo: StreamNumber = 0
        ) {
            self.user = user
            hasExpired = progress.expired.contains(number)
            isDelivered = !hasExpired && number <= max(progress.deliveredUpTo, deliveredUpTo)
            isRead = !hasExpired && number <= progress.readUpTo
            deliveredBy =
                isDelivered && number <= progress.deliveredUpTo ? progress.deliveredAt : 0
            readBy = isRead ? progress.readAt : 0
        }
    }

    /// All recipients, by name.
    public let readers: [Reader]

    /// Makes a status.
    public init(readers: [Reader]) {
        self.readers = readers
    }
}
