import Foundation

/// The folder of saved runs, with one file for each: see its README.
struct ResultsFolder {
    private let path: String

    init() {
        path = ProcessInfo.processInfo.environment["ROOST_BENCH_RESULTS"] ?? "bench/results"
    }

    private struct File<Kept: KeptReport>: Encodable {
        let run: SavedRun
        let report: Kept
    }

    private struct Head: Decodable {
        let run: SavedRun
    }

    /// Saves a run under its date. Returns the path.
    func save(_ report: some KeptReport) throws -> String {
        let facts = report.facts
        let run = SavedRun(
            scenario: facts.scenario, finishedAt: facts.finishedAt, commandLine: facts.commandLine,
            machine: facts.machine, commit: facts.commit, row: report.row)
        let stamp = facts.finishedAt.replacing(":", with: "").replacing("T", with: "-").replacing("Z", with: "")
        let file = "\(path)/\(stamp)-\(facts.scenario).json"
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        do {
            try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
            try encoder.encode(File(run: run, report: report)).write(to: URL(fileURLWithPath: file))
        } catch {
            throw BenchFailure("the run cannot be saved in \(file): \(error.localizedDescription)")
        }
        // The project's pages show the plots of the newest run of each scenario.
        let charts = report.page.charts
        if !charts.isEmpty { try ChartStack(charts: charts).write(to: image(facts.scenario)) }
        return file
    }

    /// The path of the plots of a scenario's newest run.
    func image(_ scenario: String) -> String { "\(path)/\(scenario).svg" }

    /// The newest saved comparison with other servers; `nil` if there is none. One without a date is the oldest.
    func newestComparison() throws -> ComparisonReport? {
        let names = try files().filter { $0.hasPrefix("compare") && $0.hasSuffix(".json") }
        guard let newest = names.filter({ $0 != "compare.json" }).max() ?? names.first else { return nil }
        do {
            let data = try Data(contentsOf: URL(fileURLWithPath: "\(path)/\(newest)"))
            return try JSONDecoder().decode(ComparisonReport.self, from: data)
        } catch {
            throw BenchFailure("\(path)/\(newest) is not a comparison of this version")
        }
    }

    private func files() throws -> [String] {
        do {
            return try FileManager.default.contentsOfDirectory(atPath: path)
        } catch {
            throw BenchFailure("there are no results in \(path)")
        }
    }

    /// The newest run of each kind, in the order of `scenarios`.
    func newest(scenarios: [String]) throws -> [SavedRun] {
        var newest: [String: SavedRun] = [:]
        for file in try files() where file.hasSuffix(".json") {
            guard let run = try run(in: file) else { continue }
            if let known = newest[run.row.what], known.finishedAt >= run.finishedAt { continue }
            newest[run.row.what] = run
        }
        return newest.values.sorted { left, right in
            let places = [left, right].map { scenarios.firstIndex(of: $0.scenario) ?? scenarios.count }
            return (places[0], left.row.what) < (places[1], right.row.what)
        }
    }

    /// The run in a file; `nil` for a file of another tool.
    private func run(in file: String) throws -> SavedRun? {
        let data: Data
        do {
            data = try Data(contentsOf: URL(fileURLWithPath: "\(path)/\(file)"))
        } catch {
            throw BenchFailure("\(path)/\(file) cannot be read")
        }
        do {
            return try JSONDecoder().decode(Head.self, from: data).run
        } catch {
            return nil
        }
    }
}
