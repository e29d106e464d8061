import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Receipts: each of the sender's devices learns how far readers are. It gets a receipt again at every subscription
/// until it says that it knows it.
///
/// The receipt's log record also says which devices know it. A record is written each time the maxima rise, with the
/// knowledge at that time. Later knowledge waits for the next record, or at most for ``receiptPause``. A crash can lose
/// that much of it, and some receipts are then sent twice.
extension ReplicaMachine {
    /// How long the knowledge of a device may be only in memory.
    static let receiptPause = TimeSpan.seconds(60)

    /// Handles a receipt from a reader's gateway.
    mutating func apply(_ receipt: ReplicaRequest.Receipt, slot: Slot, into actions: inout [ShardAction]) {
        let index = enter(receipt.user, of: slot)
        if accounts[index].accountState.isDeleted { return }
        guard let merged = merge(receipt, of: slot, isFresh: true, into: &actions) else { return }
        log.logMark(.receipt(merged), slot: slot, &accounts, into: &actions)
    }

    /// Merges a receipt from a gateway or another owner, and sends the sessions what is new.
    /// - Returns: the merged receipt, to be logged; `nil` if it contained nothing new.
    mutating func merge(
        _ receipt: ReplicaRequest.Receipt, of slot: Slot, isFresh: Bool = false, into actions: inout [ShardAction]
    ) -> ReplicaRequest.Receipt? {
        let index = enter(receipt.user, of: slot)
        let key = ReceiptTable.Key(stream: receipt.key, reader: receipt.reader)
        let withholding = accounts[index].isOfWithheld ? receipt.user.withholdingUser : nil
        if let withholding, accounts[withholding]?.accountState.isDeleted == true { return nil }
        let rise = accounts[index].store(receipt.progress, as: key, isFresh: isFresh, freed: &freed)
        guard rise.isAny else { return nil }
        if let withholding, let lowest = receipt.progress.expired.runs.first?.from {
            losses.releaseWithheld(
                receipt.key, from: receipt.reader, to: withholding, above: lowest.previous, &accounts, &presence)
        }
        if receipt.user.isGroup { presence.noteChange(of: receipt.user) }
        accounts[index].tellReceipt(key, after: rise, slot: slot, into: &actions)
        return log.latest(receipt, &accounts)
    }

    /// Notes which receipts a device knows.
    mutating func apply(_ known: ReplicaRequest.ReceiptsKnown) {
        guard let index = accounts.index(of: known.user),
            accounts[index].mailbox.devices.contains(known.device)
        else { return }
        for receipt in known.receipts {
            let isNew = accounts[index].mailbox.receipts.learn(
                .init(stream: receipt.key, reader: receipt.reader),
                .init(
                    device: known.device, deliveredUpTo: receipt.deliveredUpTo, readUpTo: receipt.readUpTo,
                    expired: receipt.expired.count))
            if isNew { log.noteUnlogged(.receipt(known.user, receipt.key, reader: receipt.reader)) }
        }
    }
}
