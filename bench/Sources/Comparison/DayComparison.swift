import Foundation

/// The result of `./bench/compare --day`: the workload of `mixed` on each server, from the same rounds on one machine.
struct DayComparison: Report {
    typealias Spread = ComparisonReport.Spread

    /// The part of a `MixedReport` that is compared.
    struct Run: Decodable {
        let people: Int
        let ratePerSecond: Int
        let counts: MixedCounts
        let due: Int
        let shown: LatencyResult
        let shownInGroups: LatencyResult
        let servers: [ServerUse]
        /// The reports of release 0.7 lack these three.
        let awayPercent: Int?
        let generatorLateness: LatencyResult?
        let perMessage: [NodeWork.Kind: Double]?
    }

    /// One server at one rate.
    struct Row: Encodable {
        let server: String
        let rate: Int
        let cpuMicrosecondsPerDelivery: Spread
        /// The time until an online reader has a message from one person.
        let p50Microseconds: Spread
        let p99Microseconds: Spread
        let groupP99Microseconds: Spread
        /// The share of the deliveries that never happened.
        let missedPercent: Spread
        let generatorLateP99Microseconds: Spread?
        let perMessage: [NodeWork.Kind: Spread]

        init(_ server: String, rate: Int, _ runs: [Run]) {
            (self.server, self.rate) = (server, rate)
            cpuMicrosecondsPerDelivery = Spread(
                runs.map { $0.servers.reduce(0) { $0 + $1.cpuSeconds } * 1e6 / Double(max(1, $0.counts.received)) })
            p50Microseconds = Spread(runs.map { Double($0.shown.percentiles.p50Microseconds) })
            p99Microseconds = Spread(runs.map { Double($0.shown.percentiles.p99Microseconds) })
            groupP99Microseconds = Spread(runs.map { Double($0.shownInGroups.percentiles.p99Microseconds) })
            missedPercent = Spread(runs.map { 100 * Double($0.due - $0.counts.received) / Double(max(1, $0.due)) })
            let late: [Double] = runs.compactMap(\.generatorLateness).map { Double($0.percentiles.p99Microseconds) }
            generatorLateP99Microseconds = late.isEmpty ? nil : Spread(late)
            perMessage = Dictionary(grouping: runs.flatMap { $0.perMessage ?? [:] }, by: \.key).mapValues {
                Spread($0.map(\.value))
            }
        }
    }

    let finishedAt = Date.now.formatted(.iso8601)
    let machine: Machine
    let versions: [String]
    let people: Int
    let awayPercent: Int
    let rows: [Row]

    /// Combines the runs of each server.
    init(_ runs: [String: [Run]], versions: [String]) throws {
        machine = try Machine.here()
        self.versions = versions
        people = runs.values.first?.first?.people ?? 0
        awayPercent = runs.values.first?.first?.awayPercent ?? 0
        rows = runs.flatMap { server, runs in
            Dictionary(grouping: runs, by: \.ratePerSecond).map { Row(server, rate: $0.key, $0.value) }
        }
        .sorted { ($0.rate, $0.server) < ($1.rate, $1.server) }
    }

    var text: String {
        let head = [
            "", "messages/s", "CPU µs a delivery", "p50 ms", "p99 ms", "p99 ms in groups", "generator late, p99 ms",
            "missed",
        ]
        let cells: [[String]] = rows.map { row in
            let delays: [Spread?] = [
                row.p50Microseconds, row.p99Microseconds, row.groupP99Microseconds, row.generatorLateP99Microseconds,
            ]
            let texts: [String] = delays.map { delay in delay.map { decimal($0.median / 1000, 1) } ?? "–" }
            return [row.server, "\(row.rate)", decimal(row.cpuMicrosecondsPerDelivery.median, 0)] + texts
                + ["\(decimal(row.missedPercent.median, 1)) %"]
        }
        let lines = [
            "compare --day: \(rows.first?.missedPercent.rounds.count ?? 0) round(s), \(people) people, "
                + "\(awayPercent) % away. Medians",
            "machine: \(machine.cpu), \(machine.cores) cores; " + versions.joined(separator: ", "), "",
        ]
        return (lines + ComparisonTable.aligned([head] + cells) + [""] + work).joined(separator: "\n")
    }

    private var work: [String] {
        let kinds: [NodeWork.Kind] = NodeWork.Kind.allCases
        let cells: [[String]] = rows.map { row in
            [row.server, "\(row.rate)"] + kinds.map { row.perMessage[$0].map { decimal($0.median, 2) } ?? "–" }
        }
        return ComparisonTable.aligned([["for one message", "messages/s"] + kinds.map(\.name)] + cells)
    }
}
