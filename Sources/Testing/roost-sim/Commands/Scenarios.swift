import ArgumentParser
import RoostSimulator

/// `roost-sim scenarios`: lists the scenarios.
struct Scenarios: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "List the scenarios: flows of a chat product that run while faults happen.",
        discussion: "'roost-sim --scenario NAME --seeds A..B' runs one.")

    func run() {
        let width = Scenario.all.map(\.name.count).max() ?? 0
        for scenario in Scenario.all {
            let pause = String(repeating: " ", count: width - scenario.name.count)
            Output.line("\(scenario.name)\(pause)  \(scenario.summary)")
        }
    }
}
