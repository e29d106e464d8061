import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

extension ShardMachine {
    /// The mailboxes of a slot in which messages wait, the fullest first. It loads no account.
    public func fullestMailboxes(in slot: Slot) -> [MailboxSize] {
        replica.mailboxSizes(in: slot).sorted { $0.messages > $1.messages }
    }
}

extension ReplicaMachine {
    fileprivate func mailboxSizes(in slot: Slot) -> [MailboxSize] {
        var sizes: [MailboxSize] = []
        for row in bundles.rows(of: slot) where row.isIdle && row.summary.messages > 0 {
            let (messages, bytes): (Int, Int) = (Int(row.summary.messages), Int(row.summary.messageBytes))
            sizes.append(MailboxSize(user: row.whole, messages: messages, bytes: bytes, oldestSentAt: nil))
        }
        for user in accounts.users(of: slot) {
            guard let index = accounts.index(of: user), accounts[index].mailbox.pendingMessages > 0 else {
                continue
            }
            let mailbox: Mailbox = accounts[index].mailbox
            let oldest: WallTime? = mailbox.streams.values.compactMap { stream in
                stream.pending.first { $0.number > stream.fullyAckedUpTo }?.sentAt
            }.min()
            sizes.append(
                MailboxSize(
                    user: user, messages: mailbox.pendingMessages, bytes: mailbox.pendingBytes, oldestSentAt: oldest))
        }
        return sizes
    }
}
