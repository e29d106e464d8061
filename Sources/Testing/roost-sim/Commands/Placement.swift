import ArgumentParser
import RoostCore
import RoostSimulator

/// `roost-sim placement`: measures how evenly the ring spreads slots, and how few it moves.
struct Placement: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Grow a ring member by member, and compare moved replicas and the fullest member with the ideal."
    )

    @Option(help: "Grow to this many members.")
    var members = 100
    @Option(help: "Slots of the ring, a power of two from \(SlotCount.least) to \(SlotCount.most).")
    var slots = SlotCount.standard.value
    @Option(help: "Number of zones for the members.")
    var zones = 1
    @Flag(help: "Every size, as JSON.")
    var json = false

    func run() throws {
        guard (3...1000).contains(members), zones > 0 else {
            throw ValidationError("members must be 3 to 1000, and zones at least 1")
        }
        guard let slotCount = SlotCount(slots) else {
            throw ValidationError("--slots must be a power of two from \(SlotCount.least) to \(SlotCount.most)")
        }
        let rows = PlacementStudy.run(members: members, slotCount: slotCount, zones: zones)
        if json {
            let lines = rows.map {
                """
                {"members":\($0.members),"moved":\($0.moved),"ideal":\($0.ideal),"most":\($0.most),"least":\($0.least),\
                "maxOverMean":\($0.maxOverMean)}
                """
            }
            print("[\(lines.joined(separator: ",\n "))]")
            return
        }
        let shown: Set = [3, 4, 5, 7, 10, 20, 30, 50, 70, 100, 200, 500, 1000]
        let cells: [[String]] = rows.filter { shown.contains($0.members) || $0.members == members }.map { row in
            [
                "\(row.members)", "\(row.moved)", Table.decimals(row.ideal, 1), "\(row.most)", "\(row.least)",
                Table.decimals(row.maxOverMean, 4),
            ]
        }
        print(Table.text(["members", "moved", "ideal", "most", "least", "max/mean"], cells))
        let worst = rows.map(\.maxOverMean).max() ?? 0
        let excess = rows.dropFirst().map { Double($0.moved) - $0.ideal }.max() ?? 0
        print(
            "worst of all sizes: max/mean \(Table.decimals(worst, 4)), \(Table.decimals(excess, 1)) replicas moved above the ideal"
        )
    }
}
