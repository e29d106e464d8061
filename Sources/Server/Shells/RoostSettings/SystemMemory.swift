import Glibc
import RoostTransport

/// What Linux says about the memory of this process.
package enum SystemMemory {
    private static let pageBytes: Int = sysconf(Int32(_SC_PAGESIZE))

    /// The memory that the process may use, as it was at the first call.
    package static let limitBytes: Int = limit(
        machineBytes: sysconf(Int32(_SC_PHYS_PAGES)) * pageBytes, read: KernelFile.text)

    /// `RssAnon`, which leaves out the pages of files: the kernel can drop those. `nil` if it cannot be read.
    package static var usedBytes: Int? {
        // The fields are the size, the resident pages, and those of them that are shared: see proc_pid_statm(5).
        let pages: [Int] = KernelFile.text("/proc/self/statm").split(separator: " ").compactMap { Int($0) }
        return pages.count >= 3 ? (pages[1] - pages[2]) * pageBytes : nil
    }

    /// The lowest limit of the machine, the process's control group and the groups above it.
    package static func limit(machineBytes: Int, read: (String) -> String) -> Int {
        let files: [String] = read("/proc/self/cgroup").split(separator: "\n").flatMap(limitFiles)
        // A group without a limit has `max` in version 2, and a huge number in version 1.
        let limits: [Int] = files.compactMap { Int(read($0).prefix { $0.isNumber }) }
        return (limits + [machineBytes]).filter { $0 > 0 }.min() ?? Int.max
    }

    /// Takes `ID:CONTROLLERS:PATH`, see cgroups(7). A container may see its own group at the top instead of at `PATH`.
    private static func limitFiles(_ line: Substring) -> [String] {
        let fields: [Substring] = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
        guard fields.count == 3, fields[1].isEmpty || fields[1].split(separator: ",").contains("memory") else {
            return []
        }
        let names: [String] = fields[1].isEmpty ? ["memory.max", "memory.high"] : ["memory.limit_in_bytes"]
        var folder: String = fields[1].isEmpty ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory"
        var files: [String] = names.map { "\(folder)/\($0)" }
        for part in fields[2].split(separator: "/") {
            folder += "/\(part)"
            files += names.map { "\(folder)/\($0)" }
        }
        return files
    }
}
