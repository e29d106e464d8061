import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

/// The gateway role of one shard: the sessions of its clients, and their operations on the owners of any slot in the
/// cluster, including this node.
///
/// Every operation goes to all owners of one version of the slot, and a majority of them decides it. Answers from
/// another version do not count. An operation without a majority in time fails with a typed error and may be retried.
///
/// The machine passes events to its parts, and what they return to each other.
struct GatewayMachine: Sendable {
    /// How long to wait before asking a silent owner again.
    static let retryInterval = TimeSpan.milliseconds(500)
    /// How long to wait before asking an owner again that had an older ring.
    static let staleRetryInterval = TimeSpan.milliseconds(20)
    /// How long an operation may take to get a majority.
    static let operationDeadline = TimeSpan.seconds(5)
    /// How long a change to a register may take. Longer, because conflicting rounds need several tries.
    static let registerDeadline = TimeSpan.seconds(15)

    let shard: Int
    let nodeName: String
    var view: GatewayView
    var sessions = Sessions()
    var subscriptions = Subscriptions()
    var calls: GatewayCalls
    /// Reads and changes of registers, including the token look-ups of new sessions.
    var registers: RegisterOperations
    var receipts: ReceiptSender
    /// The users that sessions here watch.
    var watchers: PresenceWatchers
    var lastSeen = LastSeenReporter()
    /// The new identities that sessions compare their messages with.
    var identities = NewIdentities()
    var identityNotices = IdentityNotices()
    var contactLimits = ContactLimits()
    /// Buffers that are reused for every event of the calls, and of a session.
    var callActions: [GatewayCalls.Calls.Action] = []
    private var sessionActions: [SessionAction] = []
    var nextTick = Instant.distantFuture
    var nextSessionTick = Instant.distantFuture
    /// Checks the deadlines of the sessions.
    var sessionSweep = Sweep(portion: 256)
    /// Sessions with a gap in a stream: a known message that has not been released yet.
    var sessionsWithGaps = DenseTable<GatewayToken, Void>()
    var gapSweep = Sweep(portion: 256)
    /// Reads of sessions that begin at the next tick.
    var laterReads: [(key: Address, caller: RegisterCaller)] = []
    /// Sessions that the node sends away. Each costs the shell several system calls.
    var dismissals = PortionQueue<GatewayToken>(portion: 64)
    /// What they are told if the node is stopping; `nil` if it is cut off.
    var farewell: (reason: String, spreadMilliseconds: UInt32)?
    var random: SeededRandom
    /// The send rate limit of a device.
    var deviceRate: Rate?
    /// The send rate limit of all devices of an account together, on this shard.
    var accountSends: KeyedBuckets<Address>?
    /// How long after sending a message may be changed.
    var changeWindows = ChangeWindows.standard
    /// Days after which a device that has not connected is removed; 0 for never.
    var deviceIdleDays = 0

    init(node: NodeID, nodeName: String, shard: Int, random: SeededRandom) {
        var random = random
        (self.shard, self.nodeName) = (shard, nodeName)
        watchers = PresenceWatchers(node: node, shard: shard)
        // Tokens from before a restart must not match, because replicas identify sessions by them.
        let token = GatewayToken.first(shard: shard, start: random.next())
        calls = GatewayCalls(firstToken: token.first(of: .calls))
        receipts = ReceiptSender(token: token)
        view = GatewayView(node: node, firstToken: token.next)
        registers = RegisterOperations(shard: shard, random: SeededRandom(seed: random.next()))
        self.random = random
    }

    // MARK: Clients

    /// Opens a session for a new client connection. Returns the token that identifies it from now on.
    mutating func opened(bearerToken: String?, now: Instant) -> GatewayToken {
        let token = newToken()
        let machine = SessionMachine(
            nodeName: nodeName, bearerToken: bearerToken, ownStream: StreamID(random.next() >> 1 | 1),
            sendRate: deviceRate, changeWindows: changeWindows, now: now)
        sessions[token] = GatewaySession(machine: machine)
        return token
    }

    /// Handles the frames from one read of a client's socket.
    mutating func received(
        _ frames: [ClientFrame], session: GatewayToken, now: Instant, wallTime: WallTime,
        into actions: inout [ShardAction]
    ) {
        view.clock.raise(to: wallTime)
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
        if !receipts.note(before, after, of: session, window: window) {
            receipts.reportAll(of: session, &sessions, &view, into: &actions)
        }
        receipts.reportDue(&sessions, &view, now: now, into: &actions)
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
        receipts.reportAll(of: token, &sessions, &view, into: &actions)
        guard let session = sessions.removeValue(forKey: token) else { return }
        sessionsWithGaps.removeValue(forKey: token)
        watchers.unwatchAll(session: token, into: &actions)
        lastSeen.report([session], in: view.ring, into: &actions)
        subscriptions.end(token, session, view, into: &actions)
    }

    // MARK: Sessions

    /// Ends a session with an error.
    mutating func expel(_ token: GatewayToken, _ error: ErrorFrame, now: Instant, into actions: inout [ShardAction]) {
        step(token, now: now, into: &actions) { $0.expel(error, into: &$1) }
    }

    /// Passes an event to a session's machine and carries out the resulting actions.
    mutating func step(
        _ token: GatewayToken, now: Instant, into actions: inout [ShardAction],
        _ event: (inout SessionMachine, inout [SessionAction]) -> Void
    ) {
        advance(token, now: now, into: &actions) { session, _, output in
            event(&session.machine, &output)
            return nil
        }
    }

    /// Passes an event to a session, carries out the actions of its machine, and then meets its need.
    mutating func advance(
        _ token: GatewayToken, now: Instant, into actions: inout [ShardAction],
        _ event: (inout GatewaySession, inout GatewayView, inout [SessionAction]) -> SessionNeed?
    ) {
        guard let index = sessions.index(forKey: token) else { return }
        // Moved out and back: with a second reference, each event would allocate a new buffer.
        var output: [SessionAction] = []
        swap(&output, &sessionActions)
        let need: SessionNeed? = event(&sessions.values[index], &view, &output)
        // Field by field: a copy of the machine would retain everything it holds, for every frame.
        if sessions.values[index].machine.hasGap { sessionsWithGaps[token] = () }
        if let user = sessions.values[index].machine.user {
            let asker = GatewayCall.Asker(session: token, user: user, device: sessions.values[index].machine.device)
            for action in output { carryOut(action, of: asker, at: index, now: now, into: &actions) }
        } else {
            for action in output { carryOutAnonymous(action, session: token, now: now, into: &actions) }
        }
        if !output.isEmpty { output.removeAll(keepingCapacity: true) }
        swap(&output, &sessionActions)
        if let need { meet(need, of: token, now: now, into: &actions) }
    }

    private mutating func carryOutAnonymous(
        _ action: SessionAction, session: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) {
        switch action {
        case .frame(let frame): actions.append(.frame(session, frame))
        case .close(let code): actions.append(.close(session, code))
        case .authenticate(let text):
            guard let token = AccessToken(text) else {
                let error = ErrorFrame(.unauthenticated, "this is not a token of this service: log in")
                return step(session, now: now, into: &actions) { $0.refused(error, into: &$1) }
            }
            guard view.ring != nil else { return logIn(session, with: token, .unavailable, now: now, into: &actions) }
            registers.read(Address(token.user), for: .login(session, token), &view, now: now, into: &actions)
        case .subscribe, .open, .replicate, .acknowledge, .checkRead, .read, .receiptsKnown, .query, .fetch, .watch,
            .typing:
            preconditionFailure("session \(session) asked for \(action) before it was authenticated")
        }
    }

    /// The session's index stays valid: only `closed` removes one.
    private mutating func carryOut(
        _ action: SessionAction, of asker: GatewayCall.Asker, at index: Int, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let (session, user) = (asker.session, asker.user)
        switch action {
        case .frame(let frame): actions.append(.frame(session, frame))
        case .close(let code): actions.append(.close(session, code))
        case .authenticate: preconditionFailure("session \(session) asked to be authenticated twice")
        case .subscribe:
            subscriptions.begin(session, of: user, &sessions, view, now: now, into: &actions)
            lastSeen.add(session)
        case .open(let key) where key.to.isGroup:
            meet(.read(key.to, .sender(key, query: nil)), of: session, now: now, into: &actions)
        case .query(let id, let key) where key.to.isGroup:
            meet(.read(key.to, .sender(key, query: id)), of: session, now: now, into: &actions)
        case .open(let key): call(.question(.open(key), asker), now: now, into: &actions)
        case .query(let id, let key): call(.question(.queryHeld(id: id, key), asker), now: now, into: &actions)
        case .replicate(let key, let batch):
            let need: SessionNeed = sessions.values[index].batches.send(batch, of: key, by: asker, now: now)
            meet(need, of: session, now: now, into: &actions)
        case .acknowledge(let key, let upTo, let sender):
            let report = AckBasket.Report(key: key, sender: sender, storedUpTo: upTo)
            receipts.gather(report, of: session, &sessions, &view, now: now, into: &actions)
        case .read(let key, let upTo, let sender):
            // Copies from the user's own devices have no reader to report.
            guard !key.isCopy else { return }
            let report = AckBasket.Report(key: key, sender: sender, readUpTo: upTo)
            receipts.gather(report, of: session, &sessions, &view, now: now, into: &actions)
        case .receiptsKnown(let receipts):
            let known = ReplicaRequest.ReceiptsKnown(user: user, device: asker.device, receipts: receipts)
            view.sendToOwners(of: user, .receiptsKnown(known), into: &actions)
        case .checkRead(let key, let upTo, let sender):
            call(.question(.checkRead(key, upTo: upTo, sender: sender), asker), now: now, into: &actions)
        case .fetch(let key, let from, let count):
            call(.fetch(key, from: from, count: count, asker), now: now, into: &actions)
        case .watch(let users):
            watchers.watch(users, session: session, sessions: sessions, now: now, into: &actions)
        case .typing(let to, let isRecording):
            view.send(TypingNotice(from: user, to: to, isRecording: isRecording, stamp: now), into: &actions)
        }
    }

    mutating func meet(_ need: SessionNeed, of session: GatewayToken, now: Instant, into actions: inout [ShardAction]) {
        switch need {
        case .ask(let purpose):
            if let asker = sessions.asker(session) { call(.question(purpose, asker), now: now, into: &actions) }
        case .send(let batch): call(.batch(batch), now: now, into: &actions)
        case .fail(let key, let text, let code, let number):
            step(session, now: now, into: &actions) { $0.streamFailed(key, .init(code, text), at: number, into: &$1) }
        case .read(let key, let read):
            registers.read(key, for: .session(session, read), &view, now: now, into: &actions)
        case .readLater(let key, let read): laterReads.append((key, .session(session, read)))
        case .change(let key, let change, let read):
            registers.propose(change, key: key, for: .session(session, read), &view, now: now, into: &actions)
        case .accept(let other):
            guard let user = sessions.user(of: session), user != other, let people = user.people,
                contactLimits.mayAccept(user, now: now)
            else { return }
            registers.read(people, for: .session(session, .acceptance(of: other)), &view, now: now, into: &actions)
        case .reportWithheld:
            if let state = sessions[session] { receipts.reportWithheld(state, &view, into: &actions) }
        }
    }
}
