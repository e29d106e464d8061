/// Something that a program has yet to hear of. It is stored by ``UpdateLog``.
package struct Update: Sendable {
    package typealias Message = RoostClient.Message

    package enum Kind: Codable, Equatable, Sendable {
        /// The message has arrived, or has turned out to be something else.
        case message
        /// An edit or a deletion. For a listener also any other change.
        case changed
        /// `time` is in milliseconds since 1970.
        case reaction(by: String, old: String?, new: String?, time: Int64)
        /// An own message will not reach all its readers.
        case lost
        /// The same for a message that had disappeared here. A line with another id stands for it.
        case vanished(id: Message.ID)
        /// The same for an alert that never became a message, or a file that a reader cannot get.
        case unsent(conversation: String, reason: String)
        case notice(RoostClient.Notice)
    }

    package let id: Int64
    package let kind: Kind
    /// As it is now; `nil` for a notice, and for what was never a message.
    package let message: Message?
}

extension RoostClient.Message {
    /// Whether another device of this account has written it to the account itself.
    package var isNoteFromElsewhere: Bool { isOwn && !isFromThisDevice && conversation == author }

    /// Whether a program would see no difference. Ticks and read marks do not count.
    package func looksLike(_ other: Self) -> Bool {
        body == other.body && reactions == other.reactions && note == other.note
    }
}
