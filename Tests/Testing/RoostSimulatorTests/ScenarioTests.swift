import Foundation
import RoostSimulator
import RoostTestSize
import Testing

/// Typical flows of a messenger under all kinds of faults. The same flows run on real nodes in `ClusterTests`.
@Suite("Scenarios")
struct ScenarioTests {
    private static let seeds: ClosedRange<UInt64> =
        TestSize.isLong ? 1...80 : 1...5
    private static let seedsOfMutant: UInt64 = 200

    @Test(arguments: Scenario.all.map(\.name)) func `a scenario without faults ends as planned`(name: String) throws {
        let scenario = try #require(Scenario.named(name))
        var run = ScenarioRun(scenario, seed: 1, options: scenario.calmOptions)
        let report = run.run()
        #expect(report.violations.isEmpty)
        #expect(report.scenario == name)
        #expect(report.sent + report.ordered > 0)
    }

    @Test(arguments: Scenario.all.map(\.name)) func `a scenario ends as planned under any faults`(name: String) throws {
        let scenario = try #require(Scenario.named(name))
        for seed in ScenarioTests.seeds {
            var run = ScenarioRun(scenario, seed: seed)
            let report = run.run()
            #expect(report.violations.isEmpty, "roost-sim --scenario \(name) --seed \(seed) --trace")
        }
    }

    @Test(
        arguments: [
            (Scenario.bothOnline, Mutant.gapNotRepaired), (.oneAway, .gapNotRepaired), (.bothAway, .gapNotRepaired),
            (.lostPhone, .passOverHeld), (.groupWithThreeAway, .gapNotRepaired),
            (.removedInFlight, .streamFromOne), (.twoAdmins, .promiseBroken), (.disappearing, .expiryNotReported),
            (.neverStops, .oneShareForAll),
        ])
    func `a scenario fails when the rule that it covers is broken`(scenario: Scenario, mutant: Mutant) {
        let isNoticed = (1...ScenarioTests.seedsOfMutant).contains { seed in
            var run = ScenarioRun(scenario, seed: seed, mutant: mutant)
            return run.run().violations.contains { $0.rule == .scenario }
        }
        #expect(isNoticed, "\(scenario.name) does not notice \(mutant.rawValue)")
    }

    /// A gap hardly shows in this scenario, because each stop subscribes again.
    @Test func `travelling fails when repeated messages are not marked`() {
        let isNoticed = (1...ScenarioTests.seedsOfMutant).contains { seed in
            var run = ScenarioRun(.travelling, seed: seed, mutant: .retryNotMarked)
            return run.run().violations.contains { $0.rule == .clientRules }
        }
        #expect(isNoticed)
    }

    @Test func `a seed of a scenario always gives the same run`() {
        for scenario in Scenario.all {
            var first = ScenarioRun(scenario, seed: 7)
            var second = ScenarioRun(scenario, seed: 7)
            #expect(first.run() == second.run())
        }
    }
}
