import NIOCore
import RoostCore
import RoostTransport

/// The two clocks of the process. Only shells read them; machines get the time with each event.
enum Clock {
    /// The monotonic clock.
    static var now: Instant {
        Instant(nanoseconds: NIODeadline.now().uptimeNanoseconds)
    }

    /// Milliseconds since 1970.
    static var wallTime: WallTime {
        WallClock.now
    }
}
