import RoostCore
import RoostMessages

/// What a gateway does differently after a jump of the clock.
extension GatewayMachine {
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
