import RoostMessages

/// Messages and receipts, stored in mailboxes on the owners of each slot.
public protocol MailboxService: Sendable {
    /// Sends a request to a mailbox. It returns within seconds, even when the owners do not answer.
    func ask(_ request: MailboxRequest) async -> MailboxAnswer
}
