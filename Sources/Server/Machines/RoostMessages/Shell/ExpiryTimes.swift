import RoostCore

/// The times by which a node deletes what has expired. A jump of the clock reaches them late.
public struct ExpiryTimes: Sendable {
    /// The content of the file `clock`.
    public struct Memory: Codable, Equatable, Sendable {
        let data: TrustedTime.Memory?
        let messages: TrustedTime.Memory?
    }

    /// A message that is due by the clock alone is neither dropped nor delivered. Later ones of its stream wait behind
    /// it, so this wait is short.
    public static let messageWaitMax = TimeSpan.seconds(600)

    /// For everything but messages.
    public private(set) var data: TrustedTime
    /// For messages with a lifetime.
    public private(set) var messages: TrustedTime

    /// Continues from a memory, if there is one.
    public init(_ memory: Memory?, wait: TimeSpan, now: Instant) {
        data = TrustedTime(memory?.data, wait: wait, now: now)
        messages = TrustedTime(memory?.messages, wait: min(wait, ExpiryTimes.messageWaitMax), now: now)
    }

    /// What a restart needs.
    public var memory: Memory { Memory(data: data.memory, messages: messages.memory) }

    /// Takes a reading of the clock. Returns the times to believe.
    @discardableResult
    public mutating func follow(_ clock: WallTime, now: Instant) -> (data: WallTime, messages: WallTime) {
        (data.follow(clock, now: now), messages.follow(clock, now: now))
    }

    /// Whether a message has expired if the clock is right, and has not if the clock is wrong.
    public func isUndecided(_ expiry: MessageExpiry, at clock: WallTime, now: Instant) -> Bool {
        expiry.isDue(wallTime: clock) && !expiry.isDue(wallTime: messages.time(for: clock, now: now))
    }
}
