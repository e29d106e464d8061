import RoostCore

/// Data of which no node has a whole copy, as far as the node that found it can name it.
public struct DataLoss: Equatable, Sendable {
    /// Why it is lost.
    public enum Cause: String, Sendable {
        /// A part of the log cannot be read.
        case damagedLog
        /// A majority of the owners was given up with `roost forget --accept-loss`.
        case lostOwners
        /// A stored file cannot be read.
        case damagedFile
    }

    /// Waiting messages of one sender for one recipient. Either may be a group.
    public struct Messages: Equatable, Sendable {
        /// Who wrote them.
        public let sender: Address
        /// Whose mailbox held them.
        public let recipient: Address
        /// How many.
        public let count: UInt64

        /// Creates an entry.
        public init(sender: Address, recipient: Address, count: UInt64) {
            (self.sender, self.recipient, self.count) = (sender, recipient, count)
        }
    }

    /// Why it is lost.
    public let cause: Cause
    /// The damaged segments of the log.
    public var segments: Set<UInt32> = []
    /// Users, groups and claims whose records are gone, with all that waited for them.
    public var accounts: [Address] = []
    /// The messages that are known to be gone.
    public var messages: [Messages] = []
    /// Slots that lost records of which nothing is known: any account, message or change in them may be gone.
    public var unknownSlots: [Slot] = []
    /// The ids of lost files.
    public var files: [String] = []

    /// Creates a loss of nothing.
    public init(cause: Cause) {
        self.cause = cause
    }

    /// Whether nothing was lost.
    public var isEmpty: Bool { accounts.isEmpty && messages.isEmpty && unknownSlots.isEmpty && files.isEmpty }
}
