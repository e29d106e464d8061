import RoostCore
import RoostMessages
import RoostServerCore

extension ShardMachine {
    /// The mailboxes of a slot in which messages wait, the fullest first. It loads no account. It is `mutating` for the
    /// same reason as ``nextDeadline``.
    public mutating func fullestMailboxes(in slot: Slot) -> [MailboxSize] {
        replica.mailboxSizes(in: slot).sorted { $0.messages > $1.messages }
    }

    /// Whether a record inside the bundle at this location is still needed.
    public func isLive(
        _ item: AccountBundle.Item, inBundleOf whole: Address, slot: Slot, at location: LogLocation
    ) -> Bool {
        guard let row = replica.bundle(of: whole, in: slot), row.location == location else { return false }
        guard !row.isIdle else { return true }
        switch item.body {
        case .none: return isLive(item.record, at: .inBundle())
        case .inside(let range): return isLive(item.record, at: .inBundle(range))
        case .outside(let place, _): return isLive(item.record, at: place)
        }
    }
}
