import RoostCore

extension InboundStream {
    /// The last numbers, if a device will never get them although another device of its account has them. No later
    /// message tells of them, and their sender sees them as delivered.
    ///
    /// Lost copies wait for the next one: a client of release 0.7 would ack their notice and show nothing.
    public func lostEnd(_ key: StreamKey, for device: DeviceID) -> LostNumbers? {
        if key.isCopy || lost.isEmpty && missedUpTo == 0 { return nil }
        let first: StreamNumber = lostFrom(before: deliveredUpTo.next, for: device)
        guard first > 0, !isHeldBack, deliveredUpTo > max(watermark(of: device), pending.last?.number ?? 0) else {
            return nil
        }
        return LostNumbers(from: first, upTo: deliveredUpTo)
    }
}
