import RoostConsensus
import RoostCore
import RoostNode
import RoostRing
import RoostSession
import Testing

/// Several nodes with several shards each, in memory. Every message arrives at once and in order, unless a link is cut
/// or slow. All nodes have different clocks. Messages between nodes are counted.
struct PresenceCluster {
    /// A shard of a node.
    struct Place: Hashable {
        let node: Int
        let shard: Int
    }

    /// A client's session.
    struct Session {
        let place: Place
        let token: GatewayToken
        let user: Address
    }

    let shardCount: Int
    let ids: [NodeID]
    var machines: [[ShardMachine]] = []
    var now = Instant(nanoseconds: 1_000_000_000_000)
    /// The frames sent to each session.
    var frames: [GatewayToken: [ServerFrame]] = [:]
    /// Messages between different nodes.
    var messages: [PeerMessage] = []
    /// The log records of each node.
    var logged: [Int: [ReplicaRecord]] = [:]
    /// The appends that wait for a sync, on all nodes.
    var syncs = 0
    /// Nodes that receive no messages.
    var cut: Set<Int> = []
    /// Nodes whose messages are delayed.
    private var slow: Set<Int> = []
    private var waiting: [(from: Int, to: Place, PeerMessage)] = []
    private var queue: [(from: Int, to: Place, PeerMessage)] = []
    /// The bodies of all records, by the index of their location.
    private var bodies: [[UInt8]] = []
    private(set) var ring: RingTable
    private let record: EpochRecord

    init(nodes: Int, shards: Int) throws {
        shardCount = shards
        ids = (1...nodes).map { UniqueID(high: 7, low: UInt64($0)) }
        let members = ids.enumerated().map { index, id in
            Member(id: id, name: "n\(index)", zone: "z", address: "a:\(index + 1)", clientAddress: "c:\(index + 1)")
        }
        record = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: members)
        ring = RingTable(record)
        machines = ids.indices.map { node in
            (0..<shards).map { shard in
                ShardMachine(
                    node: ids[node], nodeName: "n\(node)", shard: shard, shardCount: shards,
                    random: SeededRandom(seed: UInt64(node * 100 + shard)))
            }
        }
    }

    /// Gives all nodes the ring, and waits for the end of the grace period of new owners.
    mutating func begin() {
        for node in machines.indices { start(node) }
        pass(.seconds(5))
        messages = []
    }

    /// Adds an account with one device to every owner's log, before the start.
    mutating func register(
        _ name: String, presence: Audience = .everyone, sharesReads: Bool = true, people: People = People()
    ) throws {
        let user = try #require(UserName(name))
        let token = PresenceCluster.token(of: user)
        var privacy = Privacy(presence: presence)
        privacy.readReceipts = sharesReads
        let account = Account(
            name: user, password: .none,
            devices: [.init(id: token.device, secretHash: token.secretHash, addedAt: 1)],
            profile: Profile(privacy: privacy))
        let address = Address(user)
        try store(account.encode(), at: address)
        try store(people.encode(), at: #require(address.people))
    }

    /// Adds a group to every owner's log, before the start.
    mutating func register(group address: Address, of names: [String]) throws {
        let members = try names.map { try #require(Address($0)) }
        let made = Group.create(by: members[0], name: "hens", with: Array(members[1...]), id: 1, at: 1)
        try store(made.get().encode(), at: address)
    }

    private mutating func store(_ value: [UInt8], at address: Address) throws {
        let slot = ring.slot(of: address)
        var state = RegisterState(value: value)
        state.accepted = Ballot(round: 1, proposer: ids[0])
        state.promised = state.accepted
        for owner in ring.owners(of: slot) {
            let node = try #require(ids.firstIndex(of: owner))
            try replay(.register(key: address, state), of: address, node: node)
        }
    }

    /// Adds a record to a node's log, before the start.
    mutating func replay(_ record: ReplicaRecord, of address: Address, node: Int) throws {
        let slot = ring.slot(of: address)
        let logged = record.logRecord(slot: slot)
        try machines[node][slot.shard(of: shardCount)].replay(
            slot: slot, kind: logged.kind, head: logged.head, bodyBytes: 0,
            at: LogLocation(segment: 1, blockOffset: 0, index: 0))
    }

    private static func token(of user: UserName) -> AccessToken {
        AccessToken(user: user, device: 9, secret: [UInt8](repeating: 1, count: AccessToken.secretBytes))
    }

    // MARK: Clients

    /// Connects a person's only device.
    mutating func connect(_ name: String, node: Int, shard: Int = 0, window: Int = 0) throws -> Session {
        let user = try #require(UserName(name))
        let place = Place(node: node, shard: shard)
        let token = machines[node][shard].clientOpened(bearerToken: nil, now: clock(node))
        let session = Session(place: place, token: token, user: Address(user))
        say(.hello(.init(token: PresenceCluster.token(of: user).text, window: window)), session)
        return session
    }

    mutating func say(_ frame: ClientFrame, _ session: Session) {
        say([frame], session)
    }

    mutating func say(_ frames: [ClientFrame], _ session: Session) {
        step(session.place) { machine, now, actions, _ in
            machine.clientSent(
                frames, session: session.token, now: now,
                wallTime: WallTime(1_700_000_000_000) + now.since(.zero),
                into: &actions)
        }
        deliver()
    }

    mutating func close(_ session: Session) {
        step(session.place) { machine, now, actions, _ in
            machine.clientClosed(session: session.token, now: now, into: &actions)
        }
        deliver()
    }

    /// Stops a node's sessions, as before its shutdown.
    mutating func drain(_ node: Int) {
        step(Place(node: node, shard: 0)) { machine, now, actions, _ in
            machine.drain(reason: "", spreadMilliseconds: 0, now: now, into: &actions)
        }
        deliver()
    }

    /// Changes a register through a node.
    mutating func change(_ address: Address, _ change: StoredChange, node: Int) {
        step(Place(node: node, shard: 0)) { machine, now, actions, _ in
            machine.registerRequested(.change(address, change), token: 1, now: now, into: &actions)
        }
        deliver()
    }

    /// The numbers of the messages that a session got since the last call.
    mutating func numbers(_ session: Session) -> [String] {
        take(session) { if case .message(let message) = $0 { "\(message.number)" } else { nil } }
    }

    /// The presence states that a session was shown since the last call.
    mutating func states(_ session: Session) -> [String] {
        take(session) { frame in
            guard case .presence(let user, let state) = frame else { return nil }
            switch state {
            case .unknown: return "\(user) ?"
            case .online: return "\(user) online"
            case .offline(let milliseconds): return "\(user) \(milliseconds == 0 ? "never" : "offline")"
            }
        }
    }

    /// The typing notices that a session was shown since the last call.
    mutating func typings(_ session: Session) -> [String] {
        take(session) { frame in
            guard case .typing(let typing) = frame else { return nil }
            let group = typing.group.map { " in \($0)" } ?? ""
            return "\(typing.from)\(typing.isRecording ? " records" : "") \(typing.milliseconds)\(group)"
        }
    }

    private mutating func take(_ session: Session, _ text: (ServerFrame) -> String?) -> [String] {
        let all = frames[session.token] ?? []
        frames[session.token] = all.filter { text($0) == nil }
        return all.compactMap(text)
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

    private mutating func start(_ node: Int, damage: [SlotDamage] = []) {
        for shard in 0..<shardCount {
            step(Place(node: node, shard: shard)) { machine, now, actions, ring in
                if !damage.isEmpty { machine.slotsDamaged(damage, now: now, into: &actions) }
                machine.replayed(into: &actions)
                machine.ringAdopted(ring, now: now, into: &actions)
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

    private func clock(_ node: Int) -> Instant { now + .seconds(UInt64(node) * 5000) }

    /// Lets time pass.
    mutating func pass(_ span: TimeSpan) {
        let end = now + span
        deliver()
        while now < end {
            now = min(end, now + .milliseconds(50))
            for node in machines.indices {
                for shard in 0..<shardCount where machines[node][shard].nextDeadline <= clock(node) {
                    step(Place(node: node, shard: shard)) { machine, now, actions, _ in
                        machine.timerFired(now: now, wallTime: 0, into: &actions)
                    }
                }
            }
            deliver()
        }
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
                guard let to = ids.firstIndex(of: peer) else { continue }
                if to != place.node {
                    messages.append(message)
                    if cut.contains(to) || cut.contains(place.node) { continue }
                }
                let shard = message.shard(of: shardCount) ?? place.shard
                let parcel = (from: place.node, to: Place(node: to, shard: shard), message)
                if to != place.node, slow.contains(to) {
                    waiting.append(parcel)
                } else {
                    queue.append(parcel)
                }
            case .frame(let token, let frame):
                frames[token, default: []].append(frame)
            case .append(let records, let isDurable, let token):
                if isDurable { syncs += 1 }
                log(records, token: token, at: place, into: &actions)
            case .read(let locations, let token):
                let read = locations.map { bodies[Int($0.index)] }
                machines[place.node][place.shard].read(token, bodies: read, now: clock(place.node), into: &actions)
            default:
                continue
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
            LogLocation(segment: 2, blockOffset: 0, index: UInt32(bodies.count + $0))
        }
        bodies += records.map(\.body)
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
