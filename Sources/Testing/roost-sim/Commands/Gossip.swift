import ArgumentParser
import RoostSimulator

/// `roost-sim gossip`: measures the cost and speed of gossip.
struct Gossip: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Measure gossip in clusters of several sizes: traffic, speed and false alarms.")

    @Option(help: "Sizes, comma-separated.")
    var nodes = "10,100,1000"
    @Option(help: "Percentage of lost datagrams.")
    var loss = 5
    @Option(help: "Decides everything.")
    var seed: UInt64 = 1
    @Flag(help: "As JSON.")
    var json = false

    func run() async throws {
        let sizes = nodes.split(separator: ",").compactMap { Int($0) }
        guard !sizes.isEmpty, sizes.allSatisfy({ (2...1000).contains($0) }), (0..<100).contains(loss) else {
            throw ValidationError("the number of nodes must be 2 to 1000, and the loss below 100")
        }
        let (loss, seed) = (loss, seed)
        let results = await withTaskGroup(of: GossipStudy.Result.self) { group in
            for size in sizes {
                group.addTask {
                    var study = GossipStudy(nodes: size, lossPercent: loss, seed: seed)
                    return study.run()
                }
            }
            return await group.reduce(into: []) { $0.append($1) }.sorted { $0.nodes < $1.nodes }
        }
        print(json ? Gossip.json(results) : Gossip.text(results))
    }

    private static func text(_ results: [GossipStudy.Result]) -> String {
        let head: [String] = [
            "nodes", "loss", "converged", "B/s a node", "busiest", "false alarms/h", "false deaths", "epoch half",
            "all", "death half", "all",
        ]
        let rows: [[String]] = results.map { result in
            [
                "\(result.nodes)", "\(result.lossPercent) %", "\(Table.decimals(result.convergenceSeconds, 1)) s",
                Table.decimals(result.bytesPerNodeSecond, 0), Table.decimals(result.bytesPerNodeSecondMost, 0),
                Table.decimals(result.falseSuspicionsPerNodeHour, 2), "\(result.falseDeaths)",
                "\(Table.decimals(result.epochSecondsHalf, 2)) s", "\(Table.decimals(result.epochSecondsAll, 2)) s",
                "\(Table.decimals(result.deathSecondsHalf, 1)) s", "\(Table.decimals(result.deathSecondsAll, 1)) s",
            ]
        }
        return Table.text(head, rows)
    }

    private static func json(_ results: [GossipStudy.Result]) -> String {
        let lines = results.map {
            """
            {"nodes":\($0.nodes),"lossPercent":\($0.lossPercent),"convergenceSeconds":\($0.convergenceSeconds),\
            "bytesPerNodeSecond":\($0.bytesPerNodeSecond),"bytesPerNodeSecondMost":\($0.bytesPerNodeSecondMost),\
            "falseSuspicionsPerNodeHour":\($0.falseSuspicionsPerNodeHour),"falseDeaths":\($0.falseDeaths),\
            "epochSecondsHalf":\($0.epochSecondsHalf),"epochSecondsAll":\($0.epochSecondsAll),\
            "deathSecondsHalf":\($0.deathSecondsHalf),"deathSecondsAll":\($0.deathSecondsAll)}
            """
        }
        return "[\(lines.joined(separator: ",\n "))]"
    }
}
