import RoostCore
import RoostFrames

/// A rule of backups and restores that is broken on purpose, to prove that the checks notice it.
public enum RestoreMutant: String, CaseIterable, Sendable {
    /// A backup has no waiting messages of active accounts.
    case savedWithoutMessages = "saved-without-messages"
    /// The versions and numbers of groups do not follow the clock.
    case groupsRepeatNumbers = "groups-repeat-numbers"
    /// People come in before the accounts are written.
    case openedEarly = "opened-early"
    /// The other regions do not learn of the restored one.
    case linkedOneWay = "linked-one-way"
    /// A sender that is ahead keeps its stream.
    case streamKept = "stream-kept"
    /// A receipt also counts the next message as delivered.
    case receiptAhead = "receipt-ahead"
    /// A member's position on the new stream covers the old one.
    case positionCoversLost = "position-covers-lost"

    /// What a client gets in place of a frame, once a region has been restored.
    func tamper(with frame: ServerFrame) -> ServerFrame {
        switch (self, frame) {
        case (.streamKept, .error(var error)) where error.code == .sequenceGap:
            error.expected = error.number
            return .error(error)
        case (.receiptAhead, .receipt(var receipt)):
            receipt.deliveredUpTo = receipt.deliveredUpTo.next
            return .receipt(receipt)
        case (.positionCoversLost, .groupReceipt(let group, var progress)):
            progress.delivered = Array(progress.delivered.prefix(1))
            return .groupReceipt(group: group, progress)
        default:
            return frame
        }
    }
}
