import RoostEncryption

/// All that an author's device knows of a message that is `sent`. The mark follows from it.
public struct Fate: Equatable, Sendable {
    /// How far a message has come.
    public enum Tick: Int, Comparable, Sendable {
        /// The nodes have it.
        case sent
        /// A device of each reader has opened it.
        case delivered
        /// Each reader has seen it.
        case read

        /// Compares the progress.
        public static func < (left: Tick, right: Tick) -> Bool { left.rawValue < right.rawValue }
    }

    /// Why a reader does not have a message.
    public enum Reason: String, Sendable {
        /// Its lifetime ended on the nodes.
        case expired
        /// The reader's mailbox had no room for a message of a group.
        case leftOut
        /// The nodes have said that the reader's account was deleted.
        case accountDeleted
        /// The nodes have dropped it, and no reason is known. It may have been blocked, or lost with a disk.
        case dropped
        /// It was encrypted for devices that the reader has lost.
        case newIdentity
        /// No device of the reader could open it.
        case unreadable
    }

    /// What the author sees.
    public enum Mark: Equatable, Sendable {
        /// The message is on its way, or has arrived.
        case tick(Tick)
        /// These readers, sorted by name, will not get it. The reason is that of at least one of them.
        case lost(Reason, readers: [String])
    }

    /// The position of the readers in the message's stream, by the nodes' receipts.
    public var receipts = Tick.sent
    /// The readers for whom the nodes have dropped the message.
    public var dropped: Set<String> = []
    /// The highest report of each reader.
    public var reports: [String: Report.State] = [:]
    /// Whether a device has ever reported the message as lost. Its `read` may then cover a line without the text.
    public var wasGivenUp = false
    /// The readers whose new identity became known after the message was sent.
    public var newIdentities: Set<String> = []
    /// Whether the message went to a group.
    public var isInGroup = false
    /// Whether a damaged disk has destroyed the message of a group.
    public var isDestroyed = false
    /// Whether the message has a lifetime that has ended.
    public var hasExpired = false
    /// Whether the nodes have said that the account to which the message went is gone. No receipt says that.
    public var isAccountDeleted = false

    /// Creates the fate of a message of which nothing is known.
    public init() {}

    /// The mark. A tick that was `shown` stays while a repair runs: another device may have caused it.
    public func mark(after shown: Tick) -> Mark {
        let lost = reports.filter { $1 == .lost || $1 == .waiting && newIdentities.contains($0) }.keys
        let readers = dropped.union(lost).sorted()
        if !dropped.isEmpty {
            let other: Reason = isInGroup && !isDestroyed ? .leftOut : isAccountDeleted ? .accountDeleted : .dropped
            return .lost(hasExpired ? .expired : other, readers: readers)
        }
        if !lost.isEmpty {
            return .lost(newIdentities.isDisjoint(with: lost) ? .unreadable : .newIdentity, readers: readers)
        }
        let limit: Tick = reports.values.contains(.waiting) ? .sent : wasGivenUp ? .delivered : .read
        return .tick(max(shown, min(receipts, limit)))
    }
}
