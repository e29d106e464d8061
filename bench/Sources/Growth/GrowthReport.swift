/// The result of `growth`.
struct GrowthReport: KeptReport {
    /// The names of `roost-counts`, and what people read for them.
    private static let kinds: [(key: String, name: String)] = [
        ("steps", "steps"), ("records", "records"), ("peer-messages", "messages to nodes"), ("syncs", "syncs"),
        ("peer-writes", "writes to nodes"),
    ]

    struct Size: Codable {
        let nodes: Int
        /// For one message: the count of the busiest node, times the nodes.
        let busiest: [String: Double]

        /// Reads lines like "day 3 steps 215.74 216.09".
        init(nodes: Int, printed: String) throws {
            var busiest: [String: Double] = [:]
            for (key, _) in GrowthReport.kinds {
                let line: Substring? = printed.split(separator: "\n").first { $0.hasPrefix("day \(nodes) \(key) ") }
                guard let count = line?.split(separator: " ").last.flatMap({ Double($0) }) else {
                    throw BenchFailure("roost-counts has not counted \(key). Build both programs from one checkout")
                }
                busiest[key] = count
            }
            (self.nodes, self.busiest) = (nodes, busiest)
        }
    }

    var facts: RunFacts
    let peopleOnEachNode: Int
    var sizes: [Size] = []

    var text: String {
        let rows: [[String]] = GrowthReport.kinds.map { kind in
            sizes.map { decimal($0.busiest[kind.key] ?? 0, 1) } + [kind.name]
        }
        let table: Columns = Columns(rows, heads: sizes.map { "\($0.nodes) NODES" } + ["FOR ONE MESSAGE"])
        let head: String = "growth: the busiest node, times the nodes; \(peopleOnEachNode) people on each"
        return ([head] + table.lines).joined(separator: "\n")
    }

    var row: TableRow {
        let ratios: [String] = curves.compactMap { curve in
            curve.points.last.map { "\(curve.name) × \(decimal($0.y, 1))" }
        }
        return TableRow(
            what: "`growth`: \(peopleOnEachNode) people on each node; "
                + "the busiest of \(sizes.last?.nodes ?? 0) nodes against the busiest of \(firstSize)",
            result: ratios.joined(separator: ", "))
    }

    var page: Page {
        let chart: LineChart = LineChart(
            title: "Work of the busiest node, with \(peopleOnEachNode) people on each node. Flat is best",
            xUnit: "nodes", yUnit: "times that among \(firstSize) nodes", curves: curves)
        return Page(text: text, charts: [chart])
    }

    private var firstSize: Int { sizes.first?.nodes ?? 0 }

    /// A single node sends nothing to others, so it has no such curves.
    private var curves: [LineChart.Curve] {
        GrowthReport.kinds.compactMap { kind in
            guard let first = sizes.first?.busiest[kind.key], first > 0 else { return nil }
            return LineChart.Curve(
                name: kind.name, points: sizes.map { (Double($0.nodes), ($0.busiest[kind.key] ?? 0) / first) })
        }
    }
}
