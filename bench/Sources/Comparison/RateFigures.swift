/// A server's figures at a fixed rate that is the same for all servers.
struct RateFigures: Codable {
    /// Messages that were due in each second.
    var rate: Int
    /// Messages that got their receipt in each second.
    var messagesPerSecond: ComparisonReport.Spread
    var cpuMicrosecondsPerMessage: ComparisonReport.Spread
    /// The time from when a message was due to its receipt.
    var p50Microseconds: ComparisonReport.Spread
    var p99Microseconds: ComparisonReport.Spread

    init(rate: Int, _ runs: [LoadReport]) {
        self.rate = rate
        messagesPerSecond = ComparisonReport.Spread(runs.map(\.messagesPerSecond))
        cpuMicrosecondsPerMessage = ComparisonReport.Spread(runs.compactMap(\.serverCPUMicrosecondsPerMessage))
        p50Microseconds = ComparisonReport.Spread(runs.map { Double($0.delivered.p50Microseconds) })
        p99Microseconds = ComparisonReport.Spread(runs.map { Double($0.delivered.p99Microseconds) })
    }

    /// Groups the runs of all rounds by their rate, lowest first.
    static func all(of runs: [LoadReport]) -> [RateFigures] {
        Set(runs.compactMap(\.rate)).sorted().map { rate in RateFigures(rate: rate, runs.filter { $0.rate == rate }) }
    }
}
