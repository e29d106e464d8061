import Foundation

/// The result of `population`.
struct PopulationReport: KeptReport, Decodable {
    struct Phase: Codable, Sendable {
        var name: String
        var seconds: Double
        var figures: [Figure] = []
        /// Why it did not come to its end.
        var failure: String?

        var text: String {
            let lines = figures.map(\.text) + (failure.map { ["FAILED: \($0)"] } ?? [])
            return (["\(name), \(decimal(seconds, 1)) s"] + lines).joined(separator: "\n  ")
        }
    }

    var facts: RunFacts
    var accounts: Int
    var arePlain: Bool
    var phases: [Phase] = []

    private struct Saved: Decodable {
        let report: PopulationReport?
    }

    /// Reads a file of `--json` or of `--save`.
    static func read(_ path: String) throws -> PopulationReport {
        do {
            let data = try Data(contentsOf: URL(fileURLWithPath: path))
            return try JSONDecoder().decode(Saved.self, from: data).report
                ?? JSONDecoder().decode(PopulationReport.self, from: data)
        } catch {
            throw BenchFailure("\(path) is no report of population: write one with --json")
        }
    }

    var failed: [String] { phases.filter { $0.failure != nil }.map(\.name) }
    var missed: [String] { named.filter(\.isMissed).map(\.name) }

    /// All figures, each with its phase in its name.
    private var named: [Figure] {
        phases.flatMap { phase in
            phase.figures.map { figure in
                var figure = figure
                figure.name = "\(phase.name): \(figure.name)"
                return figure
            }
        }
    }

    /// How time and memory have grown since a run with fewer accounts.
    func growth(since smaller: PopulationReport) -> [Figure] {
        let factor = Double(accounts) / Double(max(1, smaller.accounts))
        return named.filter(\.grows).compactMap { figure in
            guard let before = smaller.named.first(where: { $0.name == figure.name }), before.value > 0 else {
                return nil
            }
            return Figure(
                figure.name, figure.value / before.value, .times, atMost: factor, note: "from \(before.amount)")
        }
    }

    private var verdict: String {
        let targets = named.count { $0.atMost != nil }
        var parts = ["\(targets - missed.count) of \(targets) targets met"]
        if !missed.isEmpty { parts.append("missed: " + missed.joined(separator: ", ")) }
        if !failed.isEmpty { parts.append("FAILED: " + failed.joined(separator: ", ")) }
        return parts.joined(separator: "; ")
    }

    var text: String {
        (["population: \(accounts) idle accounts", facts.text] + phases.map(\.text) + [verdict]).joined(separator: "\n")
    }

    var row: TableRow {
        let figures = phases.flatMap(\.figures)
        let worst: [String] = ["memory for each account", "CPU until ready", "longest pause"].compactMap { name in
            figures.filter { $0.name == name }.max { $0.value < $1.value }.map { "\(name) \($0.amount)" }
        }
        return TableRow(
            what: "`population`, 3 node(s): \(accounts) idle accounts" + (arePlain ? ", from before the upgrade" : ""),
            result: (worst + [verdict]).joined(separator: "; "))
    }
}
