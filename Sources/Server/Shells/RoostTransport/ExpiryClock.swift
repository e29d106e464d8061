import RoostCore
import RoostMessages
import Synchronization

/// The time by which this process deletes what has expired. After a jump of the ``WallClock``, it stays behind for a
/// while. Stamps, and checks that only refuse, use the wall clock.
public enum ExpiryClock {
    private static let times = Mutex(ExpiryTimes(nil, wait: .seconds(0), now: .zero))

    /// Until this call, it equals the wall clock.
    public static func begin(from memory: ExpiryTimes.Memory?, wait: TimeSpan) {
        times.withLock { $0 = ExpiryTimes(memory, wait: wait, now: .now) }
    }

    /// The time. It is never later than the wall clock.
    public static var now: WallTime { read().believed }

    /// Reads the wall clock.
    public static func read() -> (clock: WallTime, believed: WallTime, times: ExpiryTimes) {
        times.withLock { times in
            let clock: WallTime = WallClock.now
            let believed: WallTime = times.follow(clock, now: .now).data
            return (clock, believed, times)
        }
    }
}
