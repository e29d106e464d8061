import ArgumentParser
import Foundation
import RoostPrograms

struct GrowthCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "growth",
        abstract: "Count the work of the busiest node in clusters of several sizes, and draw it.",
        discussion: """
            Runs `roost-counts --day`, with the same number of people on each node. The counts are the same on any \
            computer. The default sizes take a quarter of an hour and 2 GB.

            ./bench/run growth --save
            """)

    @Option(help: "Sizes of the clusters, from 1 to 50, separated by commas. All are compared with the first.")
    var sizes: ClusterSizes = ClusterSizes(counts: [3, 6, 12, 48])

    @Option(help: "The people on each node: a multiple of 100.")
    var people: Int = 300

    @OptionGroup var output: OutputOptions

    func run() async throws {
        let counts: URL = URL(filePath: Program.ownPath).deletingLastPathComponent().appending(path: "roost-counts")
        guard FileManager.default.isExecutableFile(atPath: counts.path) else {
            throw BenchFailure("there is no \(counts.path): start this scenario with ./bench/run")
        }
        var report: GrowthReport = GrowthReport(facts: try RunFacts("growth", nodes: []), peopleOnEachNode: people)
        for nodes in sizes.counts {
            print("\(nodes) node(s): counting")
            let outcome: Program.Outcome = try await Program.finish([
                counts.path, "--day", "\(nodes)", "--people", "\(people)",
            ])
            guard outcome.code == 0 else { throw BenchFailure("roost-counts failed:\n\(outcome.printed)") }
            report.sizes.append(try GrowthReport.Size(nodes: nodes, printed: outcome.printed))
        }
        report.facts.finish()
        try output.show(report)
    }
}
