import RoostSettings
import Testing

@Suite struct MemoryLimitTests {
    private func limit(in groups: String, _ files: [String: String]) -> Int {
        SystemMemory.limit(machineBytes: 9000) { path in
            path == "/proc/self/cgroup" ? groups : files.first { "/sys/fs/cgroup/" + $0.key == path }?.value ?? ""
        }
    }

    @Test func `the lowest limit of the machine and all groups above the process holds`() {
        #expect(limit(in: "", [:]) == 9000)
        #expect(limit(in: "0::/\n", ["memory.max": "500\n", "memory.high": "max\n"]) == 500)
        #expect(limit(in: "0::/a/b:c\n", ["a/memory.max": "500\n", "a/b:c/memory.max": "max\n"]) == 500)
        #expect(limit(in: "0::/a/b:c\n", ["a/memory.max": "500\n", "a/b:c/memory.high": "400\n"]) == 400)
        #expect(limit(in: "4:memory:/docker/1\n0::/\n", ["memory/memory.limit_in_bytes": "300\n"]) == 300)
        #expect(limit(in: "4:memory:/\n", ["memory/memory.limit_in_bytes": "9223372036854771712\n"]) == 9000)
        #expect(limit(in: "4:memory:/a\n1:cpu:/b\n", ["memory/b/memory.limit_in_bytes": "300\n"]) == 9000)
    }

    @Test(arguments: ["2G", "2Gi", "2048 MiB", "2147483648"])
    func `the limit is a size`(text: String) throws {
        #expect(try SettingsReading(flags: ["memory-limit": text], file: nil).usable().memoryLimit == 2_147_483_648)
    }

    @Test(arguments: ["2048", "-1G", "101%", "much"])
    func `a limit that cannot be meant is refused`(text: String) {
        #expect(SettingsReading(flags: ["memory-limit": text], file: nil).errors.count == 1)
    }
}
