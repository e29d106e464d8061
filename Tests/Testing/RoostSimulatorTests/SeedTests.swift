import Foundation
import RoostSimulator
import Testing

/// Runs that once found an error, one in each file of `Seeds`: they must not fail again.
@Suite("Kept seeds")
struct SeedTests {
    private static let directory = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .appendingPathComponent("Seeds")

    private static func files() -> [URL] {
        do {
            return try FileManager.default.contentsOfDirectory(at: directory, includingPropertiesForKeys: nil)
                .filter { $0.pathExtension == "seed" }
                .sorted { $0.lastPathComponent < $1.lastPathComponent }
        } catch {
            return []
        }
    }

    @Test func `there are kept seeds`() {
        #expect(!SeedTests.files().isEmpty)
    }

    @Test(arguments: SeedTests.files()) func `a kept seed has no violations`(file: URL) throws {
        let kept = try #require(KeptSeed(try String(contentsOf: file, encoding: .utf8)))
        let report = try #require(kept.run(), "there is no scenario \(kept.scenario ?? "")")
        let scenario = kept.scenario.map { "--scenario \($0) " } ?? ""
        #expect(
            report.violations.isEmpty, "roost-sim \(scenario)--seed \(kept.seed) --options '\(kept.options)' --trace")
    }

    @Test(arguments: 1...20) func `a kept seed can be parsed from its text`(seed: UInt64) {
        let kept = KeptSeed(seed: seed, options: SimulationOptions(seed: seed))
        #expect(KeptSeed(kept.description + "\n") == kept)
        let played = KeptSeed(seed: seed, scenario: "both-away", options: SimulationOptions(seed: seed))
        #expect(KeptSeed(played.description) == played)
        #expect(KeptSeed("nodes=3") == nil)
        #expect(KeptSeed("seed=x") == nil)
    }
}
