import RoostControl
import RoostCore
import RoostFrames
import RoostMembership
import RoostNode
import RoostRing

/// A whole cluster with its clients: the machines of production on a virtual network, disk and clock, all controlled by
/// one seed.
///
/// A run begins without faults: the nodes find each other, a ring is created, and people register. In the safety phase
/// faults happen, and no invariant may be violated. In the liveness phase all faults heal, and all work must get done.
/// A simulation belongs to the task that created it.
public struct Simulation {
    /// The result of a run.
    public struct Report: Equatable, Sendable {
        /// The seed.
        public var seed: UInt64
        /// The name of the scenario, if there was one.
        public var scenario: String?
        /// The shape of the run.
        public var options: SimulationOptions
        /// The number of events.
        public var events: Int
        /// The hash of all events, in order.
        public var traceHash: UInt64
        /// Messages that were reported as `sent`.
        public var sent: Int
        /// Messages that a person received for the first time.
        public var delivered: Int
        /// Messages that a person received again.
        public var repeated: Int
        /// Messages and events with a place in a group's sequence.
        public var ordered: Int
        /// Messages that were `sent` but only on lost disks, when operators accepted the loss of two of three.
        public var lost: Int
        /// How often a disk has damaged a log.
        public var injuries: Int
        /// How often a node has reported that damage took a last copy.
        public var lossReports: Int
        /// Starts and processes that ended because of an outdated or copied data directory.
        public var refused: Int
        /// Messages about presence and typing between nodes.
        public var presenceMessages: Int
        /// How often a node has read an idle account back into memory.
        public var loads: Int
        /// How often an account has left a node's memory.
        public var evictions: Int
        /// How often a user has moved to another region.
        public var moves: Int
        /// The violated rules; empty for a good run.
        public var violations: [Violation]
    }

    let seed: UInt64
    let options: SimulationOptions
    let mutant: Mutant?
    var random: SeededRandom
    /// For what people watch and type. A separate generator, so that it does not affect their other actions.
    var presenceRandom: SeededRandom
    /// For when people read.
    var receiptRandom: SeededRandom
    /// For who links a second device, and when.
    var deviceRandom: SeededRandom
    /// For the changes of relations between people.
    var relationRandom: SeededRandom
    /// For who takes which handle.
    var handleRandom: SeededRandom
    /// For the changes of device chains.
    var chainRandom: SeededRandom
    /// For the actions of hostile clients.
    var hostileRandom: SeededRandom
    /// For what disks damage, and when nodes find it.
    var damageRandom: SeededRandom
    var trace: Trace
    var now = Instant.zero
    var eventQueue = EventQueue<Event>()
    var nodes: [SimulatedNode] = []
    /// The index of each node in `nodes`.
    var places: [NodeID: Int] = [:]
    /// The node that runs on each machine.
    var occupants: [Int] = []
    /// The latest copy of the directory on each machine.
    var copies: [Int: DirectoryCopy] = [:]
    var people: [Person] = []
    var network = VirtualNetwork()
    var isFaulty = false
    var violations: [Violation] = []
    var repeated = 0
    var nextConnection = 0
    /// When the last frame of each connection and direction arrives: frames do not overtake each other.
    var lastClientArrival: [Int: Instant] = [:]
    var record = RunRecord()
    /// The rings of each region.
    var epochs: [EpochChain]
    var far = FarNetwork()
    var homes = HomeLedger()
    var moveOrders: [MoveOrder] = []
    /// Whether people connect only to their home regions.
    var staysAtHome: Bool = false
    var fence = FenceCheck()
    var repairs = RepairCheck()
    var losses = LossCheck()
    var mutantMemory = MutantMemory()
    var accounts = AccountLoad()
    var groupLoad = GroupLoad()
    var relations = RelationLoad()
    var handleLoad = HandleLoad()
    var chainLoad = ChainLoad()
    var hostileClients: [HostileClient] = []
    var guests = Guests()
    /// `nil` unless a study measures the steps.
    var stepCost: StepCost?
    /// The person who requested to link a device, by the operation on the account.
    var linkings: [Int: Int] = [:]
    /// The device to remove from an account, by the operation on the account.
    var revocations: [Int: Int] = [:]
    /// The names of the people in a scenario; otherwise they have numbers.
    var cast: [String] = []
    /// The token of the last requested change of the ring.
    var nextChange: UInt64 = 1
    /// No operator removes another member before this time.
    var nextRemoval = Instant.zero
    /// Reused by the machines.
    var shardActions: [ShardAction] = []
    var controlActions: [ControlAction] = []
    /// Called with every event that reaches a machine from outside.
    public var observer: ((RecordedEvent) -> Void)?

    /// Prepares a run.
    /// - Parameters:
    /// - seed: determines everything.
    /// - options: the shape of the run; by default the one that the seed gives, or for a mutant the one in which it
    ///   shows.
    /// - mutant: a rule to break, to check that the simulator notices.
    ///   - isPrinting: whether every event is printed.
    public init(
        seed: UInt64, options: SimulationOptions? = nil, mutant: Mutant? = nil, isPrinting: Bool = false
    ) {
        self.seed = seed
        self.options = options ?? mutant?.options(seed: seed) ?? SimulationOptions(seed: seed)
        self.mutant = mutant
        epochs = Array(repeating: EpochChain(), count: self.options.regions)
        random = SeededRandom(seed: seed)
        presenceRandom = SeededRandom(seed: seed ^ 0x9E5E)
        receiptRandom = SeededRandom(seed: seed ^ 0x4EAD)
        deviceRandom = SeededRandom(seed: seed ^ 0xDE71)
        relationRandom = SeededRandom(seed: seed ^ 0x8E1A)
        handleRandom = SeededRandom(seed: seed ^ 0x4A9D)
        chainRandom = SeededRandom(seed: seed ^ 0xC4A1)
        hostileRandom = SeededRandom(seed: seed ^ 0x8057_11E)
        damageRandom = SeededRandom(seed: seed ^ 0xBAD_B17)
        trace = Trace(isPrinting: isPrinting)
    }

    /// Runs the simulation to its end.
    public mutating func run() -> Report {
        begin()
        if violations.isEmpty { letPeopleTalk() }
        if violations.isEmpty {
            planFaults()
            step(until: now + .seconds(UInt64(options.safetySeconds)))
            finish()
        }
        return report
    }

    /// The liveness phase, and the checks at its end.
    mutating func finish() {
        healEverything()
        settle()
        if violations.isEmpty { checkHandles() }
        if violations.isEmpty { checkChains() }
        if violations.isEmpty { checkReceiptsKnown() }
        if violations.isEmpty, options.hasRegions, options.isolation > 0 { checkIsolation() }
        if violations.isEmpty, options.lossStory > 0 { return checkLossStory() }
        if violations.isEmpty { checkPresence() }
    }

    /// How often a check tries to read a register. A flapping link may break again after the healing, and a read that
    /// needs another region then fails at once instead of waiting.
    var finalReadsMax: Int { options.hasRegions ? 120 : 20 }

    /// Waits until all work is done, and reports what is left when the time runs out.
    mutating func settle() {
        _ = wait(seconds: options.livenessSeconds, until: \.isDone)
        if violations.isEmpty { checkEnd() }
    }

    /// The result so far.
    var report: Report {
        Report(
            seed: seed, options: options, events: trace.events, traceHash: trace.hash,
            sent: people.reduce(0) { $0 + $1.sentCount }, delivered: people.reduce(0) { $0 + $1.receivedCount },
            repeated: repeated, ordered: groupLoad.groups.reduce(0) { $0 + $1.order.count },
            lost: record.excused.values.reduce(0) { $0 + $1.count },
            injuries: record.injuries, lossReports: losses.reportCount,
            refused: record.refused, presenceMessages: record.presenceMessages,
            loads: nodes.reduce(record.loads) { $0 + $1.shard.counts.loads },
            evictions: nodes.reduce(record.evictions) { $0 + $1.shard.counts.evictions }, moves: homes.moves,
            violations: violations)
    }

    /// The slot of a name in this run's ring.
    func slot(of name: String) -> Slot { (SlotCount(options.slots) ?? .standard).slot(of: name) }

    mutating func violate(_ rule: Invariant, _ text: String) {
        trace.note(now, .violation, UInt64(violations.count), saying: "VIOLATION \(rule.rawValue): \(text)")
        violations.append(Violation(rule: rule, text: text))
    }

    mutating func violate(_ found: [Violation]) {
        for violation in found { violate(violation.rule, violation.text) }
    }

    /// Handles all events until `end`, or until a rule is violated.
    mutating func step(until end: Instant) {
        while violations.isEmpty, let (time, event) = eventQueue.next(before: end) {
            now = max(now, time)
            handle(event)
        }
        now = max(now, end)
    }

    // MARK: The beginning

    private var isCluster: Bool { nodes.prefix(options.nodes).allSatisfy(\.hasRing) }

    /// The nodes find each other, a ring is created, and people register.
    mutating func begin() {
        occupants = Array(0..<(options.nodes + options.spares))
        let known = occupants.count + options.wipes + 2 * options.lostMajorities + options.restores
        for index in 0..<(known + options.clones) {
            let node = SimulatedNode(index: index, options: options, random: &random)
            if index < known { places[node.id] = index } else { node.host = occupants.count + index - known }
            nodes.append(node)
        }
        eventQueue.add(.heartbeat, at: now + Simulation.heartbeat)
        eventQueue.add(.saveIncarnations, at: now + Simulation.keepInterval)
        for index in 0..<options.nodes { start(index) }
        step(until: now + .seconds(1))
        if options.upgrade > 0 { offerFormerVersion() }
        for region in epochs.indices {
            // Rings of different sizes reveal a slot that is numbered for the wrong region.
            guard let slotCount = SlotCount(options.slots << (region % 2)) else {
                return violate(.liveness, "\(options.slots) slots are no ring")
            }
            control(region) { [count = options.hosts(in: region, of: options.nodes).count] machine, now, actions in
                machine.initRequested(token: 1, expected: count, slotCount: slotCount, now: now, into: &actions)
            }
        }
        for _ in 0..<240 where !isCluster { step(until: now + .milliseconds(500)) }
        guard isCluster else { return violate(.liveness, "the nodes did not become a cluster") }
        if options.upgrade > 0, isUpgraded { return violate(.epochChain, "the first ring has the new version") }
        // The links between all nodes are open a moment after the ring exists.
        step(until: now + .seconds(2))
        if options.lateLink == 0 { linkRegions() }
        register()
        if options.lateLink > 0 { linkRegions() }
        registerClaimants()
        registerChainOwners()
        for name in bystanders { register(name) }
    }
}
