import Foundation

/// The faults that this machine and this `roost` allow, and the plan of a cluster that uses them all.
struct Facilities {
    private(set) var plan: ClusterPlan
    /// The reasons why there is no network, no wrong clock or no small disk.
    private(set) var limitations: [String] = []

    /// The first nodes have a small disk, if one can be mounted. They are a majority of the owners of some slots.
    static let smallDisks: [Int] = [512, 512]

    init(roost: String, isolated: Bool, hosts: HostPlan) async throws {
        plan = ClusterPlan(roost: roost)
        plan.encryptsLogs = true
        if try await Command.run([roost, "node", "--help"]).contains("--cached-accounts") {
            plan.settings = ["--cached-accounts", "0"]
        }
        plan.addressing = hosts.addressing
        guard isolated else {
            limitations = ["signals only, as asked for: no partitions, no full disks"]
            return
        }
        do {
            plan.network = try await Network.open()
            if Network.hasClocks {
                plan.clockAhead = { hosts.clockAhead($0) }
            } else {
                limitations.append("no wrong clocks: they need libfaketime")
            }
        } catch {
            limitations.append("no partitions: network namespaces cannot be made here (\(error))")
        }
        let probe: URL = FileManager.default.temporaryDirectory.appending(path: "roost-probe-\(UUID().uuidString)")
        defer { rmdir(probe.path) }
        do {
            try await SmallDisk(path: probe.path, mebibytes: 1).close()
            plan.smallDisks = Facilities.smallDisks
        } catch {
            limitations.append("no full disks: nothing can be mounted here (\(error))")
        }
    }
}
