import RoostConnection
import RoostOperator

/// Watches a move until it has ended. Any node can answer.
struct MoveWatch {
    let isJSON: Bool
    /// The options that make suggested commands ask the same node.
    let suffix: String

    private static let pause = Duration.milliseconds(500)
    /// How long to keep asking when no node answers.
    private static let timeout = Duration.seconds(30)

    /// Polls the progress and returns the first result of `ending` that is not `nil`.
    func run<End>(_ link: ClusterLink, until ending: (MoveProgress) -> End?) async throws -> End {
        let interruption = Interruption(saying: try farewell)
        defer { interruption.end() }
        var link = link
        var view = MoveView()
        var display = ProgressDisplay(isJSON: isJSON)
        defer { display.close() }
        let start = ContinuousClock.now
        var answeredAt = start
        while true {
            do {
                let progress = try await link.get("/admin/v1/ring/progress", as: MoveProgress.self)
                answeredAt = .now
                view.note(progress, atSeconds: (answeredAt - start) / .seconds(1))
                if let end = ending(progress) { return end }
                try display.show(ProgressReport(view), as: view.line)
            } catch let error as ClientError {
                guard error.isOfOneNode, .now - answeredAt < MoveWatch.timeout else {
                    throw Refused("\(error). The move continues. To watch it from another node: roost rebalance")
                }
            }
            try await Task.sleep(for: MoveWatch.pause)
        }
    }

    private var farewell: String {
        get throws {
            guard !isJSON else { return try JSONLine.text("end", ["outcome": "interrupted"]) }
            return """

                The move continues. To watch it: roost rebalance\(suffix)
                To pause it: roost rebalance pause\(suffix). To undo it: roost rebalance abort\(suffix)
                """
        }
    }
}
