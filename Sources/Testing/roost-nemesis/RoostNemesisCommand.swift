import ArgumentParser
import Dispatch
import Foundation
import RoostNemesis

/// `roost-nemesis`: tests real nodes under faults.
@main
struct RoostNemesisCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roost-nemesis",
        abstract: "Run a cluster of real nodes under load, cause faults, and check every message.",
        discussion: """
            The users form a circle: each one sends numbered messages to the next. Meanwhile nodes are killed, \
            paused and cut off from each other, and disks are filled and damaged. Every `sent` message must arrive \
            once, in order and unchanged. The exit code is 0 if every promise was kept.

            Partitions and full disks need root and iproute2; without them the report lists the missing faults.
            """)

    @Flag(help: "Run every nemesis and at least a million messages: about an hour.")
    var long = false

    @Flag(help: "Run three regions 80 ms apart, with travellers, cuts, kills and moves. Needs vde-wirefilter.")
    var regions = false

    @Option(help: "The roost program to test.")
    var roost = ProcessInfo.processInfo.environment["ROOST_BIN"] ?? RoostNemesisCommand.neighbour

    @Option(help: "Seed that determines the order, targets and times of the faults.")
    var seed: UInt64 = .random(in: 1...999_999)

    @Option(help: "Nodes at the beginning. (default: 3, long 5)")
    var nodes: Int?

    @Option(help: "Users; each sends to the next. (default: 10, long 40)")
    var pairs: Int?

    @Option(help: "Messages of a pair that may wait for `sent`. (default: 16)")
    var window: Int?

    @Option(help: "Bytes of a message. (default: 200)")
    var bytes: Int?

    @Option(help: "Messages a second of all pairs together; 0 for no limit. (default: 4000, long 2000)")
    var rate: Int?

    @Option(help: "How often every nemesis strikes. (default: 1, long 3)")
    var rounds: Int?

    @Option(help: "Total number of joins, each followed by a leave. (default: 0, long 30)")
    var joins: Int?

    @Option(help: "Run only nemeses with this text in their name.")
    var only: String?

    @Option(help: "Minimum of acknowledged messages. (default: 0, long 1000000)")
    var messages: Int?

    @Option(help: "Factor for the limits on stalls, for a busy machine.")
    var slack = 1.0

    @Flag(help: "Use no network namespaces and no mounts, even if the machine allows them.")
    var signalsOnly = false

    @Flag(help: "Keep logs and data after the run. (default: only the logs of a failed run)")
    var keep = false

    @Option(help: "Write the report as JSON to this file.")
    var json: String?

    @Option(
        help: ArgumentHelp(
            "Start no nodes and cause no faults: run the checked load on this cluster until SIGTERM.", valueName: "urls"
        ))
    var loadOn: String?

    func run() async throws {
        var options = long ? NemesisOptions.long(roost: roost) : NemesisOptions(roost: roost)
        options.seed = seed
        if regions {
            (options.nodes, options.workload.pairs, options.workload.rate) = (3, long ? 9 : 3, long ? 500 : 50)
        }
        options.nodes = nodes ?? options.nodes
        options.workload.pairs = pairs ?? options.workload.pairs
        options.workload.window = window ?? options.workload.window
        options.workload.bytes = bytes ?? options.workload.bytes
        options.workload.rate = rate ?? options.workload.rate
        options.rounds = rounds ?? options.rounds
        options.messagesMin = messages ?? options.messagesMin
        options.only = only
        options.joinCycles = joins ?? options.joinCycles
        options.slack = slack
        options.isIsolated = !signalsOnly
        options.keepsFiles = keep
        let stopRequest = StopRequest()
        let signals = [SIGINT, SIGTERM].map { RoostNemesisCommand.watch($0, stopRequest) }
        defer { for signal in signals { signal.cancel() } }
        let progress: (String) -> Void = { FileHandle.standardError.write(Data("\($0)\n".utf8)) }
        if let loadOn {
            let load: LoadRun = try LoadRun(options, urls: loadOn)
            let report: LoadReport = try await load.run(until: stopRequest, progress: progress)
            return try finish(report, text: report.text, isFaultless: report.totals.isFaultless)
        }
        if regions {
            var run: RegionsRun = try RegionsRun(options, stopRequest: stopRequest, progress: progress)
            let report: RegionsReport = try await run.run()
            return try finish(report, text: report.text, isFaultless: report.isFaultless)
        }
        var run = try NemesisRun(options, stopRequest: stopRequest, progress: progress)
        let report = try await run.run()
        try finish(report, text: report.text, isFaultless: report.isFaultless, format: [.prettyPrinted, .sortedKeys])
    }

    private func finish(
        _ report: some Encodable, text: String, isFaultless: Bool, format: JSONEncoder.OutputFormatting = []
    ) throws {
        print(text)
        let encoder = JSONEncoder()
        encoder.outputFormatting = format
        if let json { try encoder.encode(report).write(to: URL(filePath: json)) }
        guard isFaultless else { throw ExitCode.failure }
    }

    /// Ends the run cleanly: otherwise the nodes would keep running, because they are in separate sessions.
    private static func watch(_ number: Int32, _ stopRequest: StopRequest) -> any DispatchSourceSignal {
        signal(number, SIG_IGN)
        let source = DispatchSource.makeSignalSource(signal: number)
        source.setEventHandler {
            FileHandle.standardError.write(Data("ending: the report follows\n".utf8))
            stopRequest.make()
        }
        source.resume()
        return source
    }

    /// The program `roost` next to this one.
    private static var neighbour: String {
        URL(filePath: "/proc/self/exe").resolvingSymlinksInPath().deletingLastPathComponent().appending(path: "roost")
            .path
    }
}
