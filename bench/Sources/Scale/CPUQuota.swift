import Foundation

/// Gives each of some processes the same small share of a core, so that they act like separate slow machines.
///
/// The files are those of Linux's `sched-bwc.rst` and `cgroup-v2.rst`. Writing them needs root.
struct CPUQuota {
    private static let periodMicroseconds: Int = 20_000
    private static let prefix: String = "roost-bench-"

    let percent: Int
    private let isVersion1: Bool = FileManager.default.fileExists(atPath: "/sys/fs/cgroup/cpu/cpu.cfs_quota_us")

    private var root: String { isVersion1 ? "/sys/fs/cgroup/cpu" : "/sys/fs/cgroup" }

    func limit(_ servers: [ServerProcess]) throws {
        let (period, quota): (Int, Int) = (CPUQuota.periodMicroseconds, CPUQuota.periodMicroseconds * percent / 100)
        let settings: KeyValuePairs<String, String> =
            isVersion1
            ? ["cpu.cfs_period_us": "\(period)", "cpu.cfs_quota_us": "\(quota)"] : ["cpu.max": "\(quota) \(period)"]
        try removeUnused()
        for server in servers {
            let group: String = "\(root)/\(CPUQuota.prefix)\(server.pid)"
            do {
                try FileManager.default.createDirectory(atPath: group, withIntermediateDirectories: false)
                for (file, text) in settings { try write(text, to: "\(group)/\(file)") }
                try write("\(server.pid)", to: "\(group)/cgroup.procs")
            } catch {
                throw BenchFailure(
                    "--quota needs root and the cpu controller of cgroups. \(group): \(error.localizedDescription)")
            }
        }
    }

    /// Also removes the groups of an interrupted run. The kernel keeps those that have a process.
    func removeUnused() throws {
        for name in try FileManager.default.contentsOfDirectory(atPath: root) where name.hasPrefix(CPUQuota.prefix) {
            rmdir("\(root)/\(name)")
        }
    }

    private func write(_ text: String, to path: String) throws {
        try FileHandle(forWritingTo: URL(filePath: path)).write(contentsOf: Data(text.utf8))
    }
}
