import RoostCore

extension SimulationOptions {
    /// The number of regions and of all their nodes. Each region has one to four.
    private static let layouts: [(regions: Int, nodes: Int)] = [
        (2, 2), (2, 5), (2, 6), (2, 6), (2, 6), (2, 7), (3, 3), (3, 9),
    ]

    /// Spreads the run over two or three regions. It leaves out wrong directories, lost data and upgrades.
    public mutating func useRegions(seed: UInt64) {
        var random = SeededRandom(seed: seed ^ 0x8E610)
        (regions, nodes) = SimulationOptions.layouts[random.below(SimulationOptions.layouts.count)]
        regionDelayMilliseconds = [2, 40, 150][random.below(3)]
        regionCuts = random.below(3)
        homeMoves = random.below(4) == 0 ? 0 : 1 + random.below(8)
        lateLink = random.below(2)
        isolation = random.below(4) == 0 ? 1 : 0
        slots = min(slots, 32)
        latencyMilliseconds = min(latencyMilliseconds, 50)
        (restores, clones, lostMajorities, upgrade) = (0, 0, 0, 0)
        (bitRots, ruins) = (bitRots + ruins, 0)
    }

    /// The slot of a name in this run's ring.
    func slot(of name: String) -> Slot { (SlotCount(slots) ?? .standard).slot(of: name) }

    /// The machines of all regions.
    var machines: Int { nodes + spares }

    /// Whether the run has several clusters.
    var hasRegions: Bool { regions > 1 }

    /// Whether each region has a node, and no option needs a single cluster.
    var areRegionsValid: Bool {
        regions == 1 || hasRegions && regions <= nodes && restores + clones + lostMajorities + ruins + upgrade == 0
    }

    /// The machines of a region among the first `count`.
    func hosts(in region: Int, of count: Int) -> [Int] { Array(stride(from: region, to: count, by: regions)) }
}
