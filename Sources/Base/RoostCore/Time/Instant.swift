/// A point in time on this process's monotonic clock, in nanoseconds since an arbitrary origin.
///
/// Machines get it as `now:` and never read a clock. Instants of different processes cannot be compared.
@frozen
public struct Instant: Comparable, Hashable, Sendable {
    /// Nanoseconds since the origin.
    public var nanoseconds: UInt64

    /// Creates the instant `nanoseconds` after the origin.
    @inlinable
    public init(nanoseconds: UInt64) {
        self.nanoseconds = nanoseconds
    }

    /// The origin of the clock.
    public static let zero = Instant(nanoseconds: 0)

    /// A deadline that never arrives.
    public static let distantFuture = Instant(nanoseconds: .max)

    /// Sorts earlier instants first.
    @inlinable
    public static func < (left: Instant, right: Instant) -> Bool {
        left.nanoseconds < right.nanoseconds
    }

    /// The instant `span` later, at most ``distantFuture``.
    @inlinable
    public static func + (instant: Instant, span: TimeSpan) -> Instant {
        let (sum, overflow) = instant.nanoseconds.addingReportingOverflow(span.nanoseconds)
        return overflow ? .distantFuture : Instant(nanoseconds: sum)
    }

    /// The time from `earlier` to this instant; zero if `earlier` is later.
    @inlinable
    public func since(_ earlier: Instant) -> TimeSpan {
        TimeSpan(nanoseconds: nanoseconds > earlier.nanoseconds ? nanoseconds - earlier.nanoseconds : 0)
    }
}

/// A duration in whole nanoseconds, never negative. It takes eight bytes, where `Duration` takes sixteen.
@frozen
public struct TimeSpan: Comparable, Hashable, Sendable {
    /// The duration in nanoseconds.
    public var nanoseconds: UInt64

    /// Creates a duration.
    @inlinable
    public init(nanoseconds: UInt64) {
        self.nanoseconds = nanoseconds
    }

    /// A duration of `count` milliseconds.
    @inlinable
    public static func milliseconds(_ count: UInt64) -> TimeSpan {
        TimeSpan(nanoseconds: count * 1_000_000)
    }

    /// A duration of `count` seconds.
    @inlinable
    public static func seconds(_ count: UInt64) -> TimeSpan {
        TimeSpan(nanoseconds: count * 1_000_000_000)
    }

    /// A duration of `count` days, at most 500 years.
    @inlinable
    public static func days(_ count: Int) -> TimeSpan {
        .seconds(min(UInt64(clamping: count), 500 * 365) * 24 * 3600)
    }

    /// Sorts shorter durations first.
    @inlinable
    public static func < (left: TimeSpan, right: TimeSpan) -> Bool {
        left.nanoseconds < right.nanoseconds
    }

    /// The duration multiplied by `factor`.
    @inlinable
    public static func * (span: TimeSpan, factor: UInt64) -> TimeSpan {
        TimeSpan(nanoseconds: span.nanoseconds * factor)
    }
}
