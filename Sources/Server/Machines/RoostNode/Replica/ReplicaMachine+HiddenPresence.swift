import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Delivery receipts for people who do not show their presence to everybody. A delivery receipt reveals that a device
/// is online: a sender could probe it with a reaction every second. So the person's gateway sends no such receipts. The
/// owners know the person's contacts and blocks, and send them to those who may know.
extension ReplicaMachine {
    /// A receipt for the sender of a stream.
    struct Notice: Equatable, Sendable {
        let sender: Address
        let key: StreamKey
        let reader: Address
        let deliveredUpTo: StreamNumber
        let readUpTo: StreamNumber
        /// The withheld losses that the receipt covers.
        var expired = NumberRuns()
    }

    /// Whether the sender may learn when one of the user's devices stores a message. The condition is the same as for
    /// seeing the user's presence. For a group, everybody must be allowed to see it.
    mutating func mayNotice(_ sender: Address, of user: Address) -> Bool {
        guard let index = entries.index(forKey: user) else { return false }
        guard !entries.values[index].isOpen else { return true }
        guard !sender.isGroup else { return entries.values[index].presence == .everyone }
        return presenceRule(of: user).maySee(sender)
    }

    /// Prepares a receipt after a device has stored something or the person has read it. Shared read receipts always go
    /// out. A new owner of the slot sends nothing before it has the account.
    mutating func noteHidden(_ acknowledge: ReplicaRequest.Acknowledge, at index: Int) {
        guard entries.values[index].presence != nil else { return }
        let isRead = acknowledge.reader == .person && entries.values[index].sharesReads
        guard !acknowledge.key.isCopy, isRead || mayNotice(acknowledge.sender, of: acknowledge.user),
            entries.values[index].mailbox.consent.standing(of: acknowledge.sender) != .blocked
        else { return }
        notices.append(
            Notice(
                sender: acknowledge.sender, key: acknowledge.key, reader: acknowledge.user,
                deliveredUpTo: acknowledge.upTo, readUpTo: isRead ? acknowledge.upTo : 0))
        guard entries.values[index].hasWithheld else { return }
        let lost = withheld(acknowledge.key, from: acknowledge.sender, to: acknowledge.user, upTo: acknowledge.upTo)
        notices[notices.count - 1].expired = lost
    }

    /// Removes and returns the receipts prepared since the last call.
    mutating func takeNotices() -> [Notice] {
        guard !notices.isEmpty else { return [] }
        defer { notices = [] }
        return notices
    }

    /// Tells the user's sessions this owner's view of the privacy settings.
    mutating func sendSettings(at index: Int, wasOpen: Bool, into actions: inout [ShardAction]) {
        let entry = entries.values[index]
        if entry.isOpen, !wasOpen, !entry.subscriptions.isEmpty { recentlyOpened.insert(entries.keys[index]) }
        for subscription in entry.subscriptions {
            reply(
                .settingsChanged(sharesReads: entry.sharesReads, isOpen: entry.isOpen), token: subscription.session,
                to: subscription.gateway, into: &actions)
        }
    }
}
