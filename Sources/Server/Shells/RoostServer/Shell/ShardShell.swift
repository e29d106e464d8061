import NIOCore
import RoostControl
import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegionLinks
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostStorage
import RoostTransport

/// Runs one `ShardMachine` on one event loop: passes events to it and carries out its actions.
///
/// Everything happens on the loop, without locks or tasks. A message to this node itself goes directly to its shard:
/// within the same step if it is this shard, otherwise at the end of the tick.
///
/// An event-loop tick is the work between two polls of the sockets. Output leaves the shard at the end of a tick: the
/// log is woken once, and each socket is written once. So batches grow with the load, and an idle loop never waits.
///
/// Events of peers, links, the log and the timer share one slice of each tick. The rest waits in the backlog, in order.
/// Clients and rings do not wait: to the machine, that is the same as a slower network and disk.
final class ShardShell: @unchecked Sendable {
    // `@unchecked`: only the reference is passed between threads. All members except the constants are only accessed on
    // `loop`.

    let shard: Int
    let loop: any EventLoop
    let node: NodeID
    let counters: NodeCounters
    private let log: LogService
    private var machine: ShardMachine
    /// A reused buffer for the actions of a step.
    private var actionBuffer: [ShardAction] = []
    private var replayedActions: [ShardAction]
    private var isStepping = false
    private let backlog: LoopBacklog
    /// Messages to this shard from itself. They go before everything in the backlog.
    private var ownMessages = CircularBuffer<PeerMessage>()
    private var areOwnMessagesInBacklog = false
    /// Messages to other shards of this node, created during the current tick.
    private var siblingMessages: [[PeerMessage]] = []
    private(set) var siblings: [ShardShell] = []
    private var slotMerged: (Slot, SlotVersion) -> Void = { _, _ in }
    private var repairs: LogRepairs?
    private var rewinder: Rewinder?
    private var push: PushShell?
    private var clients: [GatewayToken: Client] = [:]
    /// Frames that the machine has not received yet, usually those of the current read.
    private var inbox: [InboundBatch] = []
    /// A reused buffer for the frame that is being written.
    private var encoded = ByteWriter(capacity: 4096)
    /// Bytes written to clients since the last check of how much they have not read.
    private var writtenToClients = 0
    /// The clients that may have unread data, and how many of them had some at the last check.
    private var writtenClients: [GatewayToken] = []
    private var backloggedCount = 0
    private var isTickEnding = false
    private var totals: TickTotals = TickTotals()
    /// The links that run on this loop, for all shards of its lane.
    var links: [NodeID: PeerLink] = [:]
    /// The connections that the machine knows of, on any loop.
    var outboxes: [NodeID: LinkOutbox] = [:]
    private var unflushedOutboxes: [LinkOutbox] = []
    var regions: ShardRegions?
    /// A reused buffer for the message to a peer that is being written.
    private var encodedMessage = ByteWriter(capacity: 4096)
    private var registerAnswers: [UInt64: @Sendable (RegisterAnswer) -> Void] = [:]
    private var mailboxAnswers: [UInt64: @Sendable (MailboxAnswer) -> Void] = [:]
    private var nextAccountToken: UInt64 = 1
    private var timer: Scheduled<Void>?
    private var timerDeadline = Instant.distantFuture
    private var latencies = LatencySampler()
    private var lastCounts = (counts: ShardMachine.Counts(), validUntil: Instant.zero)

    /// A connected client.
    private struct Client {
        let connection: ClientConnection
        /// When its backlog ended. Older messages have waited for the client, not for the nodes.
        var liveSince = WallTime.highest
        /// Bytes written to the client since its socket became full; `nil` while the socket accepts data.
        var excess: Int?
        /// Whether it is in `writtenClients`.
        var isWritten = false
        let encoding: ClientEncoding
    }

    /// Unread data is counted after writes to this many more clients, so that no count stalls the loop.
    private static let uncountedClientsMax = 512
    /// For each message to this shard that a client causes, its step handles up to this many even after the slice. So
    /// clients cannot add them faster than they leave.
    private static let ownMessagesFactor = 4

    /// The frames that one read brought from one client.
    private struct InboundBatch {
        let session: GatewayToken
        var frames: [ClientFrame] = []
        /// The error for the last message if it was not a valid frame.
        var refusal: ErrorFrame?
    }

    /// Takes over a machine that has finished its replay. `join` carries out the actions of that.
    init(
        machine: consuming ShardMachine, replayed: [ShardAction], loop: any EventLoop, log: LogService,
        counters: NodeCounters
    ) {
        shard = machine.shard
        node = machine.node
        self.machine = machine
        replayedActions = replayed
        backlog = LoopBacklog(on: loop) { Instant.now }
        self.loop = loop
        self.log = log
        self.counters = counters
    }

    /// Connects the shard with all shards of the node, including itself, and with the receivers of moved and damaged
    /// slots and of news about waiting messages.
    func join(
        _ siblings: [ShardShell], repairs: LogRepairs, rewinder: Rewinder, push: PushShell,
        slotMerged: @escaping (Slot, SlotVersion) -> Void
    ) {
        loop.assertInEventLoop()
        self.siblings = siblings
        self.slotMerged = slotMerged
        self.repairs = repairs
        self.rewinder = rewinder
        self.push = push
        siblingMessages = Array(repeating: [], count: siblings.count)
        // The log can reclaim the records that the replay found dead.
        step(isUrgent: false) { _, actions in actions = exchange(&replayedActions, with: []) }
    }

    // MARK: Steps

    /// Passes an event to the machine in its turn.
    func stepInTurn(_ event: @escaping (inout ShardMachine, inout [ShardAction]) -> Void) {
        guard isStepping || !backlog.isFree(now: .now) else { return step(isUrgent: false, event) }
        backlog.append { [self] in step(isUrgent: false, event) }
    }

    /// Passes an event to the machine now, and carries out all resulting actions. An urgent event has not waited for
    /// its turn.
    func step(isUrgent: Bool = true, _ event: (inout ShardMachine, inout [ShardAction]) -> Void) {
        loop.assertInEventLoop()
        precondition(!isStepping, "a step started within a step")
        isStepping = true
        // Moved into a local: each access to a class property costs an exclusivity check.
        var actions: [ShardAction] = []
        swap(&actions, &actionBuffer)
        let waiting = ownMessages.count
        event(&machine, &actions)
        carryOut(&actions)
        if !ownMessages.isEmpty {
            let least = isUrgent ? ShardShell.ownMessagesFactor * (ownMessages.count - waiting) : 1
            takeOwnMessages(atLeast: least, &actions)
        }
        swap(&actions, &actionBuffer)
        isStepping = false
        if let events = machine.takeWaitingEvents(), let ring = machine.ring {
            push?.receive(events, slotCount: ring.slotCount)
        }
        schedule()
    }

    /// Handles this shard's messages to itself until the slice ends.
    private func takeOwnMessages(atLeast least: Int, _ actions: inout [ShardAction]) {
        var (now, taken) = (Instant.now, 0)
        while !ownMessages.isEmpty {
            if taken >= least {
                now = Instant.now
                guard backlog.hasTime(now: now) else { return deferOwnMessages() }
            }
            machine.peerSent(ownMessages.removeFirst(), from: node, now: now, into: &actions)
            carryOut(&actions)
            taken += 1
        }
    }

    private func deferOwnMessages() {
        guard !areOwnMessagesInBacklog else { return }
        areOwnMessagesInBacklog = true
        backlog.prepend { [self] in
            areOwnMessagesInBacklog = false
            step(isUrgent: false) { _, _ in }
        }
    }

    /// Succeeds when the shard has handled all events so far. Safe to call on any thread.
    func caughtUp() -> EventLoopFuture<Void> {
        let promise = loop.makePromise(of: Void.self)
        loop.execute { [self] in
            if backlog.isFree(now: .now) { promise.succeed() } else { backlog.append { promise.succeed() } }
        }
        return promise.futureResult
    }

    /// Schedules ``endTick()`` for when the loop has handled everything that is ready.
    private func endTickLater() {
        guard !isTickEnding else { return }
        isTickEnding = true
        loop.execute { [self] in endTick() }
    }

    private func endTick() {
        // New output from here on schedules the next end of a tick.
        isTickEnding = false
        takeInbox()
        totals.report(to: log, counters)
        while let outbox = unflushedOutboxes.popLast() { outbox.flush() }
        regions?.flush()
        flushSiblings()
    }

    private func carryOut(_ actions: inout [ShardAction]) {
        var index = 0
        while index < actions.count {
            // Moved out of the array: a copy would retain and release everything in the action.
            var action = ShardAction.freed(segment: 0, bytes: 0)
            swap(&action, &actions[index])
            carryOut(action, &actions)
            index += 1
        }
        actions.removeAll(keepingCapacity: true)
    }

    private func carryOut(_ action: ShardAction, _ actions: inout [ShardAction]) {
        switch action {
        case .send(let peer, let message):
            send(message, to: peer)
        case .frame(let token, let frame):
            send(frame, to: token)
        case .close(let token, let code):
            guard let client = clients[token] else { return }
            client.connection.close(code: code.rawValue, reason: code.reason)
        case .append(let records, let isDurable, let token):
            let durability: LogDurability = isDurable ? .durable : .lazy
            totals.appended(records: records.count)
            endTickLater()
            if !log.append(records, durability: durability, shard: shard, token: token, isLast: false) {
                machine.appendRefused(token, now: .now, into: &actions)
            }
        case .read(let locations, let token):
            log.read(locations, shard: shard, token: token)
        case .freed(let segment, let bytes):
            totals.free(Int(bytes), of: segment)
            endTickLater()
        case .cleaned(let segment):
            log.cleaned(segment: segment, shard: shard)
        case .merged(let slot, let version):
            slotMerged(slot, version)
        case .restored(let slot):
            repairs?.restored(slot)
        case .lost(let loss):
            repairs?.lost(loss)
        case .rewind(let restoration):
            rewinder?.rewind(from: restoration)
        case .checkLog:
            log.check { [self] in loop.execute { self.stepInTurn { $0.logChecked(now: .now, into: &$1) } } }
        case .registerAnswer(let token, let answer):
            registerAnswers.removeValue(forKey: token)?(answer)
        case .mailboxAnswer(let token, let answer):
            mailboxAnswers.removeValue(forKey: token)?(answer)
        }
    }

    private func send(_ message: PeerMessage, to peer: NodeID) {
        guard peer == node else {
            totals.peerMessages += 1
            guard let outbox = outboxes[peer] else { return sendAbroad(message, to: peer) }
            outbox.send(message, scratch: &encodedMessage)
            // The heartbeat flushes only the outbox of the link's own loop.
            if !message.canWaitForHeartbeat || outbox.isBranch, unflushedOutboxes.last !== outbox,
                !unflushedOutboxes.contains(where: { $0 === outbox })
            {
                unflushedOutboxes.append(outbox)
                endTickLater()
            }
            return
        }
        switch message {
        case .fanOut, .list, .identity(.begun): message.route(among: siblings.count) { hand($1, to: $0) }
        default: hand(message, to: message.shard(of: siblings.count))
        }
    }

    private func sendAbroad(_ message: PeerMessage, to peer: NodeID) {
        guard let regions, let (region, exported) = machine.export(message, to: peer) else { return }
        regions.outbox.send(exported, to: peer, in: region)
        endTickLater()
    }

    /// Passes a message to a shard of this node; `nil` means this shard.
    private func hand(_ message: PeerMessage, to target: Int?) {
        switch target {
        case shard?, nil: ownMessages.append(message)
        case .some(let other) where other < siblingMessages.count:
            siblingMessages[other].append(message)
            endTickLater()
        case .some: break
        }
    }

    private func flushSiblings() {
        for index in siblingMessages.indices where !siblingMessages[index].isEmpty {
            let messages = siblingMessages[index]
            siblingMessages[index].removeAll(keepingCapacity: true)
            let sibling = siblings[index]
            let node = node
            sibling.loop.execute {
                for message in messages { sibling.receive(message, from: node) }
            }
        }
    }

    private func schedule() {
        let deadline = machine.nextDeadline
        guard deadline < timerDeadline else { return }
        timer?.cancel()
        timerDeadline = deadline
        let pause = Int64(clamping: deadline.since(Instant.now).nanoseconds)
        timer = loop.scheduleTask(in: .nanoseconds(pause)) { [self] in
            // No other timer is set while this one waits for its turn.
            timerDeadline = .zero
            stepInTurn { [self] machine, actions in
                timerDeadline = .distantFuture
                machine.timerFired(now: .now, wallTime: WallClock.now, into: &actions)
            }
        }
    }

    // MARK: Node

    /// Handles a message from a peer, or from another shard of this node.
    func receive(_ message: PeerMessage, from peer: NodeID) {
        let now = Instant.now
        // Only a message that waits pays for an escaping closure.
        guard backlog.isFree(now: now) else {
            return stepInTurn { $0.peerSent(message, from: peer, now: .now, into: &$1) }
        }
        step(isUrgent: false) { $0.peerSent(message, from: peer, now: now, into: &$1) }
    }

    /// Passes a newly adopted ring to the machine.
    func adopt(_ ring: RingTable) {
        // A restore or a move of slots ends with a new ring.
        lastCounts.validUntil = .zero
        step { machine, actions in machine.ringAdopted(ring, now: .now, into: &actions) }
    }

    /// The numbers for `roost status`.
    var counts: ShardMachine.Counts { machine.counts }

    /// Counting walks all cached accounts, so these numbers stay for 2,000 times as long as it took, at most a minute.
    var recentCounts: ShardMachine.Counts {
        let start: Instant = .now
        if start >= lastCounts.validUntil {
            lastCounts = (counts, start + min(Instant.now.since(start) * 2000, .seconds(60)))
        }
        (lastCounts.counts.sessions, lastCounts.counts.slotsQuarantined) = (clients.count, machine.slotsQuarantined)
        return lastCounts.counts
    }

    func fullestMailboxes(in slot: Slot) -> [MailboxSize] { machine.fullestMailboxes(in: slot) }

    func changes(from start: Int?, room: Int) -> ChangeJournal.Page { machine.readChanges(from: start, room: room) }

    /// Whether the node can reach enough other nodes to serve its clients.
    var reachesMajority: Bool { machine.reachesMajority }

    /// Asks all clients to reconnect elsewhere, spread over two seconds, then closes their connections.
    func drain() {
        step { $0.drain(reason: "this node is stopping", spreadMilliseconds: 2000, now: .now, into: &$1) }
    }

    /// Succeeds when all clients that are connected now have got their close frames. A drain sends them in portions.
    func clientsDismissed() -> EventLoopFuture<Void> {
        let promise = loop.makePromise(of: Void.self)
        awaitDismissal(of: Array(clients.keys)[...], promise)
        return promise.futureResult
    }

    private func awaitDismissal(of tokens: ArraySlice<GatewayToken>, _ promise: EventLoopPromise<Void>) {
        let rest = tokens.drop { clients[$0]?.connection.isOpen != true }
        guard !rest.isEmpty else { return promise.succeed() }
        loop.scheduleTask(in: .milliseconds(10)) { [self] in awaitDismissal(of: rest, promise) }
    }

    // MARK: Log

    /// Handles answers of the log.
    func logAnswered(_ completions: [LogCompletion]) {
        for completion in completions {
            let now = Instant.now
            if backlog.isFree(now: now) {
                step(isUrgent: false) { $0.logAnswered(completion, now: now, into: &$1) }
            } else {
                stepInTurn { $0.logAnswered(completion, now: .now, into: &$1) }
            }
        }
    }

    /// The state of a user's queue in this shard; `nil` if it has no copy.
    func queue(of user: Address) -> QueueFacts? { machine.queue(of: user) }

    // MARK: Accounts

    /// Starts a register request; the answer arrives on the loop.
    func request(_ request: RegisterRequest, answer: @escaping @Sendable (RegisterAnswer) -> Void) {
        let token = nextAccountToken
        nextAccountToken += 1
        registerAnswers[token] = answer
        step { machine, actions in
            machine.registerRequested(request, token: token, now: .now, into: &actions)
        }
    }

    /// Starts a request about a mailbox; the answer arrives on the loop.
    func ask(_ request: MailboxRequest, answer: @escaping @Sendable (MailboxAnswer) -> Void) {
        let token = nextAccountToken
        nextAccountToken += 1
        mailboxAnswers[token] = answer
        step { machine, actions in
            machine.mailboxRequested(request, token: token, now: .now, into: &actions)
        }
    }

    // MARK: Clients

    private func send(_ frame: ServerFrame, to token: GatewayToken) {
        guard let client = clients[token] else { return }
        encoded.bytes.removeAll(keepingCapacity: true)
        ClientFrameCodec.write(frame, client.encoding, to: &encoded)
        client.connection.send(encoded.bytes)
        switch frame {
        case .welcome(let welcome):
            if let user = welcome.user.user { client.connection.loggedIn(as: user) }
        case .message(let message):
            client.connection.expectReceipts()
            if message.sentAt >= client.liveSince { latencies.delivered(sentAt: message.sentAt) }
        case .sent(let to, let stream, let upTo, _):
            latencies.confirmed(to: to, stream: stream, upTo: upTo, of: token)
        case .drained:
            clients[token]?.liveSince = WallClock.now
        case .error(let error):
            latencies.forget(token)
            if error.code.isClientsFault { client.connection.causedWork(Limits.refusedFrameWork) }
        default: break
        }
        counters.sent(frame)
        writtenToClients += encoded.bytes.count
        if !client.isWritten {
            clients[token]?.isWritten = true
            writtenClients.append(token)
        }
        let hasManyClients = writtenClients.count > 2 * backloggedCount + ShardShell.uncountedClientsMax
        if writtenToClients >= Limits.clientsCountingBytes || hasManyClients { boundOutbound() }
        guard let excess = client.excess else { return }
        clients[token]?.excess = excess + encoded.bytes.count
        if excess + encoded.bytes.count > Limits.clientExcessBytesMax { closeForNotReading(client.connection) }
    }

    /// Disconnects the clients with the most unread data until the total is within the limit.
    private func boundOutbound() {
        writtenToClients = 0
        var held: [(connection: ClientConnection, bytes: Int)] = []
        writtenClients = writtenClients.filter { token in
            guard let connection = clients[token]?.connection else { return false }
            let bytes = connection.outboundBytes
            if bytes > 0 { held.append((connection, bytes)) } else { clients[token]?.isWritten = false }
            return bytes > 0
        }
        backloggedCount = held.count
        var sum = held.reduce(0) { $0 + $1.bytes }
        guard sum > Limits.clientsOutboundBytesMax else { return }
        held.sort { ($0.bytes, $0.connection.label) > ($1.bytes, $1.connection.label) }
        for (connection, bytes) in held {
            guard sum > Limits.clientsOutboundBytesMax else { return }
            closeForNotReading(connection)
            sum -= bytes
        }
    }

    /// Disconnects a client that does not read. It can reconnect and gets everything again that it has not
    /// acknowledged.
    private func closeForNotReading(_ connection: ClientConnection) {
        guard connection.isOpen else { return }
        counters.clientStalled()
        connection.close(
            code: CloseCode.overloaded.rawValue, reason: "this client reads too slowly: reconnect to continue")
    }

    /// Adds to the frames that wait for the machine.
    private func enqueue(_ session: GatewayToken, _ add: (inout InboundBatch) -> Void) {
        if inbox.last?.session != session || inbox.last?.refusal != nil {
            inbox.append(InboundBatch(session: session))
            // The socket may close before the read ends.
            endTickLater()
        }
        add(&inbox[inbox.count - 1])
    }

    /// Passes the waiting frames to the machine. During a step, a failed write can trigger a last read from the closing
    /// socket; those frames wait for the end of the tick.
    private func takeInbox() {
        guard !inbox.isEmpty, !isStepping else { return }
        let batches = inbox
        inbox.removeAll(keepingCapacity: true)
        for batch in batches {
            step { machine, actions in
                let now = Instant.now
                latencies.received(batch.frames, from: batch.session, now: now)
                machine.clientSent(
                    batch.frames, session: batch.session, now: now, wallTime: WallClock.now,
                    into: &actions)
                guard let refusal = batch.refusal else { return }
                machine.clientSentMalformed(refusal, session: batch.session, now: now, into: &actions)
            }
        }
    }
}

extension ShardShell: ClientPortDelegate {
    func opened(_ connection: ClientConnection, encoding: ClientEncoding, bearerToken: String?) {
        counters.connectionOpened()
        step { machine, _ in
            let token = machine.clientOpened(bearerToken: bearerToken, now: .now)
            clients[token] = Client(connection: connection, encoding: encoding)
            connection.label = token.rawValue
        }
    }

    func received(_ connection: ClientConnection, _ message: ByteBuffer) {
        let token = GatewayToken(connection.label)
        guard let encoding = clients[token]?.encoding else { return }
        do throws(WireError) {
            let frame = try ClientFrameCodec.decodeClientFrame(message.readableBytesSpan, encoding)
            counters.received(frame)
            connection.causedWork(frame.extraWork)
            if frame.isReceipt { connection.receivedReceipt() }
            enqueue(token) { $0.frames.append(frame) }
        } catch {
            counters.frameRefused()
            enqueue(token) { $0.refusal = error.refusal }
        }
    }

    func readCycleEnded(_ connection: ClientConnection) {
        if inbox.isEmpty, !isStepping {
            machine.clientWasActive(session: GatewayToken(connection.label), now: .now)
        }
        takeInbox()
    }

    func writabilityChanged(_ connection: ClientConnection, isWritable: Bool) {
        let token = GatewayToken(connection.label)
        guard clients[token] != nil else { return }
        // This can happen during a step, when a write fills the socket. Data that is already on its way to the client
        // is still sent.
        guard isWritable else {
            clients[token]?.excess = 0
            return machine.clientStalled(session: token)
        }
        clients[token]?.excess = nil
        loop.execute { [self] in
            guard clients[token]?.connection.isWritable == true else { return }
            step { machine, actions in machine.clientResumed(session: token, now: .now, into: &actions) }
        }
    }

    func loopBecame(idle isIdle: Bool) {
        machine.setLoopIdle(isIdle)
        log.shardBecame(idle: isIdle)
    }

    func loopWillPoll() {
        backlog.loopWillPoll()
    }

    func closed(_ connection: ClientConnection, reason: ClientCloseReason) {
        let token = GatewayToken(connection.label)
        guard clients.removeValue(forKey: token) != nil else { return }
        counters.connectionClosed()
        latencies.forget(token)
        // A failed write can close the socket during a step; the session ends after that step.
        loop.execute { [self] in
            stepInTurn { machine, actions in machine.clientClosed(session: token, now: .now, into: &actions) }
        }
    }
}
