/// The rows of a comparison as text, with aligned numbers.
struct ComparisonTable {
    let lines: [String]

    init(_ report: ComparisonReport) {
        let single: [String] = report.oneInFlight.map { [""] + ComparisonTable.load($0, window: 1) } ?? []
        lines = ComparisonTable.load(report.rows, window: report.window) + single + ComparisonTable.atRates(report)
    }

    private static func load(_ rows: [ComparisonReport.Row], window: Int) -> [String] {
        let base = rows.first { $0.server == .oneNode }
        let head = [
            "\(window) in flight", "messages/s", "CPU µs each", "paced at", "p50 ms", "p99 ms", "KB per idle socket",
            "generator cores",
            "an acknowledged message is",
        ]
        let cells = rows.map { row -> [String] in
            [
                row.server.name,
                ComparisonTable.cell(row.messagesPerSecond, base?.messagesPerSecond, digits: 0),
                ComparisonTable.cell(row.cpuMicrosecondsPerMessage, base?.cpuMicrosecondsPerMessage, digits: 1),
                decimal(row.pacedMessagesPerSecond.median, 0) + "/s",
                decimal(row.pacedP50Microseconds.median / 1000, 2),
                ComparisonTable.cell(row.pacedP99Microseconds, base?.pacedP99Microseconds, digits: 2, unit: 1000),
                ComparisonTable.cell(row.idleBytesPerSocket, base?.idleBytesPerSocket, digits: 1, unit: 1000),
                decimal(row.generatorCores.median, 2),
                row.promise,
            ]
        }
        return aligned([head] + cells)
    }

    /// A table, with all servers at each fixed rate.
    private static func atRates(_ report: ComparisonReport) -> [String] {
        let rates = Set(report.rows.flatMap { $0.atRates ?? [] }.map(\.rate)).sorted()
        let rows = rates.flatMap { rate in
            let base = report.row(.oneNode)?.atRates?.first { $0.rate == rate }
            return report.rows.compactMap { row -> [String]? in
                guard let figures = row.atRates?.first(where: { $0.rate == rate }) else { return nil }
                let reached = figures.messagesPerSecond.median
                return [
                    row.server.name, "\(rate)/s",
                    cell(figures.cpuMicrosecondsPerMessage, base?.cpuMicrosecondsPerMessage, digits: 0),
                    decimal(figures.p50Microseconds.median / 1000, 1),
                    decimal(figures.p99Microseconds.median / 1000, 1),
                    reached < 0.95 * Double(rate) ? "no: \(Int(reached))/s" : "yes",
                ]
            }
        }
        guard !rows.isEmpty else { return [] }
        return [""] + aligned([["at equal rates", "rate", "CPU µs each", "p50 ms", "p99 ms", "kept up"]] + rows)
    }

    /// The median, and its ratio to one node of Roost.
    private static func cell(
        _ value: ComparisonReport.Spread?, _ base: ComparisonReport.Spread?, digits: Int, unit: Double = 1
    ) -> String {
        guard let value else { return "–" }
        let text = decimal(value.median / unit, digits)
        guard let base, base.median > 0 else { return text }
        return "\(text) (\(decimal(value.median / base.median, 2)))"
    }

    /// Aligns the first and the last column to the left, all others to the right.
    static func aligned(_ cells: [[String]]) -> [String] {
        let columns = cells.map(\.count).max() ?? 0
        let widths = (0..<columns).map { column in cells.map { $0[column].count }.max() ?? 0 }
        return cells.map { row in
            row.enumerated().map { column, text in
                let blanks = String(repeating: " ", count: widths[column] - text.count)
                if column == columns - 1 { return text }
                return column == 0 ? text + blanks : blanks + text
            }
            .joined(separator: "  ")
        }
    }
}
