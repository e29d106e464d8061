/// A run that once found an error: its seed, its options, and the scenario if there was one, in one line of text. The
/// options are included because a seed's random options change with the simulator.
public struct KeptSeed: Equatable, Sendable, CustomStringConvertible {
    private static let seedPrefix = "seed="
    private static let scenarioPrefix = "scenario="

    /// The seed.
    public let seed: UInt64
    /// The name of the scenario; `nil` for the random load.
    public let scenario: String?
    /// The shape of the run.
    public let options: SimulationOptions

    /// Creates a kept seed.
    public init(seed: UInt64, scenario: String? = nil, options: SimulationOptions) {
        self.seed = seed
        self.scenario = scenario
        self.options = options
    }

    /// Creates a kept seed from the report of a run.
    public init(_ report: SimulationReport) {
        self.init(seed: report.seed, scenario: report.scenario, options: report.options)
    }

    /// Parses the output of ``description``; `nil` for any other text.
    public init?(_ line: some StringProtocol) {
        var words = line.split(whereSeparator: \.isWhitespace)[...]
        guard let first = words.popFirst(), first.hasPrefix(KeptSeed.seedPrefix),
            let seed = UInt64(first.dropFirst(KeptSeed.seedPrefix.count))
        else { return nil }
        var scenario: String?
        if let second = words.first, second.hasPrefix(KeptSeed.scenarioPrefix) {
            words.removeFirst()
            scenario = String(second.dropFirst(KeptSeed.scenarioPrefix.count))
        }
        guard let options = SimulationOptions(words.joined(separator: " ")) else { return nil }
        self.init(seed: seed, scenario: scenario, options: options)
    }

    /// Runs it again; `nil` if the scenario does not exist any more.
    public func run() -> SimulationReport? {
        guard let scenario else {
            var simulation = Simulation(seed: seed, options: options)
            return simulation.run()
        }
        guard let scenario = Scenario.named(scenario) else { return nil }
        var run = ScenarioRun(scenario, seed: seed, options: options)
        return run.run()
    }

    /// One line: `seed=17 nodes=5 crashes=2`, or `seed=17 scenario=lost-phone nodes=5`.
    public var description: String {
        let name = scenario.map { "\(KeptSeed.scenarioPrefix)\($0) " } ?? ""
        return "\(KeptSeed.seedPrefix)\(seed) \(name)\(options)"
    }
}
