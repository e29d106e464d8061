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
/// A simulation belongs to the task that created it, and its copies share one run.
public struct Simulation: Planner {
    let seed: UInt64
    let options: SimulationOptions
    let mutant: Mutant?
    let journal: Journal
    let agenda: Agenda
    let nodes: NodeSet
    let people = Population()
    var network = VirtualNetwork()
    var far = FarNetwork()
    /// The latest copy of the directory on each machine.
    var directoryCopies: [Int: DirectoryCopy] = [:]
    /// For what disks damage, and when nodes find it.
    var damageRandom: SeededRandom
    /// Whether people connect only to their home regions.
    var staysAtHome: Bool = false
    var record = RunRecord()
    var guests = Guests()
    /// `nil` unless a study measures the steps.
    var stepCost: StepCost?
    /// The names of the people in a scenario; otherwise they have numbers.
    var cast: [String] = []

    let fence = FenceCheck()
    let losses = LossCheck()
    let visibility: Visibility
    let wire: WireCheck
    let durability: DurabilityCheck
    let expiry: ExpiryCheck
    let delivery: DeliveryCheck
    let watermarks: WatermarkCheck
    let syncCheck: SyncCheck
    let groupOrder: GroupOrderCheck
    let presence: PresenceCheck
    let receipts: ReceiptCheck
    let consent: ConsentCheck
    let homeCheck: HomeCheck
    let damage: DamageCheck
    let copies: CopiesCheck
    let progress: ProgressCheck

    let saboteur: Saboteur
    let liar: MessageSaboteur
    let operators: Operators
    let sockets: ClientSockets
    let accounts: AccountLoad
    let devices: DeviceLoad
    let relations: RelationLoad
    let groupLoad: GroupLoad
    let handleLoad: HandleLoad
    let chainLoad: ChainLoad
    let moveLoad: MoveLoad
    let hostile: HostileLoad
    let writers: Writers
    let readers: Readers
    let typists: Typists

    /// Reused by the shards.
    var shardActions: [ShardAction] = []
    /// Called with every event that reaches a machine from outside.
    public var observer: ((RecordedEvent) -> Void)?

    /// Prepares a run.
    /// - Parameters:
    /// - seed: determines everything.
    /// - options: the shape of the run; by default the one that the seed gives, or for a mutant the one in which it
    ///   shows.
    /// - mutant: a rule to break, to check that the simulator notices.
    ///   - isPrinting: whether every event is printed.
    public init(seed: UInt64, options: SimulationOptions? = nil, mutant: Mutant? = nil, isPrinting: Bool = false) {
        let options: SimulationOptions = options ?? mutant?.options(seed: seed) ?? SimulationOptions(seed: seed)
        (self.seed, self.options, self.mutant) = (seed, options, mutant)
        journal = Journal(isPrinting: isPrinting)
        agenda = Agenda(seed: seed, options: options, journal: journal)
        nodes = NodeSet(options: options, random: &agenda.random)
        damageRandom = SeededRandom(seed: seed ^ 0xBAD_B17)
        let scene = Scene(journal: journal, options: options, people: people, nodes: nodes)
        visibility = scene.visibility
        wire = WireCheck(journal: journal)
        durability = DurabilityCheck(scene: scene, losses: losses)
        expiry = ExpiryCheck(scene: scene, losses: losses)
        delivery = DeliveryCheck(scene: scene, expiry: expiry, durability: durability)
        watermarks = WatermarkCheck(scene: scene)
        syncCheck = SyncCheck(scene: scene)
        groupOrder = GroupOrderCheck(scene: scene)
        presence = PresenceCheck(scene: scene, groupOrder: groupOrder)
        receipts = ReceiptCheck(scene: scene)
        consent = ConsentCheck(scene: scene, durability: durability)
        homeCheck = HomeCheck(scene: scene)
        damage = DamageCheck(scene: scene, losses: losses, durability: durability)
        copies = CopiesCheck(nodes: nodes)
        progress = ProgressCheck(scene: scene, durability: durability, groupOrder: groupOrder)
        saboteur = Saboteur(agenda: agenda, mutant: mutant, people: people, nodes: nodes)
        liar = MessageSaboteur(mutant: mutant, people: people, nodes: nodes, fence: fence, syncCheck: syncCheck)
        operators = Operators(agenda: agenda, nodes: nodes)
        sockets = ClientSockets(agenda: agenda, people: people)
        accounts = AccountLoad(agenda: agenda, nodes: nodes)
        devices = DeviceLoad(agenda: agenda, people: people, accounts: accounts)
        relations = RelationLoad(agenda: agenda, people: people, nodes: nodes, consent: consent)
        groupLoad = GroupLoad(agenda: agenda, people: people, nodes: nodes, groupOrder: groupOrder)
        handleLoad = HandleLoad(agenda: agenda, nodes: nodes, saboteur: saboteur)
        chainLoad = ChainLoad(agenda: agenda, nodes: nodes, saboteur: saboteur)
        moveLoad = MoveLoad(agenda: agenda, people: people, nodes: nodes, operators: operators)
        hostile = HostileLoad(agenda: agenda, people: people, nodes: nodes, accounts: accounts, groupOrder: groupOrder)
        writers = Writers(
            agenda: agenda, people: people, sockets: sockets, relations: relations, expiry: expiry,
            durability: durability, groupOrder: groupOrder)
        readers = Readers(agenda: agenda, people: people, sockets: sockets, durability: durability, receipts: receipts)
        typists = Typists(agenda: agenda, people: people, sockets: sockets)
    }

    /// Runs the simulation to its end.
    public mutating func run() -> SimulationReport {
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
    var report: SimulationReport {
        SimulationReport(
            seed: seed, options: options, events: journal.events, traceHash: journal.hash,
            sent: people.reduce(0) { $0 + $1.sentCount }, delivered: people.reduce(0) { $0 + $1.receivedCount },
            repeated: readers.repeated, ordered: groupOrder.groups.reduce(0) { $0 + $1.order.count },
            lost: durability.excusedCount,
            injuries: record.injuries, lossReports: losses.reportCount,
            refused: record.refused, presenceMessages: record.presenceMessages,
            loads: nodes.reduce(record.loads) { $0 + $1.shard.counts.loads },
            evictions: nodes.reduce(record.evictions) { $0 + $1.shard.counts.evictions },
            wasDivided: nodes.epochs[0].wasDivided, moves: nodes.homes.moves, drained: record.drained,
            violations: violations)
    }

    /// Handles all events until `end`, or until a rule is violated.
    mutating func step(until end: Instant) {
        while violations.isEmpty, let event = agenda.next(before: end) { handle(event) }
        journal.now = max(now, end)
    }

    // MARK: The beginning

    private var isCluster: Bool { nodes.prefix(options.nodes).allSatisfy(\.hasRing) }

    /// The nodes find each other, a ring is created, and people register.
    mutating func begin() {
        agenda.add(.heartbeat, at: now + Simulation.heartbeat)
        agenda.add(.saveIncarnations, at: now + Simulation.keepInterval)
        for index in 0..<options.nodes { start(index) }
        step(until: now + .seconds(1))
        if options.upgrade > 0 { offerFormerVersion() }
        for region in nodes.epochs.indices {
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
        if options.upgrade > 0, nodes.isUpgraded { return violate(.epochChain, "the first ring has the new version") }
        // The links between all nodes are open a moment after the ring exists.
        step(until: now + .seconds(2))
        if options.lateLink == 0 { linkRegions() }
        register()
        if options.lateLink > 0 { linkRegions() }
        for name in handleLoad.claimants { register(name) }
        // With regions, a chain needs an account, which gives it a home.
        for name in ChainLoad.chainOwners where options.hasRegions && options.chainChanges > 0 { register(name) }
        for name in options.bystanders { register(name) }
    }
}
