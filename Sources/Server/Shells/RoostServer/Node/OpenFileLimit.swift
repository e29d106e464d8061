import Glibc

/// The limit of open files of this process. Each client uses one.
enum OpenFileLimit {
    /// The number of open files for a node with many clients.
    static let wanted = 10_000

    /// Raises the limit as far as the system allows, and returns it.
    static func raise() -> Int {
        var limit = rlimit()
        let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        getrlimit(resource, &limit)
        if limit.rlim_cur < limit.rlim_max {
            limit.rlim_cur = limit.rlim_max
            setrlimit(resource, &limit)
            getrlimit(resource, &limit)
        }
        return Int(clamping: limit.rlim_cur)
    }
}
