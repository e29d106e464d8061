import RoostCore

/// Expiring messages. A message that no device has stored by its expiry is replaced by an expiry notice with the same
/// number. Streams therefore have no gaps, and merging two replicas does not depend on their clocks.
extension Mailbox {
    /// A message that must expire now.
    public struct Expiring: Equatable, Sendable {
        /// The stream.
        public let key: StreamKey
        /// The sender.
        public let sender: Address
        /// The message.
        public let message: PendingMessage
    }

    /// Returns durable messages that are due.
    /// - Parameters:
    ///   - wallTime: the time of day.
    ///   - limit: the maximum number of messages.
    /// - Returns: the messages, and the earliest expiry among all others.
    public func expiring(wallTime: WallTime, limit: Int) -> (due: [Expiring], next: MessageExpiry?) {
        var due: [Expiring] = []
        var next: MessageExpiry?
        for key in streams.keys.sorted() {
            guard let stream = streams[key] else { continue }
            for message in stream.pending where message.expiry.isAhead {
                if message.expiry.isDue(wallTime: wallTime), message.location != nil, due.count < limit {
                    due.append(Expiring(key: key, sender: stream.sender, message: message))
                } else {
                    next = min(next ?? message.expiry, message.expiry)
                }
            }
        }
        return (due, next)
    }

    /// Replaces a message by its expiry notice, which the log has at `location`. Also used when the notice has moved
    /// within the log.
    /// - Returns: whether the message is still held. If not, the notice is not needed.
    public mutating func expire(
        _ key: StreamKey, number: StreamNumber, bodyBytes: Int, location: LogLocation, freed: inout FreedSpace
    ) -> Bool {
        var dropped: Int?
        var isFullyAcked = false
        let place = modifyStream(key) { stream in
            let index = stream.position(of: number)
            guard index < stream.pending.count, stream.pending[index].number == number else { return }
            let old = stream.pending[index]
            freed.add(old)
            dropped = Int(old.bodyBytes) - bodyBytes
            isFullyAcked = number <= stream.fullyAckedUpTo
            stream.pending[index].bodyBytes = UInt32(bodyBytes)
            stream.pending[index].expiry = .expired
            stream.pending[index].location = location
            stream.pending[index].isShared = false
        }
        guard let place, let dropped else { return false }
        shorten(number, by: dropped, at: place)
        doNotCount(key, number: number)
        heldBytes -= dropped
        if isFullyAcked { fullyAckedBytes -= dropped }
        return true
    }
}
