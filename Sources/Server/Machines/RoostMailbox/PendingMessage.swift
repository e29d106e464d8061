import RoostCore
import RoostServerCore

/// A message that some device of the mailbox has not stored yet, without its body, which stays in the log. Takes 48
/// bytes, and 16 more in the order of arrival, because a queue may be long.
public struct PendingMessage: Equatable, Sendable {
    /// The message's number in the stream.
    public let number: StreamNumber
    /// The first eight bytes of SHA-256 of the body. Distinguishes a retry from another message with the same number.
    public let bodyHash: UInt64
    /// When the sender's gateway received it. It orders the streams of a device, but nothing within one.
    public let sentAt: WallTime
    /// The length of the body in bytes.
    public internal(set) var bodyBytes: UInt32
    /// When it expires if no device has stored it.
    public internal(set) var expiry: MessageExpiry
    /// Where the log has the message; `nil` until it is durable.
    public var location: LogLocation?
    /// Whether other mailboxes share the log record. It is dead when none of them needs it.
    public var isShared = false
    /// The index of its author's share of the mailbox.
    var share = ShareTable.nowhere

    /// The message's size in the log's count of live and dead bytes.
    public var logBytes: UInt32 {
        bodyBytes + PendingMessage.headBytesEstimate
    }

    /// The approximate size of a message record's head and framing.
    public static let headBytesEstimate: UInt32 = 64
}
