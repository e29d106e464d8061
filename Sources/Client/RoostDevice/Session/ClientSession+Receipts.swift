import RoostCore
import RoostFrames

extension ClientSession {
    /// The minimum time between two `receiptsKnown` frames.
    public static let receiptsPause = TimeSpan.seconds(1)

    /// Somebody has received or read more messages of this user, from this device or another.
    mutating func handle(_ receipt: StreamReceipt, now: Instant, into actions: inout [Action]) {
        if receipt.key.device == device {
            raise(to: .delivered, receipt.reader, receipt.key.stream, upTo: receipt.deliveredUpTo, into: &actions)
            raise(to: .read, receipt.reader, receipt.key.stream, upTo: receipt.readUpTo, into: &actions)
            end(receipt.expired, receipt.reader, receipt.key.stream, into: &actions)
        }
        if let index = receiptsDue.firstIndex(where: { $0.key == receipt.key && $0.reader == receipt.reader }) {
            let due = receiptsDue[index]
            receiptsDue[index].deliveredUpTo = max(due.deliveredUpTo, receipt.deliveredUpTo)
            receiptsDue[index].readUpTo = max(due.readUpTo, receipt.readUpTo)
            _ = receiptsDue[index].expired.formUnion(receipt.expired)
        } else {
            receiptsDue.append(receipt)
        }
        if receiptsDueAt == nil { receiptsDueAt = now + ClientSession.receiptsPause }
    }

    /// Reports which receipts are stored, at most once a second. The node repeats receipts that were not reported
    /// before a disconnect.
    mutating func sendReceiptsKnown(now: Instant, into actions: inout [Action]) {
        guard let dueAt = receiptsDueAt, now >= dueAt else { return }
        let receipts = Array(receiptsDue.prefix(Limits.receiptsKnownMax))
        receiptsDue.removeFirst(receipts.count)
        receiptsDueAt = receiptsDue.isEmpty ? nil : now + ClientSession.receiptsPause
        // The ticks must be on disk first: nobody repeats them later.
        actions.append(.save)
        actions.append(.write(.receiptsKnown(receipts)))
    }
}
