import RoostCore
import RoostMailbox

extension SimulationOptions {
    /// The limits of a mailbox, in total and for each author.
    var mailboxLimits: MailboxLimits {
        var limits = MailboxLimits()
        if mailboxMessages > 0 {
            let share = mailboxMessages / 4
            limits.whole.messages = mailboxMessages
            limits.contact.messages = share
            limits.stranger.messages = share
            limits.strangers.messages = 2 * share
        }
        if laggingMessages > 0 { limits.lagging.messages = laggingMessages }
        if gapSeconds > 0 { limits.gapPatience = .seconds(UInt64(gapSeconds)) }
        return limits
    }

    /// The lifetime of a message. Only some messages have one; 0 means none.
    func lifetime(from: Int, to: Int, number: StreamNumber) -> UInt32 {
        let mix = UInt64(from) * 7 + UInt64(to) * 13 + number.rawValue * 31
        guard lifetimeSeconds > 0, mix % 3 != 0 else { return 0 }
        return UInt32(1 + mix % UInt64(lifetimeSeconds))
    }

    /// A message as it was sent.
    package func content(from: Int, to: Int, number: StreamNumber) -> MessageContent {
        MessageContent(
            MessageHeader(lifetimeSeconds: lifetime(from: from, to: to, number: number)),
            body: Person.body(from: from, to: to, number: number))
    }

    /// Whether a node may have died before it could report an expiry, or a disk was lost with the record of it.
    var hasLosses: Bool {
        crashes + crashesAll + wipes + bitRots + lostMajorities + restores + clones + ringChanges + ruins + shrinks > 0
    }
}
