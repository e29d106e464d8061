import ArgumentParser
import RoostRing
import RoostServerCore

/// Measures the cost of the hot path in counts, which are the same on a busy machine and on a quiet one.
@main
struct RoostCounts: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roost-counts",
        abstract: "Repeat single operations of the hot path, so that their cost can be counted.",
        discussion: """
            ./bench/counts runs this under callgrind, counts instructions and allocations of each operation, and compares them \
            with those that are kept. By itself it measures time, as a multiple of what the SHA-256 of 200 bytes takes.
            """, version: RoostVersion.text)

    @Option(help: "Number of repetitions of each operation.")
    var rounds = 20_000

    @Option(help: "Instead, time the timer events of one event loop with this many idle clients, at most 70,000.")
    var idleClients: Int?

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp("Instead, count the work of an ordinary day on clusters of these sizes.", valueName: "nodes")
    )
    var day: [Int] = []

    @Option(parsing: .upToNextOption, help: ArgumentHelp("The same for a busy group of 1,000.", valueName: "nodes"))
    var group: [Int] = []

    @Option(help: "The people on each node in a day: a multiple of 100.")
    var people: Int = 300

    @Option(help: "Divide the ring of a day into islands of at least this many nodes.")
    var islandSize: Int?

    @Argument(help: "Operations to run; all by default.")
    var names: [String] = []

    func run() throws {
        if RoostVersion.isDraft { print("DRAFT, not optimized: these figures do not show Roost's speed.") }
        if let idleClients { return try timeSteps(idleClients: idleClients) }
        if !(day + group).isEmpty { return try countWork() }
        let all = try Operation.all()
        guard names.allSatisfy({ name in all.contains { $0.name == name } }) else {
            throw ValidationError("there are: \(all.map(\.name).joined(separator: ", "))")
        }
        let clock = ContinuousClock()
        let reference = clock.measure { Operation.runReference(rounds) }
        for operation in all where names.isEmpty || names.contains(operation.name) {
            // One-time allocations and growing tables are not part of an operation's cost.
            operation.run(rounds / 4)
            markProfile()
            let time = clock.measure { operation.run(rounds) }
            markProfile()
            let ratio = (time / reference * 100).rounded() / 100
            print("\(operation.name) \(rounds) \(ratio)")
        }
    }

    private func countWork() throws {
        guard (day + group).allSatisfy((1...200).contains), (100...5000).contains(people), people.isMultiple(of: 100)
        else { throw ValidationError("a cluster has 1 to 200 nodes, and --people is 100 to 5000 in steps of 100") }
        guard islandSize ?? 3 >= 3 else { throw ValidationError("an island has at least 3 nodes") }
        for nodes in day {
            let ring: RingTable = try ConnectedNodes.ring(nodes: nodes, islands: max(1, nodes / (islandSize ?? nodes)))
            show(try CountedDay(ring: ring, people: nodes * people).run(), of: "day")
        }
        for nodes in group { show(try CountedGroup.run(nodes: nodes), of: "group") }
    }

    /// Prints lines of the load, the nodes, a name, and its count for one message: in all nodes, and in the busiest one
    /// times their number. The second stays the same if a cluster grows well.
    private func show(_ result: (work: [Work], messages: Int), of load: String) {
        let (work, messages, nodes): ([Work], Int, Int) = (result.work, result.messages, result.work.count)
        let rows: [[String: Int]] = work.map(\.rows)
        for name in Set(rows.flatMap(\.keys)).sorted() {
            let counts: [Int] = rows.map { $0[name] ?? 0 }
            let shares: [Double] = [counts.reduce(0, +), nodes * (counts.max() ?? 0)].map {
                (100 * Double($0) / Double(messages)).rounded() / 100
            }
            print(load, nodes, name, shares[0], shares[1])
        }
    }

    /// A message waits for the step that is running, so the longest one is the delay that idle clients cause.
    private func timeSteps(idleClients: Int) throws {
        guard (0...70_000).contains(idleClients) else { throw ValidationError("--idle-clients must be 0 to 70000") }
        let seconds = 180
        let steps = try ConnectedNodes(nodes: 1, idleClients: idleClients).idle(seconds: seconds).sorted()
        let times = [("p50", 500), ("p99", 990), ("p99.9", 999), ("max", 1000)].map { name, share in
            "\(name) \(steps[(steps.count - 1) * share / 1000] / 1000) µs"
        }
        print("\(steps.count) steps in \(seconds) simulated seconds: \(times.joined(separator: ", "))")
        print("\(steps.count { $0 > 1_000_000 }) above 1 ms; \(steps.reduce(0, +) / seconds / 1000) µs a second in all")
    }
}

/// Each call makes callgrind write a profile of everything since the last call, see ./bench/counts: every second
/// profile belongs to an operation.
@_optimize(none)
func markProfile() {}
