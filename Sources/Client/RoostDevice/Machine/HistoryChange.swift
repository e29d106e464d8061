import RoostCore
import RoostEncryption
import RoostFrames

/// A change of what the person sees.
public enum HistoryChange: Equatable, Sendable {
    /// A draft has its id and its place in this device's stream. Both can change until it is `sent`.
    /// A message that is sent again after a restore gets a new place.
    case encrypted(DraftID, MessageID, StreamKey, StreamNumber)
    /// A draft is on the disks of a majority. `at` is the time that readers see; `nil` if the nodes did not tell it.
    case sent(DraftID, MessageID, at: WallTime?)
    /// A draft will never be sent.
    case refused(DraftID, ErrorCode, text: String)
    /// A message that a restore may have lost cannot be sent again.
    case notSentAgain(MessageID, Address)
    /// A message that is sent again has not taken its new place, so receipts for that place do not count.
    case unplaced(MessageID)
    /// A person has lost their devices, and a block or a restore may have dropped their reports.
    case beyondRepair(UserName, upTo: WallTime)
    /// A message has come again after a restore, from the time of a block. Show nothing, unless another device tells
    /// that the block had ended by then.
    case refusedCopy(from: UserName, firstSentAt: WallTime)
    /// The person has agreed to an identity that these groups have left out so far.
    case identityAccepted(UserName, groups: [Address])
    /// A message of this device has come back, from a group or as a note to oneself. This can precede `sent`.
    case echo(MessageID, Incoming.Place)
    /// The ticks of a stream of this account, from this device or another. They only rise. They can precede `sent` and
    /// the copies of another device's messages.
    case receipt(StreamReceipt)
    /// The ticks of a watched group, by the numbers of delivery.
    case groupReceipt(Address, GroupProgress)
    /// What has become of messages on a device. Reports about own messages belong to their ``Fate``. If this account
    /// has reported a message, call ``DeviceMachine/reportOpened(_:in:)`` as soon as the history has had it.
    case report(Report, by: UserName, in: Address)
    /// Somebody has a new identity. Show it in the conversation with them, and in these groups.
    case newIdentity(UserName, groups: [Address])

    /// Keep this message of somebody else, or of another own device. It replaces a `waiting` or `lost` line with its
    /// id. Ignore it if the history has had a message with this id.
    case show(EncryptedSession.Message, isRead: Bool)
    /// Show "waiting for this message", unless the history has had this id.
    case waiting(Incoming.Place, MessageID)
    /// Show nothing yet, because the account has seen the message elsewhere. If it is repaired, it belongs here.
    case keepPlace(Incoming.Place, MessageID)
    /// Show "could not be read: ask the sender to send it again", unless the history has had the message itself.
    case lost(Incoming.Place, MessageID)
    /// The nodes have dropped messages of a conversation before this device got them.
    case missed(in: Address, count: UInt64)
    /// The nodes have dropped a message before any device got it, or its lifetime ended before this one did.
    case expired(Incoming.Delivery, sentAt: WallTime)
    /// A group has changed. `body` is the event's JSON.
    case groupEvent(Incoming.Delivery, body: [UInt8], sentAt: WallTime)
    /// On another device, the person has read a stream up to this message.
    case readElsewhere(Incoming.Delivery)
    /// Tell the person.
    case notice(EncryptedSession.Notice)
}
