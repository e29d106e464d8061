import RoostCore
import RoostServerCore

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
        guard let place = streams.index(forKey: key), let index = streams.values[place].index(of: number) else {
            return false
        }
        let old = streams.values[place].pending[index]
        freed.add(old)
        streams.values[place].pending[index].bodyBytes = UInt32(bodyBytes)
        streams.values[place].pending[index].expiry = .expired
        streams.values[place].pending[index].location = location
        streams.values[place].pending[index].isShared = false
        let dropped = Int(old.bodyBytes) - bodyBytes
        shorten(number, by: dropped, at: place)
        doNotCount(key, number: number)
        heldBytes -= dropped
        if number <= streams.values[place].fullyAckedUpTo { fullyAckedBytes -= dropped }
        return true
    }
}
