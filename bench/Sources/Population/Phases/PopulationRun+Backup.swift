import Foundation
import RoostConnection
import RoostCore

extension PopulationRun {
    private typealias File = (path: String, owner: Resident, bytes: [UInt8])

    private static let fileBytes: Int = 50_000

    /// The folder lies beside the nodes' directories, so the backup competes with them for one disk.
    private var backupFolder: String { "\(cluster.directory)/backup" }

    func backup() async throws -> [Figure] {
        let manager = FileManager.default
        if manager.fileExists(atPath: backupFolder) { try manager.removeItem(atPath: backupFolder) }
        let files: [File] = try await uploadFiles()
        var figures: [Figure] = try await backUpTwice()
        // These figures take minutes, and must not be lost if the restore fails.
        for figure in figures { FileHandle.standardError.write(Data("\(figure.text)\n".utf8)) }
        figures += try await restoreOnFiveNodes() + check()
        for (turn, file) in files.enumerated() {
            let node = NodeResources(cluster.node(1 + turn % 5).address, token: file.owner.token.text)
            guard try await node.get(file.path) == file.bytes else { throw BenchFailure("\(file.path) has changed") }
        }
        try manager.removeItem(atPath: backupFolder)
        let deliveries: Int = try await runDay(on: cluster, incidents: []).counts.received
        return figures + [
            Figure("files checked and complete", Double(files.count), .count),
            Figure("deliveries on the day after", Double(deliveries), .count),
        ]
    }

    private func uploadFiles() async throws -> [File] {
        let scratch = URL(fileURLWithPath: "\(cluster.directory)/upload")
        defer { unlink(scratch.path) }
        var random = SeededRandom(seed: 1)
        var files: [File] = []
        for index in population.circles(.checked, count: options.sample) {
            let owner: Resident = try Circle(index, .idle).members[0]
            let bytes: [UInt8] = (0..<PopulationRun.fileBytes).map { _ in UInt8(random.below(256)) }
            try Data(bytes).write(to: scratch)
            let transfers = FileTransfers(nodes: cluster.nodes.map(\.address), token: owner.token.text)
            files.append(("/v1/media/\(try await transfers.sendAvatar(scratch.path))", owner, bytes))
        }
        return files
    }

    private func backUpTwice() async throws -> [Figure] {
        let (cluster, folder): (PopulationCluster, String) = (cluster, backupFolder)
        let backup = Incident(name: "backup", share: 0) {
            try await cluster.operate("backup", folder)
            return ""
        }
        // The first day loads the active people.
        _ = try await runDay(on: cluster, incidents: [])
        let before: Double = try await runDay(on: cluster, incidents: []).sentP99
        let first: MixedReport = try await runDay(on: cluster, incidents: [backup])
        let firstFiles: [String: Int] = try sizesOfBackup()
        let after: Double = try await runDay(on: cluster, incidents: []).sentP99
        let second: MixedReport = try await runDay(on: cluster, incidents: [backup])
        let full = Double(firstFiles.values.reduce(0, +))
        let added = Double(try sizesOfBackup().filter { firstFiles[$0.key] != $0.value }.values.reduce(0, +))
        return [
            Figure("sent, p99, before the first backup", before, .milliseconds),
            Figure("sent, p99, during it", first.sentP99, .milliseconds),
            Figure("sent, p99, after it", after, .milliseconds),
            Figure("sent, p99, during the second", second.sentP99, .milliseconds),
            Figure("during the first against without", 2 * first.sentP99 / (before + after), .times, atMost: 2),
            Figure("first backup", first.incidents[0].tookSeconds, .seconds, note: "\(decimal(full / 1e6, 1)) MB"),
            Figure("second backup", second.incidents[0].tookSeconds, .seconds, note: "\(decimal(added / 1e6, 1)) MB"),
            Figure("second against first, in bytes", added / full, .times, atMost: 0.1),
        ]
    }

    private func sizesOfBackup() throws -> [String: Int] {
        var sizes: [String: Int] = [:]
        for name in try FileManager.default.subpathsOfDirectory(atPath: backupFolder) {
            let file = URL(fileURLWithPath: "\(backupFolder)/\(name)")
            sizes[name] = try file.resourceValues(forKeys: [.fileSizeKey]).fileSize
        }
        return sizes
    }

    private func restoreOnFiveNodes() async throws -> [Figure] {
        // The other phases need three nodes, so a later run fills the cluster anew.
        var unfilled: Population = population
        unfilled.emptyNodeBytes = nil
        try await cluster.scripts.run("down", "--wipe")
        try cluster.store(unfilled)
        let watch: ClusterWatch = try await cluster.create(nodes: 5, slots: population.slots)
        let start = ContinuousClock.now
        try await cluster.operate("restore", backupFolder)
        try await watch.untilReady()
        let ready: Double = start.duration(to: .now).seconds
        isRestored = true
        try await requireAllAccounts()
        let memory: Double = try await cluster.values("roost_memory_bytes").max() ?? 0
        return [
            Figure("restore on five nodes", ready, .seconds),
            Figure("until all groups have told their members", start.duration(to: .now).seconds, .seconds),
            Figure("memory of the fullest node", memory / 1e6, .megabytes),
        ]
    }
}

extension MixedReport {
    /// In milliseconds.
    fileprivate var sentP99: Double { Double(max(1, sent?.percentiles.p99Microseconds ?? 0)) / 1000 }
}
