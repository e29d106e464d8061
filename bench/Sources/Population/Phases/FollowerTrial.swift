import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostPrograms

/// What `roost backup --follow` costs while nothing changes, and for each change.
struct FollowerTrial {
    private struct Overview: Decodable {
        struct Note: Decodable { let savedAtMs: Double }

        let follower: Note?
    }

    let cluster: PopulationCluster
    let population: Population
    let options: PopulationOptions

    private var folder: URL { URL(fileURLWithPath: "\(cluster.directory)/followed") }
    private var log: URL { URL(fileURLWithPath: "\(cluster.directory)/follower.log") }

    func run() async throws -> [Figure] {
        if FileManager.default.fileExists(atPath: folder.path) { try FileManager.default.removeItem(at: folder) }
        try await cluster.operate("backup", folder.path, "--pace", "100")
        let words: [String] = ["backup", folder.path, "--follow", "--pace", "100"]
        let follower = try await Program(
            [cluster.scripts.roost] + words + ["--data", cluster.node(1).dataDirectory], output: .file(log),
            isDetached: false)
        defer { follower.signal(SIGKILL) }
        let process = ServerProcess(pid: Int(follower.id), name: "follower")
        let start: ContinuousClock.Instant = .now
        try await untilSaved(by: follower)
        let caughtUp: Double = start.duration(to: .now).seconds
        let idle: (follower: Double, nodes: Double) = try await percentOfCore(process)
        let changes: [Figure] = try await change(savedBy: follower, process)
        follower.signal(SIGKILL)
        _ = try await follower.exitCode()
        let without: Double = try await percentOfCore(nil).nodes
        try await cluster.operate("backup", "unfollow")
        try FileManager.default.removeItem(at: folder)
        return [
            Figure("until the follower has caught up", caughtUp, .seconds, grows: true),
            Figure("idle follower, % of a core", idle.follower, .count, atMost: 1),
            Figure("idle nodes with it, % of a core", idle.nodes, .count, note: "\(decimal(without, 2)) without"),
        ] + changes
    }

    private func percentOfCore(_ follower: ServerProcess?) async throws -> (follower: Double, nodes: Double) {
        let (own, nodes): (Double, Double) = (try follower?.sample().cpuSeconds ?? 0, cluster.cpuSeconds)
        try await Task.sleep(for: .seconds(options.seconds))
        let scale: Double = 100 / Double(options.seconds)
        return (((try follower?.sample().cpuSeconds ?? 0) - own) * scale, (cluster.cpuSeconds - nodes) * scale)
    }

    /// Idle people block a stranger, and take that back.
    private func change(savedBy follower: Program, _ process: ServerProcess) async throws -> [Figure] {
        let (bytes, cpu): (Int, Double) = (try storedBytes(), try process.sample().cpuSeconds)
        let circles: [Int] = population.circles(.rewritten, count: options.sample)
        let stranger: Resident = try Circle(0, .idle).members[0]
        let path: String = "/v1/blocks/\(stranger.name.text)"
        for index in circles {
            let person: Resident = try Circle(index, .idle).members[0]
            let node = NodeResources(cluster.node(1).address, token: person.token.text)
            guard try await node.request(.PUT, path).isSuccess, try await node.request(.DELETE, path).isSuccess else {
                throw BenchFailure("\(path) was refused")
            }
        }
        let start: ContinuousClock.Instant = .now
        try await untilSaved(by: follower)
        let (count, after): (Double, ServerProcess.Sample) = (Double(circles.count), try process.sample())
        return [
            Figure("until the last change is saved", start.duration(to: .now).seconds, .seconds, atMost: 10),
            Figure("written for each changed account", Double(try storedBytes() - bytes) / count, .bytes, atMost: 2000),
            Figure("follower's CPU for each", (after.cpuSeconds - cpu) * 1e6 / count, .microseconds),
            Figure("follower's memory", Double(after.residentBytes) / 1e6, .megabytes),
        ]
    }

    private func untilSaved(by follower: Program) async throws {
        let nowMs: Double = Date.now.timeIntervalSince1970 * 1000
        try await ClusterWatch(cluster).until("the changes are saved", every: .milliseconds(500)) {
            guard follower.isRunning else { throw BenchFailure("the follower has ended: see \(log.path)") }
            let overview: Overview? = await cluster.node(1).report("/admin/v1/overview")
            return overview?.follower?.savedAtMs ?? 0 > nowMs
        }
    }

    private func storedBytes() throws -> Int {
        try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: nil)
            .filter { $0.pathExtension == "piece" }
            .reduce(0) { $0 + (try $1.resourceValues(forKeys: [.fileSizeKey]).fileSize ?? 0) }
    }
}
