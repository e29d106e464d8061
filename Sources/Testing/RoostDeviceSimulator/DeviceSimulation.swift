import RoostCore
import RoostSimulator

/// One run of encrypting devices: the client's machine with real cryptography, killed between any two steps.
///
/// The seed determines every decision. Only the ciphertexts of ML-KEM, and the keys that follow from them, differ from
/// run to run.
public struct DeviceSimulation: Sendable {
    /// The totals of one or more runs.
    public struct Counts: Equatable, Sendable, CustomStringConvertible {
        var steps = 0
        var kills = 0
        var sent = 0
        var shown = 0
        var stale = 0
        var repaired = 0
        var lost = 0
        var ticks = 0
        var undelivered = 0
        /// The ticks that came before the report which corrects them.
        public internal(set) var early = 0

        /// Creates zeros.
        public init() {}

        /// Adds the counts of another run.
        public mutating func add(_ other: Counts) {
            for field in [
                \Counts.steps, \.kills, \.sent, \.shown, \.stale, \.repaired, \.lost, \.ticks, \.undelivered, \.early,
            ] {
                self[keyPath: field] += other[keyPath: field]
            }
        }

        /// All counts in one line.
        public var description: String {
            "\(steps) steps, \(kills) kills, \(stale) STALE_KEYS; texts: \(sent) sent, \(shown) shown, "
                + "\(repaired) of them after a repair, \(lost) reported as unreadable; marks: \(ticks) ticks, "
                + "\(undelivered) not delivered, \(early) ticks ahead of their correction"
        }
    }

    private let usesCluster: Bool
    private let mutant: DeviceMutant?
    /// Whether a run has only the faults of its mutant, and keeps the rule. It shows that the faults alone do no harm.
    package var isControlRun = false

    /// Prepares runs.
    /// - Parameters:
    ///   - usesCluster: whether the nodes are the machines of production with their faults, or a much faster model.
    ///   - mutant: a rule to break, to check that the simulator notices.
    public init(usesCluster: Bool = false, mutant: DeviceMutant? = nil) {
        self.usesCluster = usesCluster
        self.mutant = mutant
    }

    /// Runs one seed to its end or to the first broken rule.
    public func run(seed: UInt64, isPrinting: Bool = false) -> (counts: Counts, violation: DeviceViolation?) {
        var world = World(seed: seed)
        if usesCluster { world.nodes = SimulatedCluster(seed: seed, isPrinting: isPrinting) }
        world.isPrinting = isPrinting
        var faults = DeviceFaults(&world.random)
        mutant?.provoke(with: &faults)
        if usesCluster || world.chance(2) {
            world.faults.killPercent = faults.killPercent
            world.populate(world.random.below(Beginning.count))
        } else {
            world.begin(with: Beginning.all[world.random.below(Beginning.count)])
        }
        world.mutant = isControlRun ? nil : mutant
        world.talk(with: faults)
        world.finish()
        return (world.ledger.counts, world.violation)
    }
}
