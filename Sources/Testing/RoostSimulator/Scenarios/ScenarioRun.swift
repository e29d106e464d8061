import RoostCore

/// One run of a scenario, from a seed: the simulation, and the steps that scenarios are made of.
///
/// Steps that request something return at once; `wait(until:)` lets time pass. The faults of the seed begin with the
/// first step and end after the number of seconds in the options, wherever the flow is by then. After that all work
/// must get done.
public struct ScenarioRun {
    /// The interval between two checks of a condition.
    private static let look = TimeSpan.milliseconds(250)

    let scenario: Scenario
    var simulation: Simulation
    /// For the speed at which people write. A separate generator, so that it does not affect the faults.
    var random: SeededRandom
    /// When all faults heal; `nil` after that.
    private var healing: Instant?

    /// Prepares a run.
    /// - Parameters:
    /// - scenario: the scenario to run.
    /// - seed: determines everything else.
    /// - options: the shape of the run; by default the one that the seed gives for the scenario.
    /// - mutant: a rule to break, to check that the simulator notices.
    ///   - isPrinting: whether every event is printed.
    public init(
        _ scenario: Scenario, seed: UInt64, options: SimulationOptions? = nil, mutant: Mutant? = nil,
        isPrinting: Bool = false
    ) {
        self.scenario = scenario
        simulation = Simulation(
            seed: seed, options: options ?? scenario.options(seed: seed), mutant: mutant, isPrinting: isPrinting)
        simulation.cast = scenario.cast
        random = SeededRandom(seed: seed ^ 0x5709)
    }

    /// Runs the scenario to its end.
    public mutating func run() -> SimulationReport {
        simulation.begin()
        if simulation.violations.isEmpty {
            for place in simulation.people.indices { simulation.people[place].isResting = true }
            simulation.typists.plan()
            simulation.planFaults()
            healing = simulation.now + .seconds(UInt64(simulation.options.safetySeconds))
            scenario.flow(&self)
            end()
        }
        var report = simulation.report
        report.scenario = scenario.name
        return report
    }

    /// Everybody reconnects, the remaining faults happen, and the checks at the end of a run follow.
    private mutating func end() {
        for place in simulation.people.indices {
            if simulation.people[place].revocation == .none {
                if simulation.people[place].isResting { come(Role(place: place)) }
            } else {
                leave(Role(place: place))
            }
        }
        if let healing { pass(until: healing) }
        if simulation.violations.isEmpty { simulation.finish() }
    }

    // MARK: Time

    /// Lets time pass, and heals all faults when that is due.
    private mutating func pass(until end: Instant) {
        if let healing, healing <= end {
            simulation.step(until: healing)
            if simulation.violations.isEmpty { simulation.healEverything() }
            self.healing = nil
        }
        simulation.step(until: end)
    }

    /// People do something else for a while.
    mutating func wait(seconds: Int) { pass(until: simulation.now + .seconds(UInt64(seconds))) }

    /// Waits until a condition is true. During faults that may take any time; after them it must become true.
    mutating func wait(until condition: Condition) {
        log("until \(text(condition))")
        var last = Instant.distantFuture
        while simulation.violations.isEmpty, !holds(condition) {
            if healing == nil, last == .distantFuture {
                last = simulation.now + .seconds(UInt64(simulation.options.livenessSeconds))
            }
            guard simulation.now < last else { return fail("this never became true: \(text(condition))") }
            pass(until: simulation.now + ScenarioRun.look)
        }
    }

    /// A condition must be true now.
    mutating func expect(_ condition: Condition) {
        guard simulation.violations.isEmpty, !holds(condition) else { return }
        fail("this is not true: \(text(condition))")
    }

    private mutating func fail(_ text: String) { simulation.violate(.scenario, "\(scenario.name): \(text)") }

    /// Adds a line to the trace.
    mutating func log(_ text: String) { simulation.journal.note(.story, saying: "— \(text)") }
}
