import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// The gateway role of one shard: the sessions of its clients, and their operations on the owners of any slot in the
/// cluster, including this node.
///
/// Every operation goes to all owners of one version of the slot, and a majority of them decides it. Answers from
/// another version do not count. An operation without a majority in time fails with a typed error and may be retried.
struct GatewayMachine: Sendable {
    /// How long to wait before asking a silent owner again.
    static let retryInterval = TimeSpan.milliseconds(500)
    /// How long to wait before asking an owner again that had an older ring.
    static let staleRetryInterval = TimeSpan.milliseconds(20)
    /// How long an operation may take to get a majority.
    static let operationDeadline = TimeSpan.seconds(5)
    /// How long a change to a register may take. Longer, because conflicting rounds need several tries.
    static let registerDeadline = TimeSpan.seconds(15)
    /// The limits of the sessions keep the number of calls far below this.
    private static let callsMax = 1 << 20

    let node: NodeID
    let shard: Int
    let nodeName: String
    var ring: RingTable?
    /// The client addresses of the ring members that are not leaving.
    var clientAddresses: [String] = []
    var sessions = Sessions()
    var calls: Calls
    /// A buffer that is reused for every event of the calls.
    var callActions: [Calls.Action] = []
    /// The batches whose recipient's block list is being read.
    var blockChecks: Set<CallID> = []
    var nextTick = Instant.distantFuture
    var nextSessionTick = Instant.distantFuture
    /// Checks the deadlines of the sessions.
    var sessionSweep = Sweep(portion: 256)
    /// Acks and reads that wait for others.
    var basket = AckBasket()
    /// Whether this node is the only one of its cluster.
    var isAlone = false
    /// Whether the shard's event loop is mostly idle: then the basket saves nothing worth a sender's wait.
    var isLoopIdle = false
    /// Receipts recently sent to owners.
    var sentReceipts: SentReceipts
    /// Sessions with a gap in a stream: a known message that has not been released yet.
    var sessionsWithGaps = DenseTable<GatewayToken, Void>()
    var gapSweep = Sweep(portion: 256)
    /// Sessions whose subscription is not confirmed by all owners.
    var unsubscribedSessions = DenseTable<GatewayToken, Void>()
    var subscriptionSweep = Sweep(portion: 256)
    /// Sessions that must subscribe again after a change of a link or of the ring.
    var renewals = PortionQueue<GatewayToken>(portion: 128)
    /// Sessions that the node sends away. Each costs the shell several system calls.
    var dismissals = PortionQueue<GatewayToken>(portion: 64)
    /// What they are told if the node is stopping; `nil` if it is cut off.
    var farewell: (reason: String, spreadMilliseconds: UInt32)?
    /// Nodes whose link is down: other owners push instead.
    var unreachable: Set<NodeID> = []
    var nextToken: GatewayToken
    var random: SeededRandom
    /// The wall clock at the latest client input. Numbers sessions, so that a later connection outranks an earlier one.
    var wallTime: WallTime = 0
    var expiryTimes: ExpiryTimes?
    /// A buffer that is reused for every session event.
    var sessionActions: [SessionAction] = []
    /// Reads and changes of registers, including the token look-ups of new sessions.
    var registers: RegisterOperations
    /// The send rate limit of a device.
    var deviceRate: Rate?
    /// How long after sending a message may be changed.
    var changeWindows = ChangeWindows.standard
    /// Days after which a device that has not connected is removed; 0 for never.
    var deviceIdleDays = 0
    /// Limits how often an account may name users who do not exist.
    var unknownRecipientLimit: KeyedBuckets<Address>?
    /// The send rate limit of all devices of an account together, on this shard.
    var accountSends: KeyedBuckets<Address>?
    /// Limits how often an account's lists are read and changed because it writes to somebody new.
    var acceptances = KeyedBuckets<Address>(Limits.acceptanceRate)
    /// The users that sessions here watch.
    var watchers: PresenceWatchers
    var lastSeen = LastSeenReporter()
    /// The new identities that sessions compare their messages with.
    var identities = NewIdentities()
    /// New identities that this shard tells the other gateways of, oldest first.
    var identityNotices: [IdentityNotice] = []
    /// How many of these hold back an answer.
    var identityAnswers = 0
    /// Streams that wait until the removal of their sender from a group is published.
    var formerMembers: [FormerMember] = []
    /// The optional features of the nodes that have said which they have.
    var capabilities: [NodeID: Set<PeerCapability>] = [:]
    var homes = Homes()

    init(node: NodeID, nodeName: String, shard: Int, random: SeededRandom) {
        var random = random
        self.node = node
        self.shard = shard
        self.nodeName = nodeName
        watchers = PresenceWatchers(node: node, shard: shard)
        // Tokens from before a restart must not match, because replicas identify sessions by them.
        nextToken = GatewayToken.first(shard: shard, start: random.next())
        calls = Calls(
            retryInterval: GatewayMachine.retryInterval, callsMax: GatewayMachine.callsMax,
            firstID: CallID(number: nextToken.first(of: .calls).rawValue))
        sentReceipts = SentReceipts(token: nextToken)
        nextToken = nextToken.next
        registers = RegisterOperations(random: SeededRandom(seed: random.next()))
        self.random = random
    }

    mutating func newToken() -> GatewayToken {
        defer { nextToken = nextToken.next }
        return nextToken
    }

    // MARK: Clients

    /// Opens a session for a new client connection. Returns the token that identifies it from now on.
    mutating func opened(bearerToken: String?, now: Instant) -> GatewayToken {
        let token = newToken()
        let machine = SessionMachine(
            nodeName: nodeName, bearerToken: bearerToken, ownStream: StreamID(random.next() >> 1 | 1),
            sendRate: deviceRate,
            changeWindows: changeWindows, now: now)
        sessions[token] = GatewaySession(machine: machine)
        return token
    }

    /// Handles the frames from one read of a client's socket.
    mutating func received(
        _ frames: [ClientFrame], session: GatewayToken, now: Instant, wallTime: WallTime,
        into actions: inout [ShardAction]
    ) {
        self.wallTime = max(self.wallTime, wallTime)
        lastSeen.setClock(wallTime, now: now)
        // Moved into a local while the session's machine runs: the closure cannot access this struct.
        var limit = accountSends.take()
        let identities = identities
        var (before, after, window) = (DeliveryLoad(), DeliveryLoad(), 0)
        step(session, now: now, into: &actions) { machine, output in
            before = machine.outstanding
            for frame in frames {
                if case .send(let send) = frame, let user = machine.user, let wait = limit?.take(user, now: now) {
                    machine.refuseRateLimited(send, wait: wait, now: now, into: &output)
                } else {
                    machine.received(frame, identities: identities, now: now, wallTime: wallTime, into: &output)
                }
            }
            machine.readEnded(into: &output)
            (after, window) = (machine.outstanding, machine.window)
        }
        accountSends = limit
        if before != after, !basket.note(before, after, of: session, window: window) {
            reportAcks(of: session, into: &actions)
        }
        reportDueAcks(now: now, into: &actions)
    }

    /// Notes a sign of life from a client.
    mutating func wasActive(session token: GatewayToken, now: Instant) {
        guard let index = sessions.index(forKey: token) else { return }
        sessions.values[index].machine.receivedBytes(now: now)
    }

    /// Notes that the client's socket accepts no more data for now.
    mutating func stalled(session token: GatewayToken) {
        guard let index = sessions.index(forKey: token) else { return }
        sessions.values[index].machine.stalled()
    }

    /// Ends a session after its client's socket has closed.
    mutating func closed(session token: GatewayToken, into actions: inout [ShardAction]) {
        reportAcks(of: token, into: &actions)
        guard let session = sessions.removeValue(forKey: token) else { return }
        sessionsWithGaps.removeValue(forKey: token)
        unsubscribedSessions.removeValue(forKey: token)
        watchers.unwatchAll(session: token, into: &actions)
        lastSeen.report([session], in: ring, into: &actions)
        guard let user = session.machine.user, let subscribed = session.subscription, let ring else { return }
        let request = ReplicaRequest(
            slot: subscribed.slot, version: ring.version(of: subscribed.slot),
            kind: .unsubscribe(user: user, device: session.machine.device, session: token))
        for owner in ring.owners(of: subscribed.slot) {
            actions.append(.send(owner, .request(request)))
        }
    }

    /// Passes an event to a session and carries out the resulting actions.
    mutating func step(
        _ token: GatewayToken, now: Instant, into actions: inout [ShardAction],
        _ event: (inout SessionMachine, inout [SessionAction]) -> Void
    ) {
        guard let index = sessions.index(forKey: token) else { return }
        // Moved out and back: with a second reference, each event would allocate a new buffer.
        var output: [SessionAction] = []
        swap(&output, &sessionActions)
        defer {
            if !output.isEmpty { output.removeAll(keepingCapacity: true) }
            swap(&output, &sessionActions)
        }
        event(&sessions.values[index].machine, &output)
        // Field by field: a copy of the machine would retain everything it holds, for every frame.
        if sessions.values[index].machine.hasGap { sessionsWithGaps[token] = () }
        guard let user = sessions.values[index].machine.user else {
            for action in output { carryOutAnonymous(action, session: token, now: now, into: &actions) }
            return
        }
        let device = sessions.values[index].machine.device
        for action in output {
            carryOut(action, session: token, user: user, device: device, now: now, into: &actions)
        }
    }

    private mutating func carryOutAnonymous(
        _ action: SessionAction, session: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) {
        switch action {
        case .frame(let frame):
            actions.append(.frame(session, frame))
        case .close(let code):
            actions.append(.close(session, code))
        case .authenticate(let text):
            authenticate(session, token: text, now: now, into: &actions)
        case .subscribe, .open, .replicate, .acknowledge, .checkRead, .read, .receiptsKnown, .query, .fetch, .watch,
            .typing:
            preconditionFailure("session \(session) asked for \(action) before it was authenticated")
        }
    }

    private mutating func carryOut(
        _ action: SessionAction, session: GatewayToken, user: Address, device: DeviceID, now: Instant,
        into actions: inout [ShardAction]
    ) {
        switch action {
        case .frame(let frame):
            actions.append(.frame(session, frame))
        case .close(let code):
            actions.append(.close(session, code))
        case .authenticate:
            preconditionFailure("session \(session) asked to be authenticated twice")
        case .subscribe(let window):
            subscribe(session, user: user, device: device, window: window, now: now, into: &actions)
        case .open(let key) where key.to.isGroup:
            read(key.to, for: .sender(session, key, query: nil), now: now, into: &actions)
        case .query(let id, let key) where key.to.isGroup:
            read(key.to, for: .sender(session, key, query: id), now: now, into: &actions)
        case .open(let key):
            ask(.open(key), of: session, now: now, into: &actions)
        case .replicate(let key, let batch):
            replicate(key, batch, session: session, user: user, device: device, now: now, into: &actions)
        case .acknowledge(let key, let upTo, let sender):
            gather(.init(key: key, sender: sender, storedUpTo: upTo), of: session, now: now, into: &actions)
        case .read(let key, let upTo, let sender):
            // Copies from the user's own devices have no reader to report.
            guard !key.isCopy else { return }
            gather(.init(key: key, sender: sender, readUpTo: upTo), of: session, now: now, into: &actions)
        case .receiptsKnown(let receipts):
            let known = ReplicaRequest.ReceiptsKnown(user: user, device: device, receipts: receipts)
            sendToOwners(of: user, .receiptsKnown(known), into: &actions)
        case .checkRead(let key, let upTo, let sender):
            let purpose = GatewayCall.Purpose.checkRead(key, upTo: upTo, sender: sender)
            ask(purpose, of: session, now: now, into: &actions)
        case .query(let id, let key):
            ask(.queryHeld(id: id, key), of: session, now: now, into: &actions)
        case .fetch(let key, let from, let count):
            // A single owner may hold a message that the others refused. It answers last, because it reads its log
            // first. So the call waits for all owners until one of them has news.
            let fetch = GatewayCall.fetch(
                key, from: from, count: count, .init(session: session, user: user, device: device))
            call(fetch, goal: .all(grace: GatewayMachine.retryInterval), now: now, into: &actions)
        case .watch(let users):
            watchers.watch(users, session: session, sessions: sessions, now: now, into: &actions)
        case .typing(let to, let isRecording):
            sendTyping(to: to, isRecording: isRecording, by: user, now: now, into: &actions)
        }
    }

    // MARK: Owners

    mutating func nodeOffered(_ names: [String], by peer: NodeID) {
        capabilities[peer] = Set(names.compactMap { PeerCapability(rawValue: $0) })
    }

    func offers(_ capability: PeerCapability, _ peer: NodeID) -> Bool {
        capabilities[peer]?.contains(capability) ?? true
    }

    func routes(in ring: RingTable) -> Routes { Routes(node: node, ring: ring, unreachable: unreachable) }

    /// Sends a request to every owner of the slot of a user or account name.
    func sendToOwners(of name: Address, _ kind: ReplicaRequest.Kind, into actions: inout [ShardAction]) {
        guard let ring else { return }
        sendToOwners(of: slot(of: name, in: ring), kind, into: &actions)
    }

    /// Sends a request to every owner of a slot.
    func sendToOwners(of slot: Slot, _ kind: ReplicaRequest.Kind, into actions: inout [ShardAction]) {
        guard let ring else { return }
        let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind)
        for owner in ring.owners(of: slot) { actions.append(.send(owner, .request(request))) }
    }
}
