import RoostCore
import RoostMessages
import RoostRegisters

/// The future events of a run, and the random numbers that decide where and when they happen.
final class Agenda: Witness {
    let seed: UInt64
    let options: SimulationOptions
    let journal: Journal
    var random: SeededRandom
    /// Whether the run is in its safety phase.
    var isFaulty = false
    private var queue = EventQueue<SimulationEvent>()

    init(seed: UInt64, options: SimulationOptions, journal: Journal) {
        (self.seed, self.options, self.journal, random) = (seed, options, journal, SeededRandom(seed: seed))
    }

    func add(_ event: SimulationEvent, at time: Instant) { queue.add(event, at: time) }

    func add(_ event: SimulationEvent, inMilliseconds span: Int) { add(event, at: now + .milliseconds(UInt64(span))) }

    /// Adds an event for the process that a node runs now.
    func add(_ event: ProcessEvent, on node: SimulatedNode, at time: Instant) {
        add(.process(node: node.index, incarnation: node.incarnation, event), at: time)
    }

    /// Adds events in bursts at several nodes, so that they conflict.
    func addBursts(
        of count: Int, withinMilliseconds span: Int, using random: inout SeededRandom, _ event: (Int) -> SimulationEvent
    ) {
        var left: Int = count
        while left > 0 {
            let begin: Int = random.below(options.safetySeconds * 1000)
            for _ in 0..<min(left, 1 + random.below(4)) {
                left -= 1
                add(event(random.below(options.machines)), inMilliseconds: begin + random.below(span))
            }
        }
    }

    /// Removes the first event if it is before `end`, and sets the clock to its time.
    func next(before end: Instant) -> SimulationEvent? {
        guard let (time, event) = queue.next(before: end) else { return nil }
        journal.now = max(now, time)
        return event
    }

    /// A random time in the safety phase.
    func moment() -> Instant { now + .milliseconds(UInt64(random.below(options.safetySeconds * 1000))) }

    /// A random node; before the first change of the ring, one of the initial nodes.
    func anyNode() -> Int { random.below(isFaulty ? options.machines : options.nodes) }

    /// A random machine of a region; before the faults, one with an initial node.
    func anyNode(in region: Int) -> Int {
        let hosts: [Int] = options.hosts(in: region, of: isFaulty ? options.machines : options.nodes)
        return hosts[random.below(hosts.count)]
    }

    func anyNode(but other: Int) -> Int {
        // Most pairs of nodes in different regions have no connection that could break.
        if options.hasRegions, case let near = anyNode(in: other % options.regions), near != other { return near }
        return (other + 1 + random.below(options.machines - 1)) % options.machines
    }

    /// A random region. A single cluster draws no number.
    func anyRegion() -> Int { options.hasRegions ? random.below(options.regions) : 0 }

    func latency() -> TimeSpan {
        TimeSpan(nanoseconds: 20_000 + random.next() % (UInt64(options.latencyMilliseconds) * 1_000_000))
    }

    func percent(_ share: Int) -> Bool { isFaulty && share > 0 && random.below(100) < share }
}

/// A part that adds events to a run.
protocol Planner: Witness {
    var agenda: Agenda { get }
}

extension Planner {
    var journal: Journal { agenda.journal }
    var options: SimulationOptions { agenda.options }
    var isFaulty: Bool { agenda.isFaulty }
    /// The run's main generator. Some workloads have their own, so that they do not affect the others.
    var random: SeededRandom {
        get { agenda.random }
        nonmutating set { agenda.random = newValue }
    }
}

/// A request that a workload wants to make at a node.
struct Errand {
    enum Request {
        case register(RegisterRequest)
        case mailbox(MailboxRequest)
    }

    let node: Int
    let token: UInt64
    let request: Request
}
