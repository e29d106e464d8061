#if ROOST_FUZZER
    import Foundation

    /// Crashes the process when one input takes too much memory or time, so that libFuzzer saves the input.
    ///
    /// libFuzzer's `-malloc_limit_mb` has no effect without a sanitizer's allocator. Its `-timeout` measures wall time,
    /// which says little on a busy machine.
    enum ResourceLimits {
        private static let cpuSecondsMax = 5
        private static let growthKilobytesMax = 16 * 1024
        /// Catches a large allocation even if its pages are never touched.
        private static let dataBytesMax: rlim_t = 1 << 30

        static func install() {
            var limit = rlimit(rlim_cur: dataBytesMax, rlim_max: dataBytesMax)
            setrlimit(__rlimit_resource_t(RLIMIT_DATA.rawValue), &limit)
            signal(SIGVTALRM) { _ in fatalError("one input takes too much CPU time") }
        }

        static func enforce(_ input: () -> Void) {
            var timer = itimerval(it_interval: timeval(), it_value: timeval(tv_sec: cpuSecondsMax, tv_usec: 0))
            setitimer(__itimer_which_t(ITIMER_VIRTUAL.rawValue), &timer, nil)
            let before = peakKilobytes
            input()
            let growth = peakKilobytes - before
            if growth > growthKilobytesMax { fatalError("one input takes \(growth) KiB of memory") }
        }

        private static var peakKilobytes: Int {
            var usage = rusage()
            getrusage(RUSAGE_SELF.rawValue, &usage)
            return usage.ru_maxrss
        }
    }
#endif
