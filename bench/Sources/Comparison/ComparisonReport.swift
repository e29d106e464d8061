import Foundation

/// The result of `./bench/compare`: the figures of each server, from the same rounds on one machine.
struct ComparisonReport: Report, Codable {
    /// The results of one server.
    struct Row: Codable {
        var server: ComparedServer
        /// Messages with a receipt in each second, with full windows.
        var messagesPerSecond: Spread
        /// The CPU time of all server processes in that time, for each message.
        var cpuMicrosecondsPerMessage: Spread
        /// The cores that the load generator used in that time. Close to its number of loops, it was the bottleneck.
        var generatorCores: Spread
        /// Cores used by other programs: the worse of the two runs of a round.
        var otherCores: Spread
        /// Messages that were due in each second of the paced run: half of the rate with full windows.
        var pacedMessagesPerSecond: Spread
        /// The time from when a message was due to its receipt, in the paced run.
        var pacedP50Microseconds: Spread
        var pacedP99Microseconds: Spread
        /// Growth of resident memory for each connected, authenticated socket; `nil` if not measured.
        var idleBytesPerSocket: Spread?
        /// The figures at fixed rates; `nil` in older reports.
        var atRates: [RateFigures]?
        var promise: String

        init(_ server: ComparedServer, _ rounds: [ComparisonRound]) {
            self.server = server
            messagesPerSecond = Spread(rounds.map(\.full.messagesPerSecond))
            cpuMicrosecondsPerMessage = Spread(rounds.compactMap(\.full.serverCPUMicrosecondsPerMessage))
            generatorCores = Spread(
                rounds.map { $0.full.generatorCPUMicrosecondsPerMessage * $0.full.messagesPerSecond / 1e6 })
            otherCores = Spread(rounds.map { max($0.full.otherCores, $0.paced.otherCores) })
            pacedMessagesPerSecond = Spread(rounds.compactMap(\.paced.rate).map(Double.init))
            pacedP50Microseconds = Spread(rounds.map { Double($0.paced.delivered.p50Microseconds) })
            pacedP99Microseconds = Spread(rounds.map { Double($0.paced.delivered.p99Microseconds) })
            let idle = rounds.compactMap(\.idle).map { Double($0.residentBytesPerSocket) }
            idleBytesPerSocket = idle.isEmpty ? nil : Spread(idle)
            atRates = RateFigures.all(of: rounds.flatMap(\.atRates))
            promise = server.promise
        }
    }

    /// One figure, with the values of all rounds.
    struct Spread: Codable {
        var median: Double
        var rounds: [Double]

        init(_ rounds: [Double]) {
            self.rounds = rounds
            let sorted = rounds.sorted()
            let middle = sorted.count / 2
            median =
                sorted.isEmpty ? 0 : sorted.count % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2
        }
    }

    var finishedAt: String
    var machine: Machine
    /// The versions of the compared servers.
    var versions: [String]
    var seconds: Double
    var pairs: Int
    var window: Int
    var bodyBytes: Int
    var idleSockets: Int
    var rows: [Row]
    /// The same with one message in flight; `nil` in older reports, and if that is the `window`.
    var oneInFlight: [Row]?

    init(
        _ rounds: [ComparedServer: [ComparisonRound]], oneInFlight: [ComparedServer: [ComparisonRound]],
        versions: [String]
    ) throws {
        guard let first = rounds.values.first?.first else { throw BenchFailure("there are no reports to compare") }
        finishedAt = Date.now.formatted(.iso8601)
        machine = try Machine.here()
        self.versions = versions
        seconds = first.full.seconds.rounded()
        pairs = first.full.pairs
        window = first.full.window
        bodyBytes = first.full.bodyBytes
        idleSockets = rounds.values.joined().compactMap(\.idle?.sockets).max() ?? 0
        rows = ComparisonReport.rows(of: rounds)
        self.oneInFlight = oneInFlight.isEmpty ? nil : ComparisonReport.rows(of: oneInFlight)
    }

    private static func rows(of rounds: [ComparedServer: [ComparisonRound]]) -> [Row] {
        ComparedServer.allCases.compactMap { server in rounds[server].map { Row(server, $0) } }
    }

    func row(_ server: ComparedServer) -> Row? {
        rows.first { $0.server == server }
    }

    func rateWithOneInFlight(_ server: ComparedServer) -> Spread? {
        (window == 1 ? rows : oneInFlight)?.first { $0.server == server }?.messagesPerSecond
    }

    var text: String {
        let rounds = rows.map(\.messagesPerSecond.rounds.count).max() ?? 0
        var lines = [
            "compare: \(rounds) round(s) of \(Int(seconds)) s, \(pairs) pairs, \(bodyBytes) B, every message with its "
                + "receipt. Medians; in brackets the ratio to one node of Roost",
            "machine: \(machine.cpu), \(machine.cores) cores, Linux \(machine.kernel); "
                + versions.joined(separator: ", "),
            "",
        ]
        lines += ComparisonTable(self).lines
        let limited = rows.filter { $0.generatorCores.median > 0.95 }.map(\.server.name)
        if !limited.isEmpty {
            lines += [
                "",
                "The load generator used a whole core, so these servers may be faster than the printed rate: "
                    + limited.joined(separator: " and ") + ". The CPU time of a message is not affected.",
            ]
        }
        let others = (rows + (oneInFlight ?? [])).flatMap(\.otherCores.rounds)
        if let most = others.max(), let least = others.min(), most > LoadReport.otherCoresMax {
            lines += [
                "",
                "Other programs used \(decimal(least, 2)) to \(decimal(most, 2)) cores meanwhile, so rates and latencies are "
                    + "worse and not comparable. The CPU time of a message is less exact too, because batches differ.",
            ]
        }
        let targets = ComparisonTarget.all.compactMap { $0.line(self) }
        if !targets.isEmpty { lines += [""] + targets }
        return lines.joined(separator: "\n")
    }
}

/// The measurements of one round on one server.
struct ComparisonRound {
    var full: LoadReport
    var paced: LoadReport
    var idle: IdleReport?
    var atRates: [LoadReport]
}
