import Foundation
import RoostSimulator
import Testing

/// The simulator must notice every rule that is broken on purpose.
@Suite("Mutants")
struct MutantTests {
    /// The maximum number of seeds for each mutant in `roost-sim mutants`.
    private static let seedsMax: UInt64 = 6000
    private static let keptSeeds = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "Seeds/mutants.txt")

    /// The seed that noticed the mutant last. A change of the simulator may spoil it, which only costs time.
    private func keptSeed(of mutant: Mutant) throws -> UInt64? {
        try String(contentsOf: MutantTests.keptSeeds, encoding: .utf8).split(separator: "\n")
            .map { $0.split(separator: " ") }
            .first { $0.first == mutant.rawValue[...] }?.last.flatMap { UInt64($0) }
    }

    private func notices(_ mutant: Mutant, seed: UInt64) -> Bool {
        var broken = Simulation(seed: seed, mutant: mutant)
        guard !broken.run().violations.isEmpty else { return false }
        var healthy = Simulation(seed: seed, options: mutant.options(seed: seed))
        return healthy.run().violations.isEmpty
    }

    @Test(arguments: Mutant.allCases) func `a broken rule is noticed`(mutant: Mutant) throws {
        if let kept = try keptSeed(of: mutant), notices(mutant, seed: kept) { return }
        let found = (1...MutantTests.seedsMax).first { notices(mutant, seed: $0) }
        let seed = try #require(found, "\(mutant.rawValue) was not noticed in \(MutantTests.seedsMax) seeds")
        print("To save this search, put \"\(mutant.rawValue) \(seed)\" into \(MutantTests.keptSeeds.path)")
    }
}
