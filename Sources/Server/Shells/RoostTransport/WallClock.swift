import Foundation
import RoostCore

/// The system's wall clock.
public enum WallClock {
    /// The time, limited to the range that decoders accept: a clock set to 1969 or to the year 3000 must
    /// neither end the process nor make peers refuse this node's messages.
    public static var now: WallTime {
        let milliseconds = Date().timeIntervalSince1970 * 1000
        return WallTime(unchecked: UInt64(min(max(milliseconds, 0), Double(Limits.wallMillisecondsMax))))
    }

    /// Seconds since 1970.
    public static var seconds: Int { Int(now.seconds) }

    /// Days since 1970.
    public static var days: Int { seconds / 86400 }

    /// The days until a time in seconds since 1970; negative if it has passed.
    public static func days(until time: Int) -> Double { Double(time - seconds) / 86400 }
}
