import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// A receipt for the sender of a stream.
package struct ReceiptNotice: Equatable, Sendable {
    let sender: Address
    let key: StreamKey
    let reader: Address
    let deliveredUpTo: StreamNumber
    package let readUpTo: StreamNumber
    /// The withheld losses that the receipt covers.
    var expired = NumberRuns()
}

/// Delivery receipts for people who do not show their presence to everybody. A delivery receipt reveals that a device
/// is online: a sender could probe it with a reaction every second. So the person's gateway sends no such receipts. The
/// owners know the person's contacts and blocks, and send them to those who may know.
package struct HiddenReceipts: Sendable {
    private var notices: [ReceiptNotice] = []

    package init() {}

    /// Prepares a receipt after a device has stored something or the person has read it. Shared read receipts always go
    /// out. A new owner of the slot sends nothing before it has the account.
    package mutating func note(
        _ acknowledge: ReplicaRequest.Acknowledge, at index: Int, _ accounts: inout AccountTable,
        _ presence: inout PresenceRegistry
    ) {
        guard accounts[index].presence != nil else { return }
        let isRead = acknowledge.reader == .person && accounts[index].sharesReads
        guard !acknowledge.key.isCopy,
            isRead || presence.mayNotice(acknowledge.sender, of: acknowledge.user, &accounts),
            accounts[index].mailbox.consent.standing(of: acknowledge.sender) != .blocked
        else { return }
        notices.append(
            ReceiptNotice(
                sender: acknowledge.sender, key: acknowledge.key, reader: acknowledge.user,
                deliveredUpTo: acknowledge.upTo, readUpTo: isRead ? acknowledge.upTo : 0))
        guard accounts[index].hasWithheld else { return }
        notices[notices.count - 1].expired = accounts.withheld(
            acknowledge.key, from: acknowledge.sender, to: acknowledge.user, upTo: acknowledge.upTo)
    }

    /// Removes and returns the receipts prepared since the last call.
    package mutating func take() -> [ReceiptNotice] { notices.isEmpty ? [] : exchange(&notices, with: []) }
}
