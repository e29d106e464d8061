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

    /// The same plus half of the time in which the thread has waited for a processor, if the kernel counts that.
    /// Threads that wake each other wait as long as they run, even while a third of the machine is idle.
    static var demand: Instant {
        // The second number is the time on a run queue in nanoseconds (Documentation/scheduler/sched-stats.rst).
        let waited = KernelFile.text("/proc/thread-self/schedstat").split(separator: " ").dropFirst().first
        let nanoseconds = waited.flatMap { UInt64($0) } ?? 0
        return now + TimeSpan(nanoseconds: nanoseconds / 2)
    }
}
