import RoostConsensus
import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

/// All work that one event loop of a node does for users: the gateway role for its connected clients, and the replica
/// role for its slots. Slot `s` belongs to shard `s mod shardCount` on each of its owners.
///
/// A pure state machine: events in, actions out. It has no clock, no I/O, and no randomness besides the seeded
/// generator it is given. The simulator runs this same code.
public struct ShardMachine: Sendable {
    /// The node that this shard is part of.
    public let node: NodeID
    /// The shard's index on its node.
    public let shard: Int
    /// How many shards the node has.
    public let shardCount: Int
    /// The ring in use; `nil` until the first one is adopted.
    public private(set) var ring: RingTable?
    var gateway: GatewayMachine
    var replica = ReplicaMachine()
    var presence: PresenceTracker
    var handoff: SlotHandoff
    var regions: Regions
    var sequencer: GroupSequencer
    private var deletionCheck: DeletionCheck
    /// Whether the node can serve its clients.
    private var reach = ClusterReachability()
    /// `nil` unless the shell waits until the shard has caught up.
    private var catchUp: CatchUp?
    /// The cluster's time of day, derived from the clocks of several nodes.
    private var wallClocks = WallClocks()
    private var expiryTimes: ExpiryTimes?

    /// Makes an empty shard.
    /// - Parameters:
    ///   - node: the node that this shard is part of.
    ///   - nodeName: the node's name in `welcome`.
    ///   - shard: the shard's index on its node, below 256.
    ///   - shardCount: the node's number of shards.
    ///   - random: the shard's own generator, seeded from the system's entropy in production.
    public init(node: NodeID, nodeName: String, shard: Int, shardCount: Int = 1, random: SeededRandom) {
        precondition((0..<256).contains(shard) && shard < shardCount, "shard \(shard) of \(shardCount)")
        self.shardCount = shardCount
        self.node = node
        self.shard = shard
        gateway = GatewayMachine(node: node, nodeName: nodeName, shard: shard, random: random)
        presence = PresenceTracker(node: node, shard: shard)
        let token = gateway.newToken()
        handoff = SlotHandoff(node: node, shard: shard, shardCount: shardCount, token: token)
        sequencer = GroupSequencer(node: node, token: token)
        regions = Regions(moves: HomeMoves(token: token))
        deletionCheck = DeletionCheck(node: node, token: token)
    }

    /// Sets the send rate limits of this shard.
    /// - Parameters:
    ///   - device: limit for each session that begins from now on; `nil` for no limit.
    ///   - account: limit for all sessions of one account together; `nil` for no limit.
    ///   - unknownRecipients: how often an account may name a user who does not exist; `nil` for no limit.
    public mutating func limitSends(device: Rate?, account: Rate?, unknownRecipients: Rate? = nil) {
        gateway.limitSends(device: device, account: account, unknownRecipients: unknownRecipients)
    }

    /// Sets how long after sending a message may be changed. Applies to sessions that begin from now on.
    public mutating func setChangeWindows(_ windows: ChangeWindows) {
        gateway.setChangeWindows(windows)
    }

    /// Sets after how many idle days a device is removed when another of its account connects. Default 0: never.
    public mutating func setDeviceIdleDays(_ days: Int) {
        gateway.setDeviceIdleDays(days)
    }

    /// Delays expiry after a jump of the nodes' time of day. By default it follows at once.
    public mutating func setExpiryTimes(_ times: ExpiryTimes) {
        expiryTimes = times
        gateway.adopt(times, clock: .highest)
    }

    /// Says whether the shard's event loop is mostly idle: then receipts for people do not gather. Default `false`.
    public mutating func setLoopIdle(_ isIdle: Bool) {
        gateway.setLoopIdle(isIdle)
    }

    /// Sets how much each mailbox may hold. All owners must use the same limits.
    public mutating func setMailboxLimits(_ limits: MailboxLimits) {
        replica.setLimits(limits)
    }

    // MARK: Time

    /// When to call ``timerFired(now:wallTime:into:)`` next. The getter is `mutating` although it changes nothing:
    /// otherwise the caller would copy the whole machine after each step.
    public var nextDeadline: Instant {
        mutating get {
            // At most three at a time: with more, `min` takes an array.
            let roles = min(gateway.nextDeadline, replica.nextDeadline, presence.nextDeadline)
            let copies = min(handoff.nextDeadline, deletionCheck.nextDeadline, sequencer.nextDeadline)
            return min(roles, copies, min(reach.nextDeadline, wallClocks.nextQuestion, regions.moves.nextDeadline))
        }
    }

    /// Whether this node serves clients: it reaches a majority of the owners of most slots, or did so a few seconds
    /// ago.
    public var reachesMajority: Bool { reach.isEnough }

    /// Handles everything that is due.
    /// - Parameters:
    ///   - now: the time.
    ///   - wallTime: this node's wall clock.
    ///   - actions: receives the resulting actions.
    public mutating func timerFired(now: Instant, wallTime: WallTime, into actions: inout [ShardAction]) {
        let wallTime = wallClocks.time(wallTime, now: now)
        let expiryTime: WallTime = expiryTimes?.follow(wallTime, now: now).messages ?? wallTime
        if let expiryTimes { gateway.adopt(expiryTimes, clock: wallTime) }
        let appends = replica.pendingAppends
        for peer in wallClocks.tick(now: now) {
            actions.append(.send(peer, .presence(.clockRequest(.shard(shard), asked: now))))
        }
        gateway.timerFired(now: now, into: &actions)
        handoff.timerFired(replica: &replica, now: now, into: &actions)
        // Until other nodes confirm the clock, nothing expires.
        replica.timerFired(now: now, wallTime: wallClocks.isCertain ? expiryTime : nil, into: &actions)
        for (gap, sender) in replica.takeOverdueGaps() { gateway.giveUp(gap, of: sender, now: now, into: &actions) }
        gateway.lend { deletionCheck.timerFired(&$0, &$1, replica: &replica, now: now, into: &actions) }
        if now >= presence.nextDeadline,
            presence.timerFired(gateway.currentView, replica: &replica, now: now, into: &actions)
        {
            gateway.askVisibilityAgain(now: now, into: &actions)
        }
        if reach.tick(now: now) { gateway.expelAll(now: now, into: &actions) }
        sequenceGroups(now: now, into: &actions)
        resumeHeld(whileAppendsAre: appends, now: now, into: &actions)
        schedule(now: now)
    }

    mutating func sequenceGroups(now: Instant, into actions: inout [ShardAction]) {
        if regions.areLinked { advanceRegions(now: now, into: &actions) }
        gateway.lend { sequencer.advance(&$0, &$1, replica: &replica, handoff: &handoff, now: now, into: &actions) }
    }

    mutating func schedule(now: Instant) {
        gateway.schedule(now: now)
        replica.schedule(now: now)
        deletionCheck.schedule(hasUncheckedUsers: replica.hasUncheckedUsers, now: now)
        presence.schedule(awaitsVisibility: gateway.awaitsVisibility, replica: &replica, now: now)
    }

    // MARK: Clients

    /// Opens a session for a new client connection. Returns the token that identifies it from now on.
    public mutating func clientOpened(bearerToken: String?, now: Instant) -> GatewayToken {
        defer { schedule(now: now) }
        return gateway.opened(bearerToken: bearerToken, now: now)
    }

    /// Handles the frames from one read of a client's socket. Their messages go to the owners as one batch.
    public mutating func clientSent(
        _ frames: [ClientFrame], session: GatewayToken, now: Instant, wallTime: WallTime,
        into actions: inout [ShardAction]
    ) {
        gateway.received(
            frames, session: session, now: now, wallTime: wallClocks.time(wallTime, now: now),
            into: &actions)
        schedule(now: now)
    }

    /// Handles input from a client that is not a valid frame.
    public mutating func clientSentMalformed(
        _ error: ErrorFrame, session: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) {
        gateway.step(session, now: now, into: &actions) { machine, output in
            machine.receivedMalformed(error, now: now, into: &output)
        }
    }

    /// Notes a sign of life from a client: any input, even just a control frame.
    public mutating func clientWasActive(session: GatewayToken, now: Instant) {
        gateway.wasActive(session: session, now: now)
    }

    /// Notes that a client's socket accepts no more data. Emits no actions, so other actions may still be in progress.
    public mutating func clientStalled(session: GatewayToken) {
        gateway.stalled(session: session)
    }

    /// Resumes output: the client's socket accepts data again.
    public mutating func clientResumed(session: GatewayToken, now: Instant, into actions: inout [ShardAction]) {
        gateway.step(session, now: now, into: &actions) { machine, output in
            machine.resumed(now: now, into: &output)
        }
        schedule(now: now)
    }

    /// Ends a session after its client's socket has closed.
    public mutating func clientClosed(session: GatewayToken, now: Instant, into actions: inout [ShardAction]) {
        gateway.closed(session: session, into: &actions)
        schedule(now: now)
    }

    /// Closes all sessions because the node is stopping, each with its own random reconnect delay.
    public mutating func drain(
        reason: String, spreadMilliseconds: UInt32, now: Instant, into actions: inout [ShardAction]
    ) {
        gateway.drain(reason: reason, spreadMilliseconds: spreadMilliseconds, now: now, into: &actions)
    }

    /// The connected clients, with those whose sockets are closing.
    public var clientCount: Int { gateway.clientCount }

    /// Asks up to `count` clients to connect to another node, and returns how many it has asked.
    public mutating func sendAway(_ count: Int, now: Instant, into actions: inout [ShardAction]) -> Int {
        defer { schedule(now: now) }
        return gateway.sendAway(count, now: now, into: &actions)
    }

    /// Starts a register operation that the shell asked for.
    public mutating func registerRequested(
        _ request: RegisterRequest, token: UInt64, now: Instant, into actions: inout [ShardAction]
    ) {
        gateway.request(request, token: token, now: now, into: &actions)
        sequenceGroups(now: now, into: &actions)
        schedule(now: now)
    }

    /// Starts a mailbox query that the shell asked for.
    public mutating func mailboxRequested(
        _ request: MailboxRequest, token: UInt64, now: Instant, into actions: inout [ShardAction]
    ) {
        gateway.start(request, token: token, now: now, into: &actions)
        schedule(now: now)
    }

    // MARK: Ring and links

    /// Switches to a ring that is already durable on this node.
    public mutating func ringAdopted(_ ring: RingTable, now: Instant, into actions: inout [ShardAction]) {
        self.ring = ring
        replica.adopt(ring, into: &actions)
        wallClocks.adopt(ring.members.map(\.id), of: node, now: now)
        handoff.adopt(ring, replica: &replica, now: now, into: &actions)
        adoptWithRegions(ring, now: now, into: &actions)
        replica.noteUnsequencedGroups()
        deletionCheck.adopt(ring, replica: &replica)
        updateReachability(now: now)
        sequenceGroups(now: now, into: &actions)
        schedule(now: now)
    }

    /// Notes the names of the optional features that a node offers. Call it before ``nodeReachable(_:now:into:)``.
    /// Without it, a node counts as one of this release.
    public mutating func nodeOffered(_ capabilities: [String], by peer: NodeID) {
        gateway.nodeOffered(capabilities, by: peer)
        handoff.note(peer, takesPromises: capabilities.contains(PeerCapability.gaps.rawValue))
    }

    /// Notes where clients reach the nodes that have described themselves.
    public mutating func use(clientAddresses: [NodeID: String]) { gateway.use(clientAddresses: clientAddresses) }

    /// Handles a restored link to a node. Messages sent before may be lost.
    public mutating func nodeReachable(_ peer: NodeID, now: Instant, into actions: inout [ShardAction]) {
        gateway.nodeReachable(peer, now: now, into: &actions)
        actions.append(.send(peer, .subscribeAgain))
        handoff.reachable(peer, replica: &replica, now: now)
        presence.reachable(peer, gateway.currentView, replica: &replica, now: now, into: &actions)
        reach.setLink(to: peer, isUp: true)
        updateReachability(now: now)
        schedule(now: now)
    }

    /// Handles a broken link to a node.
    public mutating func nodeUnreachable(_ peer: NodeID, now: Instant, into actions: inout [ShardAction]) {
        gateway.nodeUnreachable(peer, now: now, into: &actions)
        handoff.unreachable(peer)
        presence.unreachable(peer, gateway.currentView, replica: &replica, now: now, into: &actions)
        reach.setLink(to: peer, isUp: false)
        updateReachability(now: now)
        replica.noteUnsequencedGroups()
        sequenceGroups(now: now, into: &actions)
        schedule(now: now)
    }

    /// Handles a change of the nodes that have a link to this one.
    public mutating func nodesHeard(_ peers: Set<NodeID>, now: Instant) {
        reach.heard = peers
        updateReachability(now: now)
        schedule(now: now)
    }

    /// Handles a node's restart: its old sessions are gone.
    public mutating func nodeRestarted(_ peer: NodeID, now: Instant, into actions: inout [ShardAction]) {
        replica.forgetSessions(of: peer, now: now)
        presence.restarted(peer, replica: &replica)
        schedule(now: now)
    }

    /// Returns how many slots may lack something that was `sent` before the start, and has them compared with other
    /// owners; `nil` while the node is cut off. Call it a few times a second, until it returns 0.
    public mutating func checkCatchUp(now: Instant) -> Int? {
        guard let ring, reach.state == .whole else { return nil }
        var check: CatchUp = catchUp.take() ?? CatchUp(node: node)
        let behind: [Slot] = check.behind(
            among: ring.slots(ofShard: shard, of: shardCount), in: ring, isReachable: gateway.currentView.mayReach)
        for slot in check.due(of: behind, now: now) { handoff.compare(slot, now: now) }
        if !behind.isEmpty { catchUp = check }
        return behind.count
    }

    private mutating func updateReachability(now: Instant) {
        guard let ring else { return }
        reach.update(in: ring, of: node, now: now)
        for slot in ring.slots(ofShard: shard, of: shardCount) where replica.watchesWaiting {
            replica.setNotifier(of: slot, reach.isLeader(node, of: ring.owners(of: slot)))
        }
        replica.noteInherited(now: now)
    }

    // MARK: Peers

    /// Handles a message from a node, which may be this one.
    public mutating func peerSent(
        _ message: PeerMessage, from peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        handle(message, from: peer, now: now, into: &actions)
        sequenceGroups(now: now, into: &actions)
        schedule(now: now)
    }

    @inline(never)
    private mutating func handle(_ list: PeerList, from peer: NodeID, now: Instant, into actions: inout [ShardAction]) {
        let start: Int = actions.count
        replica.gatherMarks()
        for message in list.messages { handle(message, from: peer, now: now, into: &actions) }
        replica.logGathered(into: &actions)
        gateway.lend { ListPacker.pack(&actions, from: start, &$1) }
    }

    @inline(__always)
    private mutating func handle(
        _ message: PeerMessage, from peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        switch message {
        case .list(let list):
            handle(list, from: peer, now: now, into: &actions)
        case .subscribeAgain:
            // An `elsewhere` for a receipt may be lost, and nothing else would lead that receipt to the new home.
            gateway.resubscribe(at: peer, withReceipts: regions.areLinked, now: now, into: &actions)
            // What the peer sent to any slot may be lost, while other owners received it.
            handoff.compareAll(with: nil, replica: &replica, now: now)
            presence.resubscribed(by: peer, gateway.currentView, replica: &replica, now: now, into: &actions)
        case .presence(.clockRequest(let token, let asked)):
            let wallTime = wallClocks.ownTime(now: now)
            actions.append(.send(peer, .presence(.clockReply(token, asked: asked, answered: now, wallTime: wallTime))))
        case .presence(let message):
            if replica.isCaching,
                !replica.admit(.message(.presence(message), from: peer), about: message.subjects, into: &actions)
            {
                break
            }
            if case .clockReply(_, let asked, _, let wallTime) = message {
                wallClocks.answered(wallTime, by: peer, asked: asked, now: now)
            }
            let arrived = regions.slots(of: peer).map(message.arriving) ?? message
            route(arrived, from: peer, now: now, into: &actions)
        case .request(let request):
            requested(request, from: peer, now: now, into: &actions)
        case .reply(let reply):
            if let region = regions.slots(of: peer) {
                guard reply.token.part.asksOtherRegions else { break }
                let arrived: GatewayReply = .init(token: reply.token, kind: reply.kind.arriving(from: region))
                replied(arrived, from: peer, now: now, into: &actions)
            } else if reply.kind.namesOnly({ ring?.contains($0) == true }) {
                replied(reply, from: peer, now: now, into: &actions)
            }
        case .fanOut(let fanOut):
            store(fanOut, from: peer, into: &actions)
        case .identity(.begun(let user, let token)):
            gateway.identityBegun(of: user)
            actions.append(.send(peer, .identity(.heard(token, shard: shard, of: shardCount))))
        case .identity(.heard(let token, let shard, let count)):
            gateway.identityHeard(token, by: peer, shard: shard, of: count, now: now, into: &actions)
        }
        // Tell senders now: once a device acks the expiry notice of a message request, it counts as delivered.
        reportLosses(into: &actions)
    }

    mutating func reportLosses(into actions: inout [ShardAction]) {
        guard replica.hasLossReports else { return }
        for report in replica.takeLossReports() { gateway.report(report, into: &actions) }
    }

    /// The fence: only a request for a slot that this node owns, at this node's version of it, is carried out.
    private mutating func requested(
        _ request: ReplicaRequest, from peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring, ring.contains(request.slot), request.version == ring.version(of: request.slot),
            ring.owners(of: request.slot).contains(node)
        else {
            if let token = request.kind.token {
                actions.reply(.stale(epoch: ring?.epoch ?? 0), token: token, to: peer)
            }
            return
        }
        if case .compare(let token, let digest) = request.kind {
            return handoff.answer(
                digest, of: request.slot, from: peer, token: token, replica: &replica, now: now, into: &actions)
        }
        guard !replica.isCaching || replica.admit(request, from: peer, into: &actions) else { return }
        if regions.areLinked, !replica.serves(request, from: peer, as: node, into: &actions) { return }
        replica.handle(request, from: peer, into: &actions)
        for notice in replica.takeNotices() { gateway.forward(notice, into: &actions) }
        if case .subscribe(let subscribe) = request.kind {
            replica.showTypings(
                to: subscribe.user, session: subscribe.session, on: peer, now: now, into: &actions)
        }
    }

    /// Handles group messages for mailboxes of this shard. Only a slot's owners accept them, and only at its version.
    private mutating func store(_ fanOut: FanOut, from peer: NodeID, into actions: inout [ShardAction]) {
        var fanOut = fanOut
        fanOut.recipients.removeAll { recipient in
            recipient.slot.shard(of: shardCount) != shard
                || ring.map { $0.contains(recipient.slot) && $0.owners(of: recipient.slot).contains(node) } != true
        }
        if replica.isCaching {
            let members = fanOut.recipients.map { Whole(of: $0.member, in: $0.slot) }
            guard replica.admit(.message(.fanOut(fanOut), from: peer), about: members, into: &actions) else { return }
        }
        var incomplete: Set<Slot> = []
        if regions.areLinked {
            incomplete = replica.removeStrangers(from: &fanOut, of: peer, as: node, into: &actions)
            if fanOut.recipients.isEmpty { return }
        }
        replica.store(fanOut, from: peer, withoutConfirming: incomplete, into: &actions)
        replica.flushFreed(into: &actions)
    }

    private mutating func replied(
        _ reply: GatewayReply, from peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        if case .elsewhere(let whole) = reply.kind {
            return refused(reply.token, about: whole.whole, by: peer, now: now, into: &actions)
        }
        switch reply.token.part {
        case .calls:
            gateway.answered(reply, by: peer, now: now, into: &actions)
        case .sequencer:
            sequencer.replied(reply, from: peer, now: now)
        case .copier, .restorer, .comparer, .obsoleteCopies:
            if case .compared(let slot, true) = reply.kind { catchUp?.confirm([slot]) }
            handoff.replied(reply, from: peer, replica: &replica, now: now, into: &actions)
        case .gateway:
            gateway.replied(reply, from: peer, now: now, into: &actions)
        case .moves:
            regions.moves.replied(reply, from: peer, now: now)
        case .deletionCheck:
            guard case .accountsChecked(let mismatches) = reply.kind, let slot = deletionCheck.slot(of: reply.token),
                case let users = mismatches.map({ Whole(of: $0.user, in: slot) }),
                replica.admit(.message(.reply(reply), from: peer), about: users, into: &actions)
            else { return }
            gateway.lend { registers, view in
                deletionCheck.answered(
                    reply.token, by: peer, mismatches, &registers, &view, replica: &replica, now: now, into: &actions)
            }
        }
    }

    // MARK: Log

    /// Handles a completed append: the records are on disk.
    public mutating func appended(
        _ token: UInt64, locations: [LogLocation], now: Instant, into actions: inout [ShardAction]
    ) {
        replica.appended(token, locations: locations, into: &actions)
        while let user = replica.takeNewIdentity() { gateway.tellIdentity(of: user, now: now, into: &actions) }
        reportLosses(into: &actions)
        catchUp?.confirm(replica.justMergedSlots())
        handoff.logAnswered(replica: &replica, now: now, into: &actions)
        sequenceGroups(now: now, into: &actions)
        // Must come last: the end of a merge must log all waiting marks. It would miss those that are appended here,
        // and the log may still refuse them.
        replica.logStalled(into: &actions)
        schedule(now: now)
    }

    /// Handles a refused append: the log's queue is full. Must be called right after the step that appended.
    public mutating func appendRefused(_ token: UInt64, now: Instant, into actions: inout [ShardAction]) {
        replica.appendRefused(token, into: &actions)
        handoff.logAnswered(replica: &replica, now: now, into: &actions)
        schedule(now: now)
    }

    /// Handles a completed read of the log; `nil` for each body that could not be read.
    public mutating func read(
        _ token: UInt64, bodies: [[UInt8]?], now: Instant, into actions: inout [ShardAction]
    ) {
        let appends = replica.pendingAppends
        replica.read(token, bodies: bodies, into: &actions)
        reportLosses(into: &actions)
        resumeHeld(whileAppendsAre: appends, now: now, into: &actions)
        schedule(now: now)
    }

    /// Quarantines damaged slots: they accept messages, but report nothing until they have their data back.
    public mutating func slotsDamaged(_ slots: [SlotDamage], now: Instant, into actions: inout [ShardAction]) {
        handoff.damaged(slots, replica: &replica, now: now, into: &actions)
        replica.schedule(now: now)
    }

    /// Handles the end of a check that ``ShardAction/checkLog`` asked for.
    public mutating func logChecked(now: Instant, into actions: inout [ShardAction]) {
        handoff.logChecked(replica: &replica, now: now, into: &actions)
    }

    /// Sets whether new messages are refused because the disk is full.
    public mutating func setDiskFull(_ isFull: Bool) {
        replica.setDiskFull(isFull)
    }

    /// Moves this shard's live records out of a segment. Emits `cleaned` when the shard no longer needs the segment.
    public mutating func clean(segment: UInt32, _ records: [StoredRecord], into actions: inout [ShardAction]) {
        replica.clean(segment: segment, records, into: &actions)
    }

    // MARK: Push notifications

    /// Turns on the events that say when a mailbox has changed. Call it before the first ring.
    /// - Parameter everybody: whether users without a push subscription have events too.
    public mutating func watchWaiting(everybody: Bool) { replica.watchWaiting(everybody: everybody) }

    /// Removes and returns the events since the last call; `nil` if there are none. Call it after each step.
    public mutating func takeWaitingEvents() -> [(user: Address, event: WaitingEvent)]? { replica.takeWaitingEvents() }

    /// Asks what waits for a user. Exactly one `report` event answers, possibly after reads of the log.
    public mutating func reportWaiting(of user: Address, into actions: inout [ShardAction]) {
        guard admit(.reportWaiting(user), about: user, into: &actions) else { return }
        replica.reportWaiting(of: user, checked: [], into: &actions)
    }

    // MARK: Inspection

    /// A digest of this node's copy of a slot: equal copies have equal digests.
    public func digest(of slot: Slot) -> UInt64 { replica.digest(of: slot) }

    /// The registers whose value fails a test, sorted.
    public func registers(failing test: (Address, [UInt8]) -> Bool) -> [Address] {
        replica.registers(failing: test)
    }

    /// Whether this shard holds any data of a slot.
    public func holds(_ slot: Slot) -> Bool { replica.holdsAnything(of: slot) }

    /// Whether a record at this location is still needed.
    public func isLive(_ record: ReplicaRecord, at location: LogLocation) -> Bool {
        replica.isLive(record, of: nil, at: location)
    }

    /// How many messages of a sender wait behind a number that this copy lacks, in one mailbox or in all.
    public func messagesBehindGaps(from sender: Address, to recipient: Address? = nil) -> Int {
        replica.messagesBehindGaps(from: sender, to: recipient)
    }

    /// What waits for a user in this node's copy; `nil` if this shard does not own the user's slot.
    /// The user must be in memory: see ``load(_:into:)``.
    public func queue(of user: Address) -> QueueFacts? {
        guard let ring, case let slot = ring.slot(of: user), ring.owners(of: slot).contains(node),
            slot.shard(of: shardCount) == shard
        else { return nil }
        return replica.queue(of: user)
    }

    /// Unlike ``counts``, this walks no account.
    public var slotsQuarantined: Int { replica.slotsQuarantined }

    /// The numbers for `status`.
    public var counts: Counts {
        var counts = Counts()
        gateway.count(into: &counts)
        replica.count(into: &counts)
        handoff.count(into: &counts)
        counts.homeMoves = regions.moves.count
        return counts
    }
}
