import ArgumentParser
import Foundation
import RoostSimulator

/// `roost-sim run`: runs seeds and reports violations.
struct Run: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Run seeds and look for violated invariants (default).",
        discussion: "'roost-sim scenarios' lists the scenarios.")

    @Option(help: "Seeds to run, A..B.")
    var seeds = "1..100"
    @Option(help: "Stop after this many seconds, and ignore the upper bound of --seeds.")
    var seconds: Double?
    @Option(help: "Run only this seed.")
    var seed: UInt64?
    @Option(help: "Run this scenario instead of the random load.")
    var scenario: Scenario?
    @Option(help: "Options that replace those of the seed, as printed by a run.")
    var options: String?
    @Option(help: "Accounts that each node keeps in memory. With 0, they leave and return all the time.")
    var cache: UInt16?

    @Flag(help: "Damage logs in every run, also while the cluster shrinks, and also the last copies of messages.")
    var damage: Bool = false

    @Flag(help: "Two or three linked clusters, with travellers, cuts between them, and users who move.")
    var regions: Bool = false

    @Flag(help: "Operators drain nodes in every run.")
    var drains: Bool = false

    @Flag(help: "Shorter runs: a quarter of the time and load, with half of the faults of each kind.")
    var short: Bool = false

    @Option(help: "Rule to break; see 'roost-sim mutants'.")
    var mutant: Mutant?
    @Flag(help: "With --seed: print every event.")
    var trace = false
    @Flag(help: "Print one line for each seed.")
    var verbose = false
    @Option(help: "Number of parallel runs.")
    var jobs = 2
    @Option(help: "Save each seed with a violation as a file in this directory.", completion: .directory)
    var keep: String?

    func validate() throws {
        guard scenario == nil || !damage else {
            throw ValidationError("a scenario cannot go on after a loss: leave out --damage or --scenario")
        }
        guard scenario != nil, try regions || parsedOptions()?.regions ?? 1 > 1 else { return }
        throw ValidationError("a scenario runs in one cluster: leave out the regions or --scenario")
    }

    func run() async throws {
        if let seed {
            let runner = try makeRunner(seeds: seed...seed)
            let report = runner.run(seed, isPrinting: trace)
            show(report, isLong: true)
            if !report.violations.isEmpty { throw ExitCode.failure }
            return
        }
        let range = try ClosedRange(seeds: seeds)
        let last = seconds == nil ? range.upperBound : UInt64.max
        try await run(makeRunner(seeds: range.lowerBound...last))
    }

    private func makeRunner(seeds: ClosedRange<UInt64>) throws -> SeedRunner {
        SeedRunner(
            seeds: seeds, mutant: mutant, scenario: scenario, options: try parsedOptions(),
            cache: cache.map { Int($0) }, hasDamage: damage, hasRegions: regions, hasDrains: drains, isShort: short,
            jobs: max(1, jobs))
    }

    /// The arguments that a run needs besides its seed, each with a space after it.
    private var shape: String {
        let words: [String?] = [
            scenario.map { "--scenario \($0.name) " }, options.map { "--options '\($0)' " },
            mutant.map { "--mutant \($0.rawValue) " }, cache.map { "--cache \($0) " }, regions ? "--regions " : nil,
            damage ? "--damage " : nil, drains ? "--drains " : nil, short ? "--short " : nil,
        ]
        return words.compactMap { $0 }.joined()
    }

    private func run(_ runner: SeedRunner) async throws {
        let clock = ContinuousClock()
        let begin = clock.now
        var lastWord = begin
        var totals = Totals()
        var unkept: (any Error)?
        await runner.run { report in
            totals.add(report)
            if !report.violations.isEmpty, let keep {
                do { try Run.keep(report, in: keep) } catch { unkept = error }
            }
            if verbose || !report.violations.isEmpty { show(report, isLong: false) }
            let now = clock.now
            if now - lastWord > .seconds(5) {
                lastWord = now
                let span = Int((now - begin) / .seconds(1))
                Output.line("\(totals.runs) seeds in \(span) s, \(totals.failed.count) with violations")
            }
            return seconds.map { now - begin < .seconds($0) } ?? true
        }
        if let unkept { throw unkept }
        let milliseconds = (clock.now - begin) / .milliseconds(1) * Double(runner.jobs) / Double(max(1, totals.runs))
        Output.line(
            """
            \(totals.runs) seeds, \(totals.events / max(1, totals.runs)) events and \(totals.sent / max(1, totals.runs)) \
            messages sent a seed, \((milliseconds * 10).rounded() / 10) ms of a core a seed
            """)
        Output.line("\(totals.evictions) evictions and \(totals.loads) loads of accounts in all")
        Output.line("\(totals.injuries) damaged places in \(totals.injured) seeds, \(totals.losses) reported losses")
        if totals.moves > 0 { Output.line("\(totals.moves) moves to another region") }
        guard totals.failed.isEmpty else {
            let failed = totals.failed.sorted()
            Output.line(
                """
                violations in \(failed.count) seeds: \(failed.prefix(50).map(String.init).joined(separator: ", "))
                see one: roost-sim \(shape)--seed \(failed[0]) --trace
                """)
            throw ExitCode.failure
        }
        Output.line("0 violations")
    }

    private struct Totals {
        var runs = 0
        var events = 0
        var sent = 0
        var loads: Int = 0
        var evictions: Int = 0
        var moves: Int = 0
        var injuries: Int = 0
        var injured: Int = 0
        var losses: Int = 0
        var failed: [UInt64] = []

        mutating func add(_ report: SimulationReport) {
            runs += 1
            events += report.events
            sent += report.sent
            loads += report.loads
            moves += report.moves
            injuries += report.injuries
            injured += min(1, report.injuries)
            losses += report.lossReports
            evictions += report.evictions
            if !report.violations.isEmpty { failed.append(report.seed) }
        }
    }

    private static func keep(_ report: SimulationReport, in directory: String) throws {
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        let line = "\(KeptSeed(report))\n"
        let name = "\(report.scenario.map { "\($0)-" } ?? "")\(report.seed).seed"
        try line.write(toFile: "\(directory)/\(name)", atomically: true, encoding: .utf8)
    }

    private func parsedOptions() throws -> SimulationOptions? {
        guard let options else { return nil }
        guard let parsed = SimulationOptions(options) else {
            throw ValidationError("--options must be options as printed by a run, such as 'nodes=3 crashes=2'")
        }
        return parsed
    }

    private func show(_ report: SimulationReport, isLong: Bool) {
        let hash = String(report.traceHash, radix: 16)
        Output.line(
            """
            seed \(report.seed)  trace \(hash)  \(report.events) events  \(report.sent) sent  \(report.delivered) delivered  \
            \(report.repeated) again  \(report.presenceMessages) about presence\(report.lost > 0 ? "  \(report.lost) lost for good" : "")
            """)
        if isLong || !report.violations.isEmpty { Output.line("  \(report.options)") }
        for violation in report.violations { Output.line("  VIOLATION \(violation)") }
    }
}

extension ClosedRange<UInt64> {
    /// Reads the value of `--seeds`.
    init(seeds: String) throws {
        let bounds = seeds.split(separator: ".", omittingEmptySubsequences: true).compactMap { UInt64($0) }
        guard bounds.count == 2, bounds[0] <= bounds[1] else {
            throw ValidationError("--seeds must be a range such as 1..100")
        }
        self = bounds[0]...bounds[1]
    }
}

extension Mutant: ExpressibleByArgument {}

extension Scenario: ExpressibleByArgument {
    /// The names, for the help and for error messages.
    public static var allValueStrings: [String] { all.map(\.name) }

    /// The scenario of this name.
    public init?(argument: String) {
        guard let scenario = Scenario.named(argument) else { return nil }
        self = scenario
    }
}
