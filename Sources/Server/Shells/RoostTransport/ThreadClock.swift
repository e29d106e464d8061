import Glibc
import RoostCore

/// A clock that runs only while the calling thread has a processor.
public enum ThreadClock {
    /// The processor time since the thread's start.
    public static var now: Instant {
        // The compiler takes the members of `timespec` for those of NIO's internal C module, and hides them.
        var time = unsafeBitCast((0, 0), to: timespec.self)
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        let (seconds, nanoseconds) = unsafeBitCast(time, to: (Int, Int).self)
        return Instant(nanoseconds: UInt64(seconds * 1_000_000_000 + nanoseconds))
    }
}
