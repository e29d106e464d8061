import RoostSimulator
import Testing

/// The simulator must notice every rule that is broken on purpose.
@Suite("Mutants")
struct MutantTests {
    /// The maximum number of seeds for each mutant in `roost-sim mutants`.
    private static let seedsMax: UInt64 = 6000

    @Test(arguments: Mutant.allCases) func `a broken rule is noticed`(mutant: Mutant) {
        for seed in 1...MutantTests.seedsMax {
            var broken = Simulation(seed: seed, mutant: mutant)
            guard !broken.run().violations.isEmpty else { continue }
            var healthy = Simulation(seed: seed, options: mutant.options(seed: seed))
            if healthy.run().violations.isEmpty { return }
        }
        Issue.record("\(mutant.rawValue) was not noticed in \(MutantTests.seedsMax) seeds")
    }
}
