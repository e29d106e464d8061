import RoostCore

/// The numbers at the end of a stream that a device will never get, although another device of its account has them.
/// No later message tells of them, and their sender sees them as delivered.
public struct LostEnd: Equatable, Sendable {
    /// The numbers.
    public let numbers: LostNumbers
    /// For copies: the recipient and the stream of the originals.
    public private(set) var original: ReceiptTable.Key?

    /// `nil` if there are none. The recipient of a copy was in its body, so that loss waits until a receipt names one.
    public init?(of stream: InboundStream, _ key: StreamKey, for device: DeviceID, receipts: ReceiptTable) {
        if stream.lost.isEmpty, stream.missedUpTo == 0 { return nil }
        let last: StreamNumber = key.isCopy ? stream.top : stream.deliveredUpTo
        let first: StreamNumber = stream.lostFrom(before: last.next, for: device)
        guard first > 0, !stream.isHeldBack, last > stream.watermark(of: device),
            last > stream.pending.last?.number ?? 0
        else { return nil }
        numbers = LostNumbers(from: first, upTo: last)
        guard key.isCopy else { return }
        original = receipts.entries.keys.first {
            $0.stream.device == key.device && .copy(of: key.device, to: $0.reader, stream: $0.stream.stream) == key
        }
        if original == nil { return nil }
    }
}
