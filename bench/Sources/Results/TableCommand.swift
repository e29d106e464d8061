import ArgumentParser
import Foundation

struct TableCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "table", abstract: "Build the tables of bench/README.md from the newest saved results.",
        discussion: """
            Uses the runs that were saved with --save. Of runs with the same settings, the newest one is in the \
            table. The tables are between the lines <!-- results --> and <!-- /results --> of the page, and begin \
            with the newest ./bench/compare --save. --write also draws that comparison in bench/results/compare.svg.
            """)

    @Option(help: "The page.")
    var page = ProcessInfo.processInfo.environment["ROOST_BENCH_README"] ?? "bench/README.md"

    @Flag(help: "Write the table into the page instead of printing it.")
    var write = false

    @Flag(help: "Fail if the table in the page is out of date.")
    var check = false

    private static let begin = "<!-- results -->\n"
    private static let end = "<!-- /results -->"

    func run() async throws {
        let scenarios = RoostBench.configuration.subcommands.map { $0.configuration.commandName ?? "" }
        let folder = ResultsFolder()
        let comparison = try folder.newestComparison().map(ComparisonSection.init)
        let table = (comparison?.markdown ?? "") + TableCommand.table(of: try folder.newest(scenarios: scenarios))
        guard write || check else { return print(table) }
        let text = try ServerProcess.text(page)
        guard let begin = text.firstRange(of: TableCommand.begin), let end = text.firstRange(of: TableCommand.end),
            begin.upperBound <= end.lowerBound
        else { throw BenchFailure("\(page) has no \(TableCommand.begin)and \(TableCommand.end)") }
        let wanted = String(text[..<begin.upperBound]) + table + String(text[end.lowerBound...])
        if check, wanted != text {
            throw BenchFailure(
                "the table in \(page) is out of date: run ./bench/run table --write")
        }
        guard write else { return }
        try Data(wanted.utf8).write(to: URL(fileURLWithPath: page))
        if let comparison { try ChartStack(charts: comparison.charts).write(to: folder.image("compare")) }
    }

    /// The table of all runs; empty if no run is saved.
    private static func table(of runs: [SavedRun]) -> String {
        guard !runs.isEmpty else { return "" }
        let isOneBuild: Bool = Set(runs.map(\.commit)).count == 1
        var lines: [String] = ["| what | result |", "|---|---|"]
        if !isOneBuild { lines = ["| what | result | version |", "|---|---|---|"] }
        for run in runs {
            lines.append("| \(run.row.what) | \(run.row.result) |" + (isOneBuild ? "" : " \(run.commit ?? "–") |"))
        }
        // Some hosts add the clock rate to the name of the processor.
        let names: [String] = runs.map { "\($0.machine.cores) cores of \($0.machine.cpu)" }
        let machines: [String] = Set(names.map { $0.components(separatedBy: " @")[0] }).sorted()
        return lines.joined(separator: "\n") + "\n\nOn " + machines.joined(separator: "; ")
            + ". The commands are in `bench/results`.\n"
    }
}
