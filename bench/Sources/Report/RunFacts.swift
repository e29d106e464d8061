import Foundation
import RoostConnection

/// The facts about a run in every report: the scenario, time, machine and version.
struct RunFacts: Codable, Sendable {
    var scenario: String
    /// The command, without the path of the program.
    var commandLine: [String]
    var finishedAt: String
    var machine: Machine
    /// The commit of the load generator, with `-dirty` for uncommitted changes; `nil` if not run by `bench/run`.
    var commit: String?
    var nodes: [String]

    private static var commitHere: String? { ProcessInfo.processInfo.environment["ROOST_BENCH_COMMIT"] }

    /// Creates the facts from a report that has them under its own names.
    init(of report: LoadReport) {
        scenario = report.kind
        commandLine = Array(report.commandLine.dropFirst())
        finishedAt = report.finishedAt
        machine = report.machine
        commit = RunFacts.commitHere
        nodes = report.nodes
    }

    init(_ scenario: String, nodes: [NodeAddress]) throws {
        self.scenario = scenario
        commandLine = Array(CommandLine.arguments.dropFirst())
        finishedAt = Date.now.formatted(.iso8601)
        machine = try Machine.here()
        commit = RunFacts.commitHere
        self.nodes = nodes.map(\.description)
    }

    /// Sets the end time of the run.
    mutating func finish() {
        finishedAt = Date.now.formatted(.iso8601)
    }

    var text: String {
        "machine: \(machine.cpu), \(machine.cores) cores, Linux \(machine.kernel); \(nodes.count) node(s)"
            + (commit.map { "; \($0)" } ?? "")
    }
}
