import ArgumentParser
import RoostRestoreSimulator
import RoostSimulator

/// `roost-sim restores`: runs backups and restores.
struct Restores: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract: "Save a cluster while people talk, destroy its disks, and restore it.",
        discussion: "It uses one core. For more, start several processes with different seeds.")

    @Option(help: "Seeds to run, A..B.")
    var seeds: String = "1..100"
    @Option(help: "Run only this seed, and print every event.")
    var trace: UInt64?
    @Flag(help: "Restore one of two or three regions, and link it again.")
    var regions: Bool = false
    @Option(help: "Rule to break.")
    var mutant: RestoreMutant?

    func run() throws {
        var (texts, rescued, lost): (Int, Int, Int) = (0, 0, 0)
        var failed: [UInt64] = []
        for seed in try trace.map({ $0...$0 }) ?? ClosedRange(seeds: seeds) {
            let report: RestoreSimulation.Report = RestoreSimulation(
                seed: seed, hasRegions: regions, mutant: mutant, isPrinting: trace != nil
            ).run()
            (texts, rescued, lost) = (texts + report.texts, rescued + report.rescued, lost + report.lost)
            guard let violation = report.violation else { continue }
            failed.append(seed)
            Output.line("seed \(seed)  VIOLATION \(violation)\n  \(report.options)")
        }
        Output.line(
            "\(texts) texts, \(rescued) deliveries from backups, \(lost) texts lost, \(failed.count) violations")
        guard let first = failed.first else { return }
        let options: String = (regions ? " --regions" : "") + (mutant.map { " --mutant \($0.rawValue)" } ?? "")
        Output.line("see one: roost-sim restores\(options) --trace \(first)")
        throw ExitCode.failure
    }
}

extension RestoreMutant: ExpressibleByArgument {}
