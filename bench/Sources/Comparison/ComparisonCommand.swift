import ArgumentParser
import Foundation

struct ComparisonCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "comparison", abstract: "Combine the reports of ./bench/compare into one table.",
        discussion: """
            The directory contains ROUND.SUBJECT.full.json, ROUND.SUBJECT.paced.json and, if idle sockets were \
            measured, ROUND.SUBJECT.idle.json. Each fixed rate adds ROUND.SUBJECT.rate-RATE.json. If a round of a \
            server is incomplete, it is left out. With --day, the files are ROUND.SUBJECT.day-RATE.json. The load with \
            one message in flight has ROUND.SUBJECT.single.full.json and ROUND.SUBJECT.single.paced.json.
            """,
        shouldDisplay: false)

    @Argument(help: "Directory of the reports.")
    var directory: String

    @Option(help: "Version to write into the report; can be repeated.")
    var version: [String] = []

    @Option(help: "Write the comparison as JSON to this file; can be repeated.")
    var json: [String] = []

    @Flag(help: "Compare runs of the mixed workload.")
    var day = false

    func run() async throws {
        let names = try Set(files())
        let report: any Report = try day ? days(among: names) : pairs(among: names)
        print(Drafts.labelled(report.text))
        guard json.isEmpty || Drafts.names.isEmpty else {
            throw BenchFailure("the load generator is a draft, so no file was written. Unset ROOST_BENCH_BIN")
        }
        for path in json { try report.write(to: path) }
    }

    private func days(among names: Set<String>) throws -> DayComparison {
        var runs: [String: [DayComparison.Run]] = [:]
        for name in names.sorted() where name.contains(".day-") {
            runs[String(name.split(separator: ".")[1]), default: []].append(try read(name))
        }
        return try DayComparison(runs, versions: version)
    }

    private func pairs(among names: Set<String>) throws -> ComparisonReport {
        try ComparisonReport(rounds("", among: names), oneInFlight: rounds(".single", among: names), versions: version)
    }

    private func rounds(_ load: String, among names: Set<String>) throws -> [ComparedServer: [ComparisonRound]] {
        let count = names.compactMap { $0.split(separator: ".").first.flatMap { Int($0) } }.max() ?? 0
        var rounds: [ComparedServer: [ComparisonRound]] = [:]
        for round in 1...max(1, count) {
            for server in ComparedServer.allCases {
                let prefix = "\(round).\(server.rawValue)\(load)"
                guard names.isSuperset(of: ["\(prefix).full.json", "\(prefix).paced.json"]) else { continue }
                rounds[server, default: []].append(
                    try self.round(prefix, among: names))
            }
        }
        return rounds
    }

    private func round(_ prefix: String, among names: Set<String>) throws -> ComparisonRound {
        try ComparisonRound(
            full: read("\(prefix).full.json"), paced: read("\(prefix).paced.json"),
            idle: names.contains("\(prefix).idle.json") ? read("\(prefix).idle.json") : nil,
            atRates: names.filter { $0.hasPrefix("\(prefix).rate-") }.map { try read($0) })
    }

    private func files() throws -> [String] {
        do {
            return try FileManager.default.contentsOfDirectory(atPath: directory)
        } catch {
            throw BenchFailure("\(directory) cannot be read: \(error.localizedDescription)")
        }
    }

    private func read<Value: Decodable>(_ name: String) throws -> Value {
        let url = URL(fileURLWithPath: directory).appendingPathComponent(name)
        do {
            return try JSONDecoder().decode(Value.self, from: Data(contentsOf: url))
        } catch {
            throw BenchFailure("\(url.path) is not a report of this version: \(error)")
        }
    }
}
