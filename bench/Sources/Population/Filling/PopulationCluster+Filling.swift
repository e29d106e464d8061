import Foundation
import RoostRing

extension PopulationCluster {
    private var populationFile: URL { URL(fileURLWithPath: "\(directory)/population.json") }

    /// The population of an earlier run; `nil` if there is none, or if its filling was interrupted.
    func storedPopulation() throws -> Population? {
        guard FileManager.default.fileExists(atPath: populationFile.path) else {
            guard ServerProcess.directory(directory).isEmpty else {
                throw BenchFailure("\(directory) contains other files: choose an empty --directory")
            }
            return nil
        }
        do {
            let population = try JSONDecoder().decode(Population.self, from: Data(contentsOf: populationFile))
            return population.emptyNodeBytes == nil ? nil : population
        } catch {
            throw BenchFailure("\(populationFile.path) cannot be read: delete its directory, or choose another one")
        }
    }

    func store(_ population: Population) throws {
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try JSONEncoder().encode(population).write(to: populationFile, options: .atomic)
    }

    /// Deletes the cluster's own files. A report that was written into its directory stays.
    func delete() async throws {
        try await scripts.run("down", "--wipe")
        for name in ["n4", "backup", "lock", "up.log", "down.log", populationFile.lastPathComponent] {
            let path = "\(directory)/\(name)"
            if FileManager.default.fileExists(atPath: path) { try FileManager.default.removeItem(atPath: path) }
        }
        rmdir(directory)
    }

    /// Starts empty nodes, and waits until they serve as a cluster.
    func create(nodes count: Int, slots: Int, flags: [String] = []) async throws -> ClusterWatch {
        for number in 1...count { try await scripts.run("launch", [node(number).name] + flags) }
        let watch = await ClusterWatch(self)
        for node in nodes { try await watch.until("\(node.name) runs") { await node.answers("/livez") } }
        try await operate("init", "--expect", "\(count)", "--slots", "\(slots)")
        try await watch.untilReady()
        return watch
    }

    /// Creates a cluster of three nodes, stops it, and writes the accounts into its logs.
    func fill(with population: inout Population) async throws {
        try store(population)
        try await scripts.run("down", "--wipe")
        try requireRoom(for: population)
        let former = EpochRecord.scaleVersion - 1
        let flags: [String] = population.arePlain ? ["--pretend-versions", "\(former),\(former)"] : []
        _ = try await create(nodes: 3, slots: population.slots, flags: flags)
        try await operate("rebalance", "limit", "none")
        let emptyBytes = try nodes.map { try $0.process().anonymousBytes() }.min()
        try await scripts.run("down")

        var logs: [StoppedLog] = []
        do {
            defer { for log in logs { log.close() } }
            for node in nodes { logs.append(try StoppedLog(dataDirectory: node.dataDirectory)) }
            for kind in [Circle.Kind.active, .idle] {
                try await population.write(population.circles(kind), kind, to: logs)
            }
        }
        population.emptyNodeBytes = emptyBytes
        try store(population)
    }

    /// A copy takes about 6 KB of disk, and a ring change leaves five. Plain records are also all in memory.
    private func requireRoom(for population: Population) throws {
        let disk = population.accounts * (population.arePlain ? 50_000 : 30_000)
        var system = statvfs()
        if statvfs(directory, &system) == 0, Int(system.f_bavail) * Int(system.f_frsize) < disk {
            throw BenchFailure("this run needs \(disk >> 20) MiB in \(directory): make room, or use fewer --accounts")
        }
        let memory = population.accounts * 3 * 15_000
        if population.arePlain, ProcessInfo.processInfo.physicalMemory < memory {
            throw BenchFailure("--plain needs about \(memory >> 20) MiB of memory: use fewer --accounts")
        }
    }
}
