import RoostCore
import RoostMessages

/// A gateway's time of day, and what it does differently after a jump of the clock.
struct GatewayClock: Sendable {
    /// The wall clock at the latest client input. Numbers sessions, so that a later connection outranks an earlier one.
    private(set) var wallTime: WallTime = 0
    private var expiryTimes: ExpiryTimes?

    mutating func raise(to time: WallTime) { wallTime = max(wallTime, time) }

    mutating func adopt(_ times: ExpiryTimes, clock: WallTime) {
        expiryTimes = times
        // Client input only raises it, so it would stay ahead after the clock is put right.
        if wallTime > clock + TrustedTime.jumpMin { wallTime = clock }
    }

    /// The time by which devices are idle.
    func visitTime(now: Instant) -> WallTime { expiryTimes?.data.time(for: wallTime, now: now) ?? wallTime }

    /// Whether a reader must wait until this message has expired or the clock is put right.
    func isWithheld(_ body: [UInt8], sentAt: WallTime, now: Instant) -> Bool {
        let expiry: MessageExpiry = MessageContent.expiry(of: body, sentAt: sentAt)
        return expiry != .never && expiryTimes?.isUndecided(expiry, at: wallTime, now: now) == true
    }
}
