/// A time on a wall clock, in milliseconds since 1970; 0 means none.
///
/// Unlike an ``Instant`` it can be stored and sent, but clocks differ and can go back.
@frozen
public struct WallTime: BoundedNumber {
    /// Milliseconds since 1970.
    public let milliseconds: UInt64

    /// Wraps milliseconds that need no check.
    @inlinable public init(unchecked rawValue: UInt64) { milliseconds = rawValue }

    /// The year 2527: ``Limits/wallMillisecondsMax``.
    @inlinable public static var highest: WallTime { WallTime(unchecked: Limits.wallMillisecondsMax) }

    /// The same as ``milliseconds``.
    @inlinable public var rawValue: UInt64 { milliseconds }

    /// Whole seconds since 1970.
    @inlinable public var seconds: UInt64 { milliseconds / 1000 }

    /// The time `span` later, at most ``highest``.
    @inlinable
    public static func + (time: WallTime, span: TimeSpan) -> WallTime {
        WallTime(clamping: min(time, .highest).milliseconds &+ span.nanoseconds / 1_000_000)
    }

    /// The time `span` earlier, at least 0.
    @inlinable
    public static func - (time: WallTime, span: TimeSpan) -> WallTime {
        WallTime(unchecked: time.milliseconds &- min(time.milliseconds, span.nanoseconds / 1_000_000))
    }

    /// The time from `earlier` to this one; zero if `earlier` is later.
    @inlinable
    public func since(_ earlier: WallTime) -> TimeSpan {
        .milliseconds(self > earlier ? min(milliseconds &- earlier.milliseconds, Limits.wallMillisecondsMax) : 0)
    }
}
