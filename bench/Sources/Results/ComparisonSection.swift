/// The newest saved `./bench/compare`, as shown in bench/README.md.
struct ComparisonSection {
    let report: ComparisonReport

    private typealias Column = (title: String, cell: (ComparisonReport.Row) -> String)

    var markdown: String {
        let rates: [Int] = Set(report.rows.flatMap { $0.atRates ?? [] }.map(\.rate)).sorted()
        let atRates: [Column] = rates.map { (rate: Int) -> Column in
            figure("CPU µs each at \(rate) a second", digits: 0) { row in
                report.row(row.server)?.atRates?.first { $0.rate == rate }?.cpuMicrosecondsPerMessage
            }
        }
        let idle: Column = figure("KB per idle socket", digits: 1, unit: 1000) { $0.idleBytesPerSocket }
        let promise: Column = ("an acknowledged message is", { $0.promise })
        let rounds: Int = report.rows.map(\.messagesPerSecond.rounds.count).max() ?? 0
        return (report.oneInFlight.map { table($0, window: 1, further: atRates) } ?? "")
            + table(report.rows, window: report.window, further: [idle, promise])
            + "Medians of \(rounds) rounds in turn, \(report.pairs) pairs, \(report.bodyBytes) bytes:\n"
            + report.versions.joined(separator: ", ") + ".\n\n"
    }

    private func figure(
        _ title: String, digits: Int, unit: Double = 1,
        _ value: @escaping (ComparisonReport.Row) -> ComparisonReport.Spread?
    ) -> Column {
        (title, { value($0).map { decimal($0.median / unit, digits) } ?? "–" })
    }

    private func table(_ rows: [ComparisonReport.Row], window: Int, further: [Column]) -> String {
        let load: [Column] = [
            ("\(window) in flight", { $0.server.name }),
            figure("messages/s", digits: 0) { $0.messagesPerSecond },
            figure("CPU µs each", digits: 0) { $0.cpuMicrosecondsPerMessage },
            figure("p50 at half of that rate, ms", digits: 1, unit: 1000) { $0.pacedP50Microseconds },
            figure("p99, ms", digits: 0, unit: 1000) { $0.pacedP99Microseconds },
        ]
        let columns: [Column] = load + further
        let cells: [[String]] =
            [columns.map(\.title), columns.map { _ in "---" }] + rows.map { row in columns.map { $0.cell(row) } }
        return cells.map { "| " + $0.joined(separator: " | ") + " |\n" }.joined() + "\n"
    }

    var charts: [any Chart] {
        func bars(_ value: (ComparisonReport.Row) -> Double) -> [(name: String, value: Double)] {
            report.rows.map { ($0.server.name, value($0)) }
        }
        return [
            BarChart(
                title: "Messages a second, each with its receipt", unit: "messages/s",
                bars: bars(\.messagesPerSecond.median)),
            BarChart(
                title: "CPU of the server processes for one of them", unit: "µs",
                bars: bars(\.cpuMicrosecondsPerMessage.median)),
        ]
    }
}
