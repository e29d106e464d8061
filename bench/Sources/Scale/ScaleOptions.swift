import ArgumentParser
import Foundation

/// The shape of `scale`.
struct ScaleOptions: ParsableArguments {
    private static let generatorPercent: Int = 50

    @Option(help: "Sizes of the clusters, from 1 to 50, separated by commas.")
    var sizes: ClusterSizes = ClusterSizes(counts: [1, 3, 5, 7])

    @Option(help: "Limit each node to this percentage of a core, and give each node --pairs pairs. Needs root.")
    var quota: Int?

    @Option(help: "Measure all sizes in turn this many times, and report the round with the median rate of each.")
    var rounds: Int = 1

    @Option(help: "First port of the clusters.")
    var port = 9400

    @Option(help: "Directory for the data of the clusters; it is deleted at the end.")
    var directory = "bench/.run/scale"

    func validate() throws {
        guard rounds >= 1 else { throw ValidationError("--rounds must be at least 1") }
        // The kernel takes no quota below a millisecond.
        guard (5...100).contains(quota ?? 100) else { throw ValidationError("--quota must be 5 to 100") }
        let available: Int = ProcessInfo.processInfo.activeProcessorCount * 100 - ScaleOptions.generatorPercent
        guard (quota ?? 0) * (sizes.counts.max() ?? 0) <= available else {
            throw ValidationError("this machine has \(available) % of a core for all nodes: lower --quota or --sizes")
        }
    }
}
