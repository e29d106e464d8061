import Foundation

/// Fills a cluster or takes a filled one, and runs the phases on it.
final class PopulationRun {
    let options: PopulationOptions
    let cluster: PopulationCluster
    let isReused: Bool
    var population: Population
    /// The CPU microseconds of a delivery on a day without idle accounts.
    var costAlone: Double?
    /// After a restore, each account also has an event of its group.
    var isRestored = false
    private var report: PopulationReport

    init(_ options: PopulationOptions) throws {
        self.options = options
        cluster = try PopulationCluster(
            directory: options.directory ?? "bench/.run/population-\(options.accounts)", port: options.port,
            accounts: options.accounts)
        let stored = try cluster.storedPopulation()
        if let stored {
            guard stored.idleAccounts == options.accounts, stored.activePeople == options.people else {
                throw BenchFailure(
                    "\(cluster.directory) was filled with --accounts \(stored.idleAccounts) --people "
                        + "\(stored.activePeople): use these, or another --directory")
            }
            guard stored.arePlain || !options.plain else {
                throw BenchFailure("\(cluster.directory) needs no upgrade: use another --directory with --plain")
            }
        }
        isReused = stored != nil
        population =
            stored
            ?? Population(
                idleAccounts: options.accounts, activePeople: options.people, slots: options.slots,
                arePlain: options.plain)
        let facts = try RunFacts("population", nodes: (1...3).map(cluster.node).map(\.address))
        report = PopulationReport(facts: facts, accounts: options.accounts, arePlain: population.arePlain)
    }

    func measure() async throws -> PopulationReport {
        let phases = try options.chosenPhases()
        // An interrupted run leaves its nodes behind.
        for old in [cluster, try clusterAlone()] { try await old.scripts.run("down") }
        try await cluster.stopping {
            if !isReused { await record("fill", fill) }
            if report.failed.isEmpty, population.arePlain { await record("upgrade", upgrade) }
            guard report.failed.isEmpty else { return }
            if phases.contains(.day) { await record("day without the idle accounts", dayAlone) }
            for phase in phases {
                await record(phase.rawValue) { try await run(phase) }
                // After other failures, the remaining phases can still give their figures.
                if !report.failed.isEmpty, cluster.nodes.contains(where: { $0.running == nil }) { return }
            }
        }
        report.facts.finish()
        return report
    }

    private func run(_ phase: PopulationOptions.Phase) async throws -> [Figure] {
        switch phase {
        case .start: try await start()
        case .day: try await day()
        case .restart: try await rollingRestart(busyProcesses: 0)
        case .busy: try await rollingRestart(busyProcesses: 2)
        case .join: try await join()
        case .leave: try await leave()
        case .check: try await check()
        case .first: try await firstMessages()
        case .cleaner: try await cleaner() + check()
        case .follow: try await FollowerTrial(cluster: cluster, population: population, options: options).run()
        case .backup: try await backup()
        case .chaos:
            try await day(
                with: Incident.kills(
                    3, of: cluster.nodes.map(\.address), downSeconds: 2, seed: 1, scripts: cluster.scripts))
        case .rebalance: try await day(with: Incident.joinAndLeave(scripts: cluster.scripts))
        }
    }

    /// Runs a phase, and shows its result at once beside the progress lines.
    private func record(_ name: String, _ work: () async throws -> [Figure]) async {
        let start = ContinuousClock.now
        var phase = PopulationReport.Phase(name: name, seconds: 0)
        do {
            phase.figures = try await work()
        } catch {
            phase.failure = "\(error)"
        }
        phase.seconds = start.duration(to: .now).seconds
        report.phases.append(phase)
        FileHandle.standardError.write(Data("\(phase.text)\n".utf8))
    }

    private func fill() async throws -> [Figure] {
        let before = ServerProcess.ownCPUSeconds()
        try await cluster.fill(with: &population)
        let (bytes, accounts) = (cluster.node(1).segments.values.reduce(0, +), Double(population.accounts))
        return [
            Figure("log for each account", Double(bytes) / accounts, .bytes),
            Figure("CPU to write an account", (ServerProcess.ownCPUSeconds() - before) * 1e6 / accounts, .microseconds),
        ]
    }
}
