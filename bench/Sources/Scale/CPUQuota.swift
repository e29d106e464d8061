import Foundation

/// Gives each of some processes the same small share of a core, so that they act like separate slow machines.
///
/// The files are those of Linux's `sched-bwc.rst` and `cgroup-v2.rst`. Writing them needs root.
struct CPUQuota {
    private static let periodMicroseconds: Int = 20_000

    let percent: Int
    private let isVersion1: Bool = FileManager.default.fileExists(atPath: "/sys/fs/cgroup/cpu/cpu.cfs_quota_us")

    private var root: String { isVersion1 ? "/sys/fs/cgroup/cpu" : "/sys/fs/cgroup" }

    func limit(_ servers: [ServerProcess]) throws {
        let (period, quota): (Int, Int) = (CPUQuota.periodMicroseconds, CPUQuota.periodMicroseconds * percent / 100)
        let settings: KeyValuePairs<String, String> =
            isVersion1
            ? ["cpu.cfs_period_us": "\(period)", "cpu.cfs_quota_us": "\(quota)"] : ["cpu.max": "\(quota) \(period)"]
        for server in servers {
            let group: String = group(of: server)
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

    /// Removes the groups of processes that have ended.
    func remove(_ servers: [ServerProcess]) {
        for server in servers { rmdir(group(of: server)) }
    }

    private func group(of server: ServerProcess) -> String { "\(root)/roost-bench-\(server.pid)" }

    private func write(_ text: String, to path: String) throws {
        try FileHandle(forWritingTo: URL(filePath: path)).write(contentsOf: Data(text.utf8))
    }
}
