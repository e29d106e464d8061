import RoostCore

/// Tracks which nodes are alive: SWIM (Das, Gupta, Motivala, DSN 2002) with the Lifeguard refinements (arXiv
/// 1707.00788).
///
/// Each interval, the machine pings one member. If that one is silent, it asks a few others to ping it. If that fails
/// too, the member becomes suspect, and dead unless it refutes the suspicion in time. News travels on datagrams that
/// are sent anyway, and on a few more while it is fresh. The result is only an opinion about each node.
///
/// It is a value: events go in, actions come out. The owner provides the socket and one timer, for ``nextDeadline``.
public struct MembershipMachine: Sendable {
    let settings: MembershipSettings
    var random: SeededRandom

    // MARK: This node
    let local: MemberDescription
    let process: UInt64
    var incarnation: Incarnation
    var cluster = ClusterID(high: 0, low: 0)
    var epoch: Epoch = 0
    var epochHash: UInt64 = 0
    var phase = Phase.waiting
    var health: LocalHealth
    var conflictQuietUntil = Instant.zero
    /// The highest incarnation that another process has claimed for this node, until this node exceeds it.
    var claim: Incarnation?

    // MARK: Other nodes
    var table = MemberTable()
    var suspicions: [Suspicion] = []
    var rumors = RumorQueue()
    /// The number of remaining gossip rounds that only announce the new ring's number.
    var epochTransmissionsLeft = 0

    // MARK: Work in progress
    var lastSequence: UInt32
    var probeOrder: [NodeID] = []
    var probePosition = 0
    var probe: Probe?
    var relayedProbes: [RelayedProbe] = []
    var seeds: [Seed] = []
    var listReads: [ListRead] = []
    var nextProbeAt = Instant.distantFuture
    var nextGossipAt = Instant.zero
    var nextContactAt = Instant.distantFuture
    var nextListAt = Instant.distantFuture
    var listInterval: TimeSpan

    /// The lifecycle of the machine.
    enum Phase: Sendable {
        /// Not started. Becomes `takingPart`.
        case waiting
        /// Started. Becomes `leaving`.
        case takingPart
        /// Has said goodbye. It still answers and passes news on, but asks and refutes nothing.
        case leaving
    }

    /// Creates the machine of a node that knows no other node.
    /// - Parameters:
    ///   - local: this node. Must be valid.
    ///   - seeds: peer addresses, `host:port`. They may be wrong, dead, duplicated or this node's own.
    ///   - settings: the timing parameters.
    ///   - random: the source of random choices. Two processes must not start from the same seed.
    public init(
        local: MemberDescription, seeds: [String], settings: MembershipSettings = MembershipSettings(),
        random: SeededRandom
    ) {
        precondition(local.isValid, "invalid description of this node: \(local)")
        var random = random
        self.local = local
        self.settings = settings
        process = random.next()
        lastSequence = UInt32(truncatingIfNeeded: random.next())
        self.random = random
        incarnation = Incarnation(boot: local.boot)
        listInterval = settings.listIntervalMin
        health = LocalHealth(scoreMax: settings.healthScoreMax)
        addSeeds(seeds)
    }

    // MARK: Results

    /// This node and every node that it knows, ordered by id.
    public var members: [MemberStatusEntry] {
        var entries = table.records.map(\.entry)
        let own = MemberStatusEntry(
            description: local, status: phase == .leaving ? .left : .alive, incarnation: incarnation, cluster: cluster,
            isInRing: !cluster.isZero)
        entries.insert(own, at: table.place(of: local.id))
        return entries
    }

    /// The node's confidence in its own health: 0 is healthy. Each higher step makes its probes slower and its timeouts
    /// longer.
    public var healthScore: Int { health.score }

    /// When to call ``timerFired(now:into:)`` next. If the time is in the past, call it at once.
    public var nextDeadline: Instant {
        guard phase != .waiting else { return .distantFuture }
        var deadline = min(nextProbeAt, nextContactAt, nextListAt)
        if let probe, case .direct(let until) = probe.phase { deadline = min(deadline, until) }
        if hasGossip { deadline = min(deadline, nextGossipAt) }
        for suspicion in suspicions { deadline = min(deadline, suspicion.deadline) }
        for relayed in relayedProbes { deadline = min(deadline, relayed.deadline) }
        for listRead in listReads { deadline = min(deadline, listRead.deadline) }
        return deadline
    }

    /// The number of present nodes, including this one.
    var presentCount: Int { table.presentCount + 1 }

    var isAlone: Bool {
        !table.records.contains { $0.isPresent && $0.isDiscovered }
    }

    // MARK: Events

    /// Starts the search for other nodes.
    public mutating func start(now: Instant, into actions: inout [MembershipAction]) {
        guard phase == .waiting else { return }
        phase = .takingPart
        rumors.spread(local.id)
        // Nodes that start together must not probe in step.
        nextProbeAt = now + randomSpan(below: settings.probeInterval)
        nextListAt = now + listInterval + randomSpan(below: listInterval)
        contact(now: now, into: &actions)
    }

    /// Handles all deadlines that have passed.
    public mutating func timerFired(now: Instant, into actions: inout [MembershipAction]) {
        switch phase {
        case .waiting: return
        case .takingPart:
            compensateForSuspension(now: now)
            if now >= nextProbeAt { beginRound(now: now, into: &actions) }
            probeIndirectly(now: now, into: &actions)
            if now >= nextContactAt { contact(now: now, into: &actions) }
            if now >= nextListAt { readList(now: now, into: &actions) }
        case .leaving: break
        }
        expireSuspicions(now: now, into: &actions)
        updateRelayedProbes(now: now, into: &actions)
        retryListReads(now: now, into: &actions)
        if hasGossip, now >= nextGossipAt { gossip(now: now, into: &actions) }
    }

    /// Adds addresses of possible peers. Duplicates and this node's own address are skipped.
    public mutating func addSeeds(_ addresses: [String]) {
        for address in addresses where address != local.address && !seeds.contains(where: { $0.address == address }) {
            guard seeds.count < Limits.seedsMax else { return }
            seeds.append(Seed(address: address))
        }
    }

    /// Switches to a new ring. Its members are never forgotten, and the node keeps trying to reach dead ones.
    /// - Parameters:
    ///   - cluster: the cluster.
    ///   - epoch: the ring's number, higher than the previous one.
    ///   - hash: the ring's hash.
    ///   - members: the ring's members, with or without this node; their boot is ignored.
    public mutating func adoptRing(cluster: ClusterID, epoch: Epoch, hash: [UInt8], members: [MemberDescription]) {
        if cluster != self.cluster {
            self.cluster = cluster
            table.removeAll { !$0.cluster.isZero && $0.cluster != cluster }
            suspicions.removeAll { table.index(of: $0.suspect) == nil }
            // A higher incarnation makes sure that peers which know this node as a waiting one hear of the change.
            if let next = incarnation.next { incarnation = next }
            rumors.spread(local.id)
        }
        self.epoch = epoch
        epochHash = hash.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        epochTransmissionsLeft = transmissionsMax
        table.updateAll { $0.isInRing = false }
        for member in members where member.id != local.id {
            if let index = table.index(of: member.id) {
                table.update(at: index) { $0.isInRing = true }
            } else {
                insert(
                    MemberRecord(
                        description: member, status: .suspect, incarnation: Incarnation(rawValue: 0), cluster: cluster,
                        isInRing: true, isDiscovered: false))
            }
        }
    }

    /// Announces that this node leaves, so that its peers do not mistake it for a failure. It continues to answer until
    /// the process ends.
    public mutating func leave(now: Instant, into actions: inout [MembershipAction]) {
        guard phase == .takingPart else { return }
        phase = .leaving
        probe = nil
        listReads.removeAll()
        suspicions.removeAll()
        nextProbeAt = .distantFuture
        nextContactAt = .distantFuture
        nextListAt = .distantFuture
        rumors.spread(local.id)
        // The process may end right after this, so tell as many nodes at once as the rumour would have reached.
        let recipients = table.sample(transmissionsMax * settings.gossipFanOut, using: &random) { $0.isPresent }
        for member in recipients { send(.gossip, to: member, leading: [ownUpdate], into: &actions) }
        nextGossipAt = now + settings.gossipInterval
    }

    // MARK: Random numbers and sequence numbers

    mutating func randomSpan(below span: TimeSpan) -> TimeSpan {
        TimeSpan(nanoseconds: UInt64(random.below(max(1, Int(clamping: span.nanoseconds)))))
    }

    mutating func takeSequence() -> UInt32 {
        lastSequence &+= 1
        return lastSequence
    }

    /// Adds a node to the table, and to the probe order at a random position (SWIM, section 4.3).
    mutating func insert(_ record: MemberRecord) {
        table.insert(record)
        let left = probeOrder.count - probePosition
        probeOrder.insert(record.id, at: probePosition + random.below(left + 1))
    }
}
