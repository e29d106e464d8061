import OrderedCollections
import RoostCore
import RoostFrames
import RoostServerCore

extension SessionMachine {
    /// Reports to the client how far a reader has got with a stream of one of the user's devices.
    public mutating func receipt(_ receipt: StreamReceipt, into actions: inout [SessionAction]) {
        guard isAuthenticated else { return }
        actions.append(.frame(.receipt(receipt)))
    }

    /// The user has read a stream up to here. The client is told unless it reported this itself.
    public mutating func seenElsewhere(
        _ key: StreamKey, from sender: Address, upTo: StreamNumber, into actions: inout [SessionAction]
    ) {
        guard isAuthenticated, reportedReads[key] ?? 0 < upTo else { return }
        actions.append(.frame(.read(from: sender, key, upTo: upTo)))
    }

    /// Records a `read` from the client. For a forgotten stream, the client may be told what it reported itself.
    mutating func noteRead(_ key: StreamKey, upTo: StreamNumber) {
        if reportedReads[key] == nil, reportedReads.count >= SessionMachine.reportedReadsMax {
            reportedReads.removeFirst()
        }
        reportedReads[key] = max(reportedReads[key] ?? 0, upTo)
    }

    /// How many conversations with reads are remembered per connection.
    private static let reportedReadsMax = 256

    /// The device reports which receipts it has stored. Claiming too many harms only this device: it is not sent those
    /// again.
    mutating func receivedReceiptsKnown(
        _ receipts: [StreamReceipt], now: Instant, into actions: inout [SessionAction]
    ) {
        if let wait = receiptsKnownBucket.take(Limits.receiptsKnownRate, now: now) {
            return refuse(SessionMachine.rateLimited("receiptsKnown", wait), into: &actions)
        }
        guard receipts.count <= Limits.receiptsKnownMax else {
            return refuse(
                .init(.badFrame, "\(receipts.count) receipts: the limit is \(Limits.receiptsKnownMax)"), into: &actions)
        }
        guard !receipts.isEmpty else { return }
        actions.append(.receiptsKnown(receipts))
    }
}
