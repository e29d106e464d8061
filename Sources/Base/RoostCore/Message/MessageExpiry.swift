/// When an undelivered message expires, by the clocks of the nodes that store it.
///
/// Clocks decide only when a message expires. Its number stays until every device has stored the expiry notice.
public struct MessageExpiry: Hashable, Comparable, Sendable {
    /// Seconds since 1970; 0 if the message never expires, the maximum if it has expired.
    public let seconds: UInt32

    /// Creates an end from its value in the log.
    public init(seconds: UInt32) {
        self.seconds = seconds
    }

    /// The message never expires.
    public static let never = MessageExpiry(seconds: 0)
    /// The message has expired, and its content is an expiry notice.
    public static let expired = MessageExpiry(seconds: .max)

    /// The end of a message that was sent at this time and has this lifetime; ``never`` for a lifetime of 0.
    public init(sentAt: WallTime, lifetimeSeconds: UInt32) {
        let end = sentAt.seconds + UInt64(lifetimeSeconds) + 1
        let last = MessageExpiry.expired.seconds - 1
        seconds = lifetimeSeconds == 0 ? 0 : min(UInt32(clamping: end), last)
    }

    /// Whether the message has not expired yet but will.
    public var isAhead: Bool { self != .never && self != .expired }

    /// Whether the message must expire now.
    public func isDue(wallTime: WallTime) -> Bool {
        isAhead && UInt64(seconds) <= wallTime.seconds
    }

    /// Sorts by time.
    public static func < (left: MessageExpiry, right: MessageExpiry) -> Bool { left.seconds < right.seconds }
}
