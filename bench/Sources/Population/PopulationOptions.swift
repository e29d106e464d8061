import ArgumentParser
import RoostCore

/// The size and the phases of `population`.
struct PopulationOptions: ParsableArguments {
    /// The phases in the order in which they run.
    enum Phase: String, CaseIterable, Sendable {
        case start, day, restart, busy, join, leave, check, first, cleaner, chaos, rebalance, follow, backup
    }

    @Option(help: "Idle accounts; a multiple of 5.")
    var accounts = 100_000

    @Option(help: "The phases, separated by commas. They run in the order above.")
    var phases = "start,day,restart,busy,join,leave,check,first,cleaner"

    @Flag(help: "Write the records of a cluster before its upgrade to version 7, and measure that upgrade.")
    var plain = false

    @Option(help: "Directory of the cluster. (default: bench/.run/population-ACCOUNTS)")
    var directory: String?

    @Flag(help: "Keep the filled cluster. Later runs with its directory use it again, and keep it too.")
    var keep = false

    @Option(help: "Slots of the ring, when the cluster is filled.")
    var slots: Int = SlotCount.standard.value

    @Option(help: "The first of 50 ports.")
    var port = 7450

    @Option(help: "Active people of the day, beside the idle accounts; a multiple of 5.")
    var people = 1000

    @Option(help: "Messages a second during the day.")
    var rate = 200

    @Option(help: "Seconds of the day, and for which the cleaner and the idle follower are watched.")
    var seconds = 20

    @Option(help: "Seconds for which the nodes are watched after each event; longer while they are busy.")
    var rest = 7

    @Option(help: "Accounts that are checked, and accounts that get a first message.")
    var sample = 200

    @Option(help: "The JSON of a run with fewer accounts: time and memory must grow no faster than the accounts.")
    var beside: String?

    @Flag(help: "Also fail if a target is missed.")
    var strict = false

    func validate() throws {
        guard (100...50_000_000).contains(accounts), accounts.isMultiple(of: Circle.size) else {
            throw ValidationError("--accounts must be a multiple of 5 from 100 to 50000000")
        }
        guard (5...50_000).contains(people), people.isMultiple(of: Circle.size) else {
            throw ValidationError("--people must be a multiple of 5 from 5 to 50000")
        }
        guard (1...1000).contains(sample), (0...600).contains(rest), (1024...65_485).contains(port) else {
            throw ValidationError("--sample must be 1 to 1000, --rest 0 to 600, and --port 1024 to 65485")
        }
        guard rate >= 1, seconds >= 1 else { throw ValidationError("--rate and --seconds must be at least 1") }
        guard SlotCount(slots) != nil else { throw ValidationError("--slots must be a power of two from 8 to 65536") }
        _ = try chosenPhases()
    }

    func chosenPhases() throws -> [Phase] {
        let names = phases.lowercased().split { $0 == "," || $0.isWhitespace }.map(String.init)
        if let unknown = names.first(where: { Phase(rawValue: $0) == nil }) {
            let known = Phase.allCases.map(\.rawValue).joined(separator: ", ")
            throw ValidationError("--phases: there is no phase “\(unknown)”. Choose from \(known)")
        }
        return Phase.allCases.filter { $0 == .start || names.contains($0.rawValue) }
    }
}
