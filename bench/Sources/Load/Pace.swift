import RoostCore

/// Messages that are due at fixed times, independent of the server. They are spread evenly over all pairs.
///
/// Latency is counted from the time when a message was due. So a stalled server cannot delay the messages that would
/// reveal the stall (coordinated omission).
struct Pace: Sendable {
    /// The time when the first message of pair 0 is due, in nanoseconds of uptime.
    let start: UInt64
    let messagesPerSecond: Int
    let pairs: Int

    /// The time when message `number` of a pair is due.
    func due(_ number: StreamNumber, of pair: Int) -> UInt64 {
        let position = number.previous.rawValue * UInt64(pairs) + UInt64(pair)
        let (seconds, rest) = position.quotientAndRemainder(dividingBy: UInt64(messagesPerSecond))
        return start + seconds * 1_000_000_000 + rest * 1_000_000_000 / UInt64(messagesPerSecond)
    }

    /// The number of messages of a pair that are due at a time.
    func dueCount(of pair: Int, at now: UInt64) -> StreamNumber {
        guard now >= start else { return 0 }
        let (seconds, rest) = (now - start).quotientAndRemainder(dividingBy: 1_000_000_000)
        let positions = seconds * UInt64(messagesPerSecond) + rest * UInt64(messagesPerSecond) / 1_000_000_000
        return positions >= UInt64(pair) ? StreamNumber(clamping: (positions - UInt64(pair)) / UInt64(pairs) + 1) : 0
    }
}
