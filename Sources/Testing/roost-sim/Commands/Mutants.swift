import ArgumentParser
import RoostSimulator

/// `roost-sim mutants`: checks that the simulator notices every broken rule.
struct Mutants: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Break one rule at a time and check that the simulator notices.",
        discussion: "Fails if a mutant is not noticed in any of its seeds.")

    @Argument(help: "Mutants to run; all by default.")
    var names: [Mutant] = []
    @Option(help: "Maximum number of seeds for each mutant.")
    var seeds: UInt64 = 6000
    @Option(help: "Minimum number of seeds for each mutant, to measure how many notice it.")
    var atLeast: UInt64 = 50
    @Option(help: "Number of parallel runs.")
    var jobs = 2

    func run() async throws {
        Output.line("mutant                      noticed in              first  rules that noticed")
        var survivors: [Mutant] = []
        for mutant in names.isEmpty ? Mutant.allCases : names {
            if await !kill(mutant) { survivors.append(mutant) }
        }
        guard survivors.isEmpty else {
            Output.line("alive: \(survivors.map(\.rawValue).joined(separator: ", "))")
            throw ExitCode.failure
        }
        Output.line("all mutants were noticed")
    }

    private func kill(_ mutant: Mutant) async -> Bool {
        let runner = SeedRunner(seeds: 1...max(1, seeds), mutant: mutant, jobs: max(1, jobs))
        var runs: UInt64 = 0
        var noticed: [UInt64] = []
        var rules: [String: Int] = [:]
        await runner.run { report in
            runs += 1
            // A violation counts only if the same seed has none without the mutant.
            if let violation = report.violations.first, isClean(report.seed, report.options) {
                noticed.append(report.seed)
                rules[violation.rule.rawValue, default: 0] += 1
            }
            return noticed.isEmpty || runs < atLeast
        }
        let share = "\(noticed.count) of \(runs) (\(percent(noticed.count, of: Int(runs))) %)"
        let first = noticed.min().map(String.init) ?? "none"
        let names = rules.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map { "\($0.key) \($0.value)" }
        Output.line(
            """
            \(padded(mutant.rawValue, to: 26))  \(padded(share, to: 22))  \(padded(first, to: 5))  \
            \(names.joined(separator: ", "))
            """)
        return !noticed.isEmpty
    }

    private func isClean(_ seed: UInt64, _ options: SimulationOptions) -> Bool {
        var simulation = Simulation(seed: seed, options: options)
        return simulation.run().violations.isEmpty
    }

    private func percent(_ part: Int, of whole: Int) -> String {
        let tenths = (1000 * part + whole / 2) / max(1, whole)
        return "\(tenths / 10).\(tenths % 10)"
    }

    private func padded(_ text: String, to width: Int) -> String {
        text + String(repeating: " ", count: max(0, width - text.count))
    }
}
