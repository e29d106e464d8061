import RoostConsensus
import RoostControl
import RoostCore
import RoostMembership
import RoostRing

/// The control machines of a cluster. The network delays, reorders, duplicates and loses messages. Disk writes take
/// time and are lost in a crash. Everything is determined by the seed.
struct ControlCluster {
    /// The probabilities of faults.
    struct Faults {
        /// Percentage of messages that are lost.
        var lossPercent = 0
        /// Percentage of messages that arrive twice.
        var doublePercent = 0
        /// The maximum delay of a message.
        var delayMillisecondsMax = 20
    }

    /// A node: its disk, and its machine while it is running.
    struct Node {
        let description: MemberDescription
        var machine: ControlMachine
        var incarnation: BootCounter = 1
        var isUp = true
        var isRemoved = false
        /// Whether it has learned that the cluster was rescued without its history.
        var isOutvoted = false
        var ring: [UInt8]?
        var vote: [UInt8]?
        var timerAt = Instant.distantFuture
        /// Disk writes complete in the order in which they started.
        var lastWrite = Instant.zero
    }

    private enum Event {
        case timer(incarnation: BootCounter)
        case datagram(GossipDatagram, from: IPEndpoint)
        case message(ControlMessage, from: NodeID, incarnation: BootCounter)
        case ringWritten(EpochRecord, incarnation: BootCounter)
        case voteWritten(EpochVote, token: UInt64, incarnation: BootCounter)
        case merged(Slot, version: SlotVersion, incarnation: BootCounter)
        case restart
    }

    private(set) var now = Instant.zero + .seconds(1)
    private(set) var nodes: [Node] = []
    private(set) var answers: [UInt64: RingChangeAnswer] = [:]
    /// Descriptions of all violated rules.
    private(set) var violations: [String] = []
    /// Every record that any node has used, by epoch.
    private(set) var decided: [Epoch: EpochRecord] = [:]
    var faults = Faults()
    private var random: SeededRandom
    private var eventQueue: [(at: Instant, order: UInt64, node: Int, event: Event)] = []
    private var nextOrder: UInt64 = 0
    private var newest: [Epoch] = []

    private static func endpoint(_ index: Int) -> IPEndpoint {
        IPEndpoint(address: IPAddress(ipv4: 10 << 24 | UInt32(index)), port: 1)
    }

    /// Starts nodes that know each other's addresses and wait for a ring.
    init(nodes count: Int, seed: UInt64) {
        random = SeededRandom(seed: seed)
        for index in 0..<count {
            let description = MemberDescription(
                id: NodeID(high: 7, low: UInt64(index) + 1), name: "n\(index)", zone: "z",
                address: ControlCluster.endpoint(index).description, clientAddress: "c\(index):1", boot: 1)
            nodes.append(
                Node(
                    description: description,
                    machine: ControlMachine(
                        local: description, record: nil, seeds: (0..<3).map { ControlCluster.endpoint($0).description },
                        random: SeededRandom(seed: random.next()))))
            newest.append(0)
        }
        for index in nodes.indices { event(on: index) { $0.start(now: $1, into: &$2) } }
    }

    /// A node as a member.
    func member(_ index: Int) -> Member {
        let node = nodes[index].description
        return Member(
            id: node.id, name: node.name, zone: node.zone, address: node.address, clientAddress: node.clientAddress)
    }

    /// Enough for moves that take several epochs.
    private let slotCount = SlotCount(64) ?? .least

    /// Creates a ring of the first nodes, even if others are waiting too.
    mutating func begin(members: Int) throws {
        let record = try EpochRecord.first(
            clusterID: UniqueID(high: 5, low: 5), members: (0..<members).map { member($0) }, slotCount: slotCount)
        for index in 0..<members {
            event(on: index) { $0.received(.ring(record.encode()), from: NodeID(high: 9, low: 9), now: $1, into: &$2) }
        }
    }

    /// Requests a change from a node. The answer appears in `answers`.
    mutating func change(_ change: RingChange, on index: Int, token: UInt64) {
        event(on: index) { $0.changeRequested(token: token, change, now: $1, into: &$2) }
    }

    /// Stops a node without warning. Everything that is not on its disk is lost. It restarts after the pause, if one is
    /// given.
    mutating func crash(_ index: Int, restartAfterMilliseconds pause: Int?) {
        guard nodes[index].isUp else { return }
        nodes[index].isUp = false
        nodes[index].incarnation = nodes[index].incarnation.next
        if let pause { add(.restart, to: index, after: pause) }
    }

    /// Starts a stopped node with the contents of its disk.
    mutating func comeBack(_ index: Int) {
        add(.restart, to: index, after: 1)
    }

    /// Lets time pass.
    mutating func run(milliseconds: UInt64) {
        let end = now + .milliseconds(milliseconds)
        while let first = eventQueue.first, first.at <= end {
            eventQueue.removeFirst()
            now = max(now, first.at)
            carryOut(first.event, on: first.node)
        }
        now = end
    }

    /// Lets time pass until a condition is true. Returns whether it became true.
    mutating func run(secondsMax: Int, until isDone: (ControlCluster) -> Bool) -> Bool {
        for _ in 0..<secondsMax * 10 {
            if isDone(self) { return true }
            run(milliseconds: 100)
        }
        return isDone(self)
    }

    /// Whether all running members have the same ring and nothing moves.
    var hasConverged: Bool {
        guard let last = decided.keys.max(), let record = decided[last], record.isAtRest else { return false }
        return nodes.allSatisfy { node in
            let isMember = record.members.contains { $0.id == node.description.id }
            return !isMember || !node.isUp || node.machine.record == record
        }
    }

    /// The latest record that any node has used.
    var latest: EpochRecord? { decided.keys.max().flatMap { decided[$0] } }

    /// Names of the members of the latest record.
    var memberNames: [String] { latest?.members.map(\.name).sorted() ?? [] }

    /// A node that can be added; `nil` if there is none.
    var someWaiting: Int? {
        nodes.firstIndex { node in
            !node.isRemoved && latest?.members.contains { $0.id == node.description.id } == false
        }
    }

    /// Whether a node has a new record that is not on its disk yet.
    func isWritingRing(_ index: Int) -> Bool {
        eventQueue.contains { if case .ringWritten = $0.event { $0.node == index } else { false } }
    }

    mutating func chance(_ percent: Int) -> Bool { random.below(100) < percent }

    mutating func below(_ bound: Int) -> Int { random.below(bound) }

    // MARK: Events

    private mutating func add(_ event: Event, to node: Int, after milliseconds: Int) {
        add(event, to: node, at: now + .milliseconds(UInt64(milliseconds)))
    }

    private mutating func add(_ event: Event, to node: Int, at time: Instant) {
        nextOrder += 1
        var low = 0
        var high = eventQueue.count
        while low < high {
            let middle = (low + high) / 2
            if eventQueue[middle].at <= time { low = middle + 1 } else { high = middle }
        }
        eventQueue.insert((time, nextOrder, node, event), at: low)
    }

    private mutating func carryOut(_ event: Event, on index: Int) {
        if case .restart = event { return restart(index) }
        guard nodes[index].isUp else { return }
        let incarnation = nodes[index].incarnation
        switch event {
        case .timer(incarnation):
            nodes[index].timerAt = .distantFuture
            self.event(on: index) { $0.timerFired(now: $1, into: &$2) }
        case .datagram(let datagram, let address):
            self.event(on: index) { $0.received(datagram, from: address, now: $1, into: &$2) }
        case .message(let message, let peer, incarnation):
            self.event(on: index) { $0.received(message, from: peer, now: $1, into: &$2) }
        case .ringWritten(let record, incarnation):
            nodes[index].ring = record.encode()
            self.event(on: index) { $0.persisted(record, now: $1, into: &$2) }
        case .voteWritten(let vote, let token, incarnation):
            nodes[index].vote = vote.encode()
            self.event(on: index) { $0.votePersisted(token, now: $1, into: &$2) }
        case .merged(let slot, let version, incarnation):
            self.event(on: index) { $0.slotMerged(slot, version: version, now: $1, into: &$2) }
        case .timer, .message, .ringWritten, .voteWritten, .merged, .restart:
            break
        }
    }

    private mutating func restart(_ index: Int) {
        guard !nodes[index].isUp, !nodes[index].isRemoved else { return }
        var description = nodes[index].description
        description.boot = nodes[index].incarnation
        do {
            nodes[index].machine = ControlMachine(
                local: description, record: try nodes[index].ring.map { try EpochRecord(decoding: $0) },
                vote: try nodes[index].vote.map { try EpochVote(decoding: $0) },
                seeds: (0..<3).map { ControlCluster.endpoint($0).description },
                random: SeededRandom(seed: random.next()))
        } catch {
            violations.append("n\(index) cannot read its disk: \(error)")
        }
        nodes[index].isUp = true
        nodes[index].timerAt = .distantFuture
        nodes[index].lastWrite = now
        event(on: index) { $0.start(now: $1, into: &$2) }
    }

    private mutating func event(
        on index: Int, _ event: (inout ControlMachine, Instant, inout [ControlAction]) -> Void
    ) {
        guard nodes[index].isUp, !nodes[index].isRemoved, !nodes[index].isOutvoted else { return }
        var actions: [ControlAction] = []
        event(&nodes[index].machine, now, &actions)
        for action in actions { carryOut(action, on: index) }
        let deadline = max(nodes[index].machine.nextDeadline, now + .milliseconds(1))
        if deadline < nodes[index].timerAt {
            nodes[index].timerAt = deadline
            add(.timer(incarnation: nodes[index].incarnation), to: index, at: deadline)
        }
    }

    // MARK: Actions

    private mutating func carryOut(_ action: ControlAction, on index: Int) {
        switch action {
        case .sendDatagram(let datagram, let target):
            let address = target.description
            guard let to = nodes.firstIndex(where: { $0.description.address == address }) else { return }
            send(.datagram(datagram, from: ControlCluster.endpoint(index)), from: index, to: to)
        case .send(let peer, let message):
            guard let to = nodes.firstIndex(where: { $0.description.id == peer }), nodes[to].isUp else { return }
            send(
                .message(message, from: nodes[index].description.id, incarnation: nodes[to].incarnation), from: index,
                to: to)
        case .persist(let record):
            add(.ringWritten(record, incarnation: nodes[index].incarnation), to: index, at: written(index))
        case .persistVote(let vote, let token):
            add(.voteWritten(vote, token: token, incarnation: nodes[index].incarnation), to: index, at: written(index))
        case .adopt(let record):
            adopted(record, by: index)
        case .outvoted, .unsupportedVersion:
            nodes[index].isOutvoted = true
            nodes[index].isUp = false
        case .removed(let record):
            note(record, by: index)
            nodes[index].isRemoved = true
            nodes[index].isUp = false
        case .changeAnswer(let token, let answer):
            if answers[token] != nil { violations.append("change \(token) is answered twice") }
            answers[token] = answer
        case .forked(let epoch, let peer):
            violations.append("n\(index) and \(peer) use different rings of epoch \(epoch)")
        case .ringRefused(let peer, let refusal):
            violations.append("n\(index) refused the ring of \(peer): \(refusal)")
        case .link, .initAnswer, .memberChanged, .identityConflict, .datagramDropped:
            break
        }
    }

    private mutating func send(_ event: Event, from: Int, to: Int) {
        guard !chance(faults.lossPercent) else { return }
        add(event, to: to, after: 1 + random.below(faults.delayMillisecondsMax))
        if chance(faults.doublePercent) { add(event, to: to, after: 1 + random.below(faults.delayMillisecondsMax * 4)) }
    }

    private mutating func written(_ index: Int) -> Instant {
        nodes[index].lastWrite = max(nodes[index].lastWrite, now) + .milliseconds(UInt64(1 + random.below(8)))
        return nodes[index].lastWrite
    }

    private mutating func note(_ record: EpochRecord, by index: Int) {
        if let known = decided[record.number], known != record {
            violations.append("two records of epoch \(record.number), n\(index) has another")
        }
        if let before = decided[record.number.previous], !record.follows(before) {
            violations.append("epoch \(record.number) does not follow")
        }
        if record.number < newest[index] { violations.append("n\(index) goes back to epoch \(record.number)") }
        newest[index] = max(newest[index], record.number)
        decided[record.number] = record
    }

    /// Completes the slot copies of a node after some time.
    private mutating func adopted(_ record: EpochRecord, by index: Int) {
        note(record, by: index)
        let id = nodes[index].description.id
        for (slot, entry) in record.slots.enumerated()
        where entry.next.contains(where: { record.members[Int($0)].id == id }) {
            add(
                .merged(Slot(slot), version: entry.version, incarnation: nodes[index].incarnation), to: index,
                after: 20 + random.below(300))
        }
    }
}
