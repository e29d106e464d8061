import RoostCore

/// Orders the sessions of one device: the higher number replaces the lower one.
@frozen
public struct SessionNumber: SerialNumber {
    /// The plain number.
    public let rawValue: UInt64

    /// Wraps a number that needs no check.
    @inlinable public init(unchecked rawValue: UInt64) { self.rawValue = rawValue }

    /// The number that a session tries first. It takes a higher one if an owner knows a later session.
    package init(startedAt time: WallTime) { rawValue = time.milliseconds }

    /// When the session started, or a little later.
    package var startedAt: WallTime { WallTime(clamping: rawValue) }

    /// The number of a session that starts at the latest possible time.
    @inlinable public static var highest: SessionNumber { SessionNumber(unchecked: Limits.wallMillisecondsMax) }
}
