import ArgumentParser

extension PopulationRun {
    /// The cluster that has only the active people. It runs while the large one is stopped.
    func clusterAlone() throws -> PopulationCluster {
        try PopulationCluster(directory: "\(cluster.directory)/alone", port: cluster.port, accounts: options.people)
    }

    func dayAlone() async throws -> [Figure] {
        let alone = try clusterAlone()
        let report = try await alone.stopping {
            var people = Population(idleAccounts: 0, activePeople: options.people, slots: population.slots)
            try await alone.fill(with: &people)
            try await ClusterWatch(alone).start(alone.nodes)
            return try await runDay(on: alone, incidents: [])
        }
        try await alone.delete()
        costAlone = report.serverCPUMicrosecondsPerDelivery
        return figures(of: report)
    }

    func day(with incidents: [Incident] = []) async throws -> [Figure] {
        let report = try await runDay(on: cluster, incidents: incidents)
        guard incidents.isEmpty, let costAlone, costAlone > 0, let cost = report.serverCPUMicrosecondsPerDelivery else {
            return figures(of: report)
        }
        return figures(of: report) + [Figure("CPU against the day without them", cost / costAlone, .times, atMost: 1.2)]
    }

    func runDay(on cluster: PopulationCluster, incidents: [Incident]) async throws -> MixedReport {
        let servers = try cluster.nodes.map { try $0.process() }
        // The work that follows a start belongs to neither day.
        let morning = try (servers.map { try $0.startedAtSeconds() }.max() ?? 0) + Double(3 * options.rest)
        try await ClusterWatch(cluster).until("the day begins") { ServerProcess.uptimeSeconds >= morning }
        let mixed = try MixedOptions.parse([
            "--people=\(options.people)", "--rate=\(options.rate)", "--seconds=\(options.seconds)",
        ])
        let people = try population.circles(.active).flatMap { try Circle($0, .active).members }
        let report = try await MixedRun(
            scenario: "population", options: mixed, nodes: cluster.nodes.map(\.address), servers: servers,
            people: people.map(\.credentials), incidents: incidents
        ).run()
        guard report.isFaultless else {
            throw BenchFailure("some messages did not arrive once and in order:\n\(report.text)")
        }
        return report
    }

    private func figures(of report: MixedReport) -> [Figure] {
        var figures = [Figure("deliveries, each once and in order", Double(report.counts.received), .count)]
        if let cost = report.serverCPUMicrosecondsPerDelivery {
            figures.append(Figure("CPU for each delivery", cost, .microseconds))
        }
        if let shown = report.shown {
            figures.append(Figure("shown, p99", Double(shown.percentiles.p99Microseconds) / 1000, .milliseconds))
        }
        return figures + report.incidents.map { Figure($0.name, $0.tookSeconds, .seconds, note: $0.note) }
    }
}
