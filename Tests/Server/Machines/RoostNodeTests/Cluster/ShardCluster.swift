import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import Testing

/// Several nodes with several shards each, in memory. Every message arrives at once and in order, unless a link is cut
/// or slow. All nodes have different clocks. Messages between nodes are counted.
struct ShardCluster {
    /// A shard of a node.
    struct Place: Hashable {
        let node: Int
        let shard: Int
    }

    /// What the logs of all nodes do with an append.
    enum LogState {
        case working
        /// They answer when they work again.
        case hanging
        /// They write at once, but answer only when they work again.
        case late
        case refusing
    }

    let shardCount: Int
    let ids: [NodeID]
    var machines: [[ShardMachine]] = []
    var now = Instant(nanoseconds: 1_000_000_000_000)
    /// The frames sent to each session.
    var frames: [GatewayToken: [ServerFrame]] = [:]
    /// Messages between different nodes, also those in lists.
    var messages: [PeerMessage] = []
    /// How many of them have travelled together.
    var sizesOfParcels: [Int] = []
    var lazyAppends = 0
    /// The log records of each node.
    var logged: [Int: [ReplicaRecord]] = [:]
    /// The appends that wait for a sync, on all nodes.
    var syncs = 0
    /// Nodes that receive no messages.
    var cut: Set<Int> = []
    /// The wall clock of all nodes.
    var wallTime: WallTime = 1_700_000_000_000
    /// How many milliseconds each node's wall clock is ahead of that. If empty, it stands still and timers get none.
    var leads: [UInt64] = []
    /// Whether an ack or a read comes after a pause, so that it does not wait in the gateway's basket.
    private(set) var pausesBeforeAcks = false
    private(set) var closed: [GatewayToken: CloseCode] = [:]
    private(set) var registerAnswers: [UInt64: RegisterAnswer] = [:]
    private var mailboxAnswers: [UInt64: MailboxAnswer] = [:]
    private var lastRequest: UInt64 = 0
    private var logs: [Int: [(record: LogRecord, location: LogLocation)]] = [:]
    private var logState = LogState.working
    private var hangingAppends: [(records: [LogRecord], token: UInt64, place: Place)] = []
    private var lateAnswers: [(locations: [LogLocation], token: UInt64, place: Place)] = []
    /// `nil` while reads are answered at once.
    private var hangingReads: [(bodies: [[UInt8]?], token: UInt64, place: Place)]?
    private var slow: Set<Int> = []
    private var waiting: [(from: Int, to: Place, PeerMessage)] = []
    private var queue: [(from: Int, to: Place, PeerMessage)] = []
    /// The bodies of all records, by the index of their location.
    private var bodies: [[UInt8]?] = []
    /// The segment that all logs write. Each record has a block of its own.
    private var segment: UInt32 = 2
    private var cache = CachePolicy()
    var areReadsFailing: Bool = false
    /// How many segments the nodes have deleted.
    private(set) var cleanings: Int = 0
    private(set) var losses: [DataLoss] = []
    /// How often a shard has asked for a rewind.
    private(set) var rewinds = 0
    private(set) var ring: RingTable
    private var record: EpochRecord
    private var farRing: RingTable?

    /// Makes nodes that wait for ``begin()``, so that records can be put into their logs first. With
    /// `isLinked`, there is another region, whose nodes never answer.
    init(nodes: Int, shards: Int, slots: SlotCount = .standard, restoration: Restoration? = nil, isLinked: Bool = false)
        throws
    {
        shardCount = shards
        ids = (1...nodes).map { UniqueID(high: 7, low: UInt64($0)) }
        let members = ids.enumerated().map { index, id in
            Member(id: id, name: "n\(index)", zone: "z", address: "a:\(index + 1)", clientAddress: "c:\(index + 1)")
        }
        let far = Member(id: UniqueID(high: 8, low: 1), name: "f", zone: "z", address: "f:1", clientAddress: "f:2")
        let (own, other): (ClusterID, ClusterID) = (UniqueID(high: 3, low: 3), UniqueID(high: 4, low: 4))
        var regions: [Region] = []
        if isLinked {
            regions = [
                Region(id: other, name: "far", slotCount: .standard),
                Region(id: own, name: "near", slotCount: .standard),
            ]
            farRing = RingTable(try EpochRecord.first(clusterID: other, members: [far], regions: regions))
        }
        record = try EpochRecord.first(
            clusterID: own, members: members, slotCount: slots, restoration: restoration, regions: regions)
        ring = RingTable(record)
        leads = ids.map { _ in 0 }
        machines = ids.indices.map { node in
            (0..<shards).map { shard in
                ShardMachine(
                    node: ids[node], nodeName: "n\(node)", shard: shard, shardCount: shards,
                    random: SeededRandom(seed: UInt64(node * 100 + shard)))
            }
        }
    }

    /// Starts empty nodes with one shard each and a wall clock that stands still.
    init(
        nodes: Int, slots: SlotCount = .standard, device: Rate? = nil, account: Rate? = nil,
        unknownRecipients: Rate? = nil
    ) throws {
        try self.init(nodes: nodes, shards: 1, slots: slots)
        (leads, pausesBeforeAcks) = ([], true)
        for node in machines.indices {
            machines[node][0].limitSends(device: device, account: account, unknownRecipients: unknownRecipients)
            start(node)
        }
    }

    /// Gives all nodes the ring, and waits for the end of the grace period of new owners.
    mutating func begin() {
        for node in machines.indices { start(node) }
        pass(.seconds(5))
        messages = []
    }

    // MARK: Nodes

    /// Breaks or restores all links of a node.
    mutating func setLinks(of node: Int, areUp: Bool) {
        if areUp { cut.remove(node) } else { cut.insert(node) }
        for other in machines.indices where other != node {
            for shard in 0..<shardCount {
                for (from, to) in [(other, node), (node, other)] {
                    let peer = ids[to]
                    step(Place(node: from, shard: shard)) { machine, now, actions, _ in
                        if areUp {
                            machine.nodeReachable(peer, now: now, into: &actions)
                        } else {
                            machine.nodeUnreachable(peer, now: now, into: &actions)
                        }
                    }
                }
            }
        }
        deliver()
    }

    /// Restarts a node whose log has lost everything since the start. `machines` are its shards from before
    /// ``begin()``.
    mutating func restart(_ node: Int, as machines: [ShardMachine], damage: [SlotDamage]) {
        self.machines[node] = machines
        start(node, damage: damage)
        deliver()
    }

    /// Restarts a node from its log. Its clients are gone.
    mutating func restart(_ node: Int, damage: [SlotDamage] = []) throws {
        var shard = ShardMachine(node: ids[node], nodeName: "n", shard: 0, random: SeededRandom(seed: 9999))
        shard.setCache(cache)
        for (record, location) in logs[node] ?? [] {
            try shard.preview(
                slot: record.slot, kind: record.kind, head: record.head, bodyBytes: record.body.count, at: location)
        }
        for (record, location) in logs[node] ?? [] {
            try shard.replay(
                slot: record.slot, kind: record.kind, head: record.head, bodyBytes: record.body.count, at: location,
                readBundle: { bodies[Int($0.index)] })
        }
        restart(node, as: [shard], damage: damage)
        let id = ids[node]
        for peer in ids.indices where peer != node { act(at: peer) { $0.nodeRestarted(id, now: $1, into: &$2) } }
    }

    /// Drops the messages from and to a node, or stops that. No node is told.
    mutating func setCut(_ isCut: Bool, _ node: Int) {
        if isCut { cut.insert(node) } else { cut.remove(node) }
    }

    /// Tells a node that its links to some others are restored, so that it compares its data with theirs.
    mutating func link(_ node: Int, to peers: [Int]? = nil) {
        for peer in (peers ?? Array(ids.indices)).filter({ $0 != node }).map({ ids[$0] }) {
            act(at: node) { $0.nodeReachable(peer, now: $1, into: &$2) }
        }
    }

    /// The same for all nodes.
    mutating func link() {
        for node in ids.indices { link(node) }
    }

    private mutating func start(_ node: Int, damage: [SlotDamage] = []) {
        let bodies: [[UInt8]?] = bodies
        let farRing: RingTable? = farRing
        for shard in 0..<shardCount {
            step(Place(node: node, shard: shard)) { machine, now, actions, ring in
                if !damage.isEmpty { machine.slotsDamaged(damage, now: now, into: &actions) }
                machine.replayed(readBundle: { bodies[Int($0.index)] }, into: &actions)
                machine.ringAdopted(ring, now: now, into: &actions)
                guard let farRing else { return }
                machine.regionAdopted(farRing, now: now, into: &actions)
                machine.nodeReachable(farRing.members[0].id, now: now, into: &actions)
            }
        }
    }

    /// Delays the messages from other nodes to this one, or delivers them.
    mutating func setSlow(_ node: Int, _ isSlow: Bool) {
        if isSlow {
            slow.insert(node)
        } else {
            slow.remove(node)
            queue += waiting.filter { $0.to.node == node }
            waiting.removeAll { $0.to.node == node }
            deliver()
        }
    }

    /// Changes the state of all logs, and answers the appends that hang.
    mutating func setLogs(_ state: LogState) {
        logState = state
        for (locations, token, place) in exchange(&lateAnswers, with: []) {
            step(place) { machine, now, actions, _ in
                machine.appended(token, locations: locations, now: now, into: &actions)
            }
        }
        syncOnce()
    }

    /// Answers the appends that hang now, but not those that follow from them.
    mutating func syncOnce() {
        for (records, token, place) in exchange(&hangingAppends, with: []) {
            var answer: [ShardAction] = []
            log(records, token: token, at: place, into: &answer)
            step(place) { _, _, actions, _ in actions = answer }
        }
        deliver()
    }

    /// Forgets the appends that hang, as a crash does, and lets the logs work again.
    mutating func dropHangingAppends() { (hangingAppends, logState) = ([], .working) }

    /// Answers the logs' reads only after `body`.
    mutating func withHangingReads(_ body: (inout ShardCluster) -> Void) {
        hangingReads = []
        body(&self)
        for (bodies, token, place) in hangingReads.take() ?? [] {
            step(place) { machine, now, actions, _ in machine.read(token, bodies: bodies, now: now, into: &actions) }
        }
        deliver()
    }

    /// Sets the cache of all nodes, also for their restarts.
    mutating func setCache(_ policy: CachePolicy) {
        cache = policy
        for node in ids.indices { machines[node][0].setCache(policy) }
    }

    /// Begins a new segment, and lets a node empty the former one.
    mutating func clean(_ node: Int) {
        let old: UInt32 = segment
        segment += 1
        let records = logs[node, default: []].filter { $1.segment == old && bodies[Int($1.index)] != nil }
            .map { StoredRecord($0, at: $1) }
        act(at: node) { $0.clean(segment: old, records, into: &$2) }
    }

    /// Makes records of a slot unreadable, and tells the node. A restart still replays their heads, as from an index.
    mutating func damage(_ slot: Slot, on node: Int, hasLostHeads: Bool = false, where isHit: (ReplicaRecord) -> Bool) {
        damage([slot], on: node, hasLostHeads: hasLostHeads, where: isHit)
    }

    mutating func damage(
        _ slots: [Slot], on node: Int, hasLostHeads: Bool = false, where isHit: (ReplicaRecord) -> Bool
    ) {
        var parts: [DamagedBytes] = []
        for (record, at) in logs[node, default: []] where slots.contains(record.slot) {
            guard let decoded = try? ReplicaRecord(kind: record.kind, head: record.head), isHit(decoded) else {
                continue
            }
            bodies[Int(at.index)] = nil
            parts.append(DamagedBytes(segment: at.segment, from: at.blockOffset, upTo: at.blockOffset + 1))
        }
        #expect(!parts.isEmpty)
        let damage = slots.map { SlotDamage(slot: $0, parts: parts, hasLostHeads: hasLostHeads) }
        act(at: node) { $0.slotsDamaged(damage, now: $1, into: &$2) }
    }

    /// Gives nodes the ring that is decided when a shard has asked for a rewind.
    mutating func rewind(telling nodes: [Int]? = nil) throws {
        try changeRing(.rewind(Rewind(at: wallTime), from: record.restoration), telling: nodes ?? Array(ids.indices))
    }

    mutating func changeRing(_ change: RingChange, telling nodes: [Int]) throws {
        record = try record.changed(change)
        let table = RingTable(record)
        ring = table
        for node in nodes { act(at: node) { $0.ringAdopted(table, now: $1, into: &$2) } }
    }

    /// Restarts a node whose log has lost its last records, and tells it so for all slots.
    mutating func loseEnd(of node: Int, keeping count: Int) throws {
        logs[node] = Array(logs[node, default: []].prefix(count))
        let part = DamagedBytes(segment: segment, from: .max - 1, upTo: .max)
        try restart(node, damage: ring.slotCount.slots.map { SlotDamage(slot: $0, parts: [part]) })
    }

    /// Restarts a node with an empty log.
    mutating func wipe(_ node: Int) throws {
        (logs[node], logged[node]) = ([], [])
        try restart(node)
    }

    mutating func removeRecords(on node: Int, where isGone: (LogRecord, LogLocation) -> Bool) {
        let gone: [LogLocation] = logs[node, default: []].filter { isGone($0, $1) }.map(\.location)
        logs[node]?.removeAll { gone.contains($0.location) }
        for location in gone { bodies[Int(location.index)] = nil }
    }

    // MARK: Time

    private func clock(_ node: Int) -> Instant { now + .seconds(UInt64(node) * 5000) }

    func wallTime(of node: Int) -> WallTime { wallTime + .milliseconds(leads.isEmpty ? 0 : leads[node]) }

    mutating func wait(milliseconds: UInt64, at fixed: WallTime = 0) { pass(.milliseconds(milliseconds), at: fixed) }

    /// Lets time pass. Without `leads`, timers get the wall time `fixed`.
    mutating func pass(_ span: TimeSpan, at fixed: WallTime = 0) {
        let end = now + span
        deliver()
        while now < end {
            let tick = min(end.since(now), .milliseconds(50))
            now = now + tick
            if !leads.isEmpty { wallTime = wallTime + tick }
            for node in machines.indices {
                let wallTime = leads.isEmpty ? fixed : wallTime(of: node)
                for shard in 0..<shardCount where machines[node][shard].nextDeadline <= clock(node) {
                    step(Place(node: node, shard: shard)) { machine, now, actions, _ in
                        machine.timerFired(now: now, wallTime: wallTime, into: &actions)
                    }
                }
            }
            deliver()
        }
    }

    // MARK: Events

    /// Passes an event to a shard, and delivers all messages that follow from it.
    mutating func act(at node: Int, shard: Int = 0, _ event: (inout ShardMachine, Instant, inout [ShardAction]) -> Void)
    {
        step(Place(node: node, shard: shard)) { machine, now, actions, _ in event(&machine, now, &actions) }
        deliver()
    }

    mutating func ask(_ request: RegisterRequest, at node: Int = 0) -> RegisterAnswer? {
        lastRequest += 1
        let token = lastRequest
        act(at: node) { $0.registerRequested(request, token: token, now: $1, into: &$2) }
        if registerAnswers[token] == nil { pass(.seconds(2)) }
        return registerAnswers[token]
    }

    mutating func ask(_ request: MailboxRequest, at node: Int = 0) -> MailboxAnswer? {
        lastRequest += 1
        let token = lastRequest
        act(at: node) { $0.mailboxRequested(request, token: token, now: $1, into: &$2) }
        if mailboxAnswers[token] == nil { pass(.seconds(6)) }
        return mailboxAnswers[token]
    }

    private mutating func step(
        _ place: Place, _ event: (inout ShardMachine, Instant, inout [ShardAction], RingTable) -> Void
    ) {
        var actions: [ShardAction] = []
        event(&machines[place.node][place.shard], clock(place.node), &actions, ring)
        var index = 0
        while index < actions.count {
            let action = actions[index]
            index += 1
            switch action {
            case .send(let peer, let message):
                if peer == farRing?.members[0].id { messages.append(message) }
                guard let to = ids.firstIndex(of: peer) else { continue }
                if to != place.node {
                    messages += message.unpacked
                    sizesOfParcels.append(message.unpacked.count)
                    if cut.contains(to) || cut.contains(place.node) { continue }
                }
                var parcels: [(from: Int, to: Place, PeerMessage)] = []
                message.route(among: shardCount) { parcels.append((place.node, Place(node: to, shard: $0), $1)) }
                if to != place.node, slow.contains(to) { waiting += parcels } else { queue += parcels }
            case .frame(let token, let frame):
                frames[token, default: []].append(frame)
            case .append(let records, let isDurable, let token):
                if isDurable { syncs += 1 } else { lazyAppends += 1 }
                switch logState {
                case .working, .late: log(records, token: token, at: place, into: &actions)
                case .hanging: hangingAppends.append((records, token, place))
                case .refusing:
                    machines[place.node][place.shard].appendRefused(token, now: clock(place.node), into: &actions)
                }
            case .read(let locations, let token):
                let read = locations.map { areReadsFailing ? nil : bodies[Int($0.index)] }
                if hangingReads?.append((read, token, place)) != nil { continue }
                machines[place.node][place.shard].read(token, bodies: read, now: clock(place.node), into: &actions)
            case .close(let token, let code): closed[token] = code
            case .registerAnswer(let token, let answer): registerAnswers[token] = answer
            case .mailboxAnswer(let token, let answer): mailboxAnswers[token] = answer
            case .cleaned(let segment):
                cleanings += 1
                removeRecords(on: place.node) { $1.segment == segment }
            case .lost(let loss): losses.append(loss)
            case .rewind: rewinds += 1
            case .freed, .merged, .restored, .checkLog: break
            }
        }
    }

    private mutating func log(
        _ records: [LogRecord], token: UInt64, at place: Place, into actions: inout [ShardAction]
    ) {
        for record in records {
            do {
                logged[place.node, default: []].append(try ReplicaRecord(kind: record.kind, head: record.head))
            } catch {
                Issue.record("unreadable record: \(error)")
            }
        }
        let locations = records.indices.map {
            LogLocation(segment: segment, blockOffset: UInt32(bodies.count + $0), index: UInt32(bodies.count + $0))
        }
        logs[place.node, default: []] += zip(records, locations).map { ($0, $1) }
        for record in records { bodies.append(record.body) }
        guard logState != .late else { return lateAnswers.append((locations, token, place)) }
        machines[place.node][place.shard].appended(token, locations: locations, now: clock(place.node), into: &actions)
    }

    private mutating func deliver() {
        while !queue.isEmpty {
            let batch = queue
            queue = []
            for (from, to, message) in batch {
                let peer = ids[from]
                step(to) { machine, now, actions, _ in
                    machine.peerSent(message, from: peer, now: now, into: &actions)
                }
            }
        }
    }
}
