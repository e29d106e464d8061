import RoostSimulator

/// Runs seeds on several cores. Each seed is a separate run.
struct SeedRunner: Sendable {
    /// The seeds to run.
    let seeds: ClosedRange<UInt64>
    /// A rule to break in all of them.
    var mutant: Mutant?
    /// The scenario for all runs; `nil` for the random load.
    var scenario: Scenario?
    /// The options for all runs; `nil` for those of each seed.
    var options: SimulationOptions?
    /// The size of the cache in all runs; `nil` for that of the options.
    var cache: Int?
    /// Whether all runs damage logs.
    var hasDamage: Bool = false
    /// Whether the runs have several regions.
    var hasRegions: Bool = false
    /// Whether all runs drain nodes.
    var hasDrains: Bool = false
    /// Whether the runs are shortened.
    var isShort: Bool = false
    /// The number of parallel runs.
    var jobs = 2

    /// Runs one seed.
    func run(_ seed: UInt64, isPrinting: Bool = false) -> SimulationReport {
        var options: SimulationOptions =
            self.options ?? scenario?.options(seed: seed) ?? mutant?.options(seed: seed) ?? .init(seed: seed)
        if let cache { options.useCache(of: cache, seed: seed) }
        if hasDamage { options.useDamage(seed: seed) }
        if hasRegions { options.useRegions(seed: seed) }
        if hasDrains { options.drains = 2 * options.nodes }
        if isShort { options.shorten() }
        guard let scenario else {
            var simulation = Simulation(seed: seed, options: options, mutant: mutant, isPrinting: isPrinting)
            return simulation.run()
        }
        var run = ScenarioRun(scenario, seed: seed, options: options, mutant: mutant, isPrinting: isPrinting)
        return run.run()
    }

    /// Runs until all seeds are done or `report` returns false. Reports come in the order in which runs end.
    func run(_ report: (SimulationReport) -> Bool) async {
        let runner = self
        await withTaskGroup(of: SimulationReport.self) { group in
            var next = seeds.lowerBound
            var isOver = false
            func begin() {
                guard !isOver, next <= seeds.upperBound else { return }
                let seed = next
                if next < .max { next += 1 } else { isOver = true }
                group.addTask { runner.run(seed) }
            }
            for _ in 0..<jobs { begin() }
            while let result = await group.next() {
                if !report(result) { isOver = true }
                begin()
            }
        }
    }
}
