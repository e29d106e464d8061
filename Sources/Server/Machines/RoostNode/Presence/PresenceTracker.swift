import RoostCore
import RoostMessages
import RoostRing

/// Presence and typing in a shard. It passes their messages to the hub or the replica, and runs their checks.
struct PresenceTracker: Sendable {
    private let node: NodeID
    private let shard: Int
    private var ring: RingTable?
    private var hub: PresenceHub
    /// Clock offsets of other nodes, to compute how old their typing notices are.
    private var clocks = PeerClocks()
    /// When changes and overdue answers are checked next.
    private var nextCheck = Instant.distantFuture

    init(node: NodeID, shard: Int) {
        (self.node, self.shard) = (node, shard)
        hub = PresenceHub(node: node, shard: shard)
    }

    // MARK: Messages

    /// Handles a message for the hub or for an owner. The peer may be this node.
    mutating func received(
        _ message: PresenceMessage, from peer: NodeID, _ view: inout GatewayView, replica: inout ReplicaMachine,
        now: Instant, into actions: inout [ShardAction]
    ) {
        switch message {
        case .want(let slot, let user, let shard, let isWanted):
            guard peer == node, let ring, ring.contains(slot) else { return }
            let routes = view.routes(in: ring)
            guard isWanted else { return hub.unwant(user, shard: shard, routes, into: &actions) }
            hub.want(
                user, of: ring.hasRegions ? view.slot(of: user, in: ring) : slot, shard: shard, routes, now: now,
                into: &actions)
        case .report(_, let reports):
            if let ring { hub.reported(reports, by: peer, view.routes(in: ring), into: &actions) }
        case .watch(let slot, let version, let user, let hub, let isWatched):
            guard isServed(slot, version) else { return }
            if hasRegions, isWatched, !replica.serves(user, in: slot, token: hub, of: peer, as: node, into: &actions) {
                return
            }
            replica.watch(
                user, of: slot, version: version, hub: hub, isWatched: isWatched, by: peer, now: now, into: &actions)
        case .askVisibility(let slot, let version, let token, let user, let watchers):
            guard isServed(slot, version), !replica.isQuarantined(slot) else { return }
            guard isAtHome(user, in: slot, &replica) else { return }
            replica.askVisibility(watchers, of: user, token: token, for: peer, into: &actions)
        case .seen(let slot, let version, let seen):
            guard isServed(slot, version) else { return }
            let atHome = hasRegions ? seen.filter { isAtHome($0.user, in: slot, &replica) } : seen
            replica.apply(atHome, of: slot, now: now, into: &actions)
        case .handed, .visibility, .sessionAudit, .typing, .typingFor, .clockRequest, .clockReply:
            preconditionFailure("the shard routes \(message) elsewhere")
        }
    }

    /// Whether this node owns the slot and uses the same version of it.
    func isServed(_ slot: Slot, _ version: SlotVersion) -> Bool {
        guard let ring, ring.contains(slot) else { return false }
        return ring.version(of: slot) == version && ring.owners(of: slot).contains(node)
    }

    private var hasRegions: Bool { ring?.hasRegions == true }

    func isAtHome(_ user: Address, in slot: Slot, _ replica: inout ReplicaMachine) -> Bool {
        !hasRegions || replica.ruling(on: user, in: slot, as: node) == .serve
    }

    /// The age of a message's typing notice. If it is not known yet, the message waits for the peer's clock.
    mutating func age(
        of notice: TypingNotice, in message: PresenceMessage, from peer: NodeID, now: Instant,
        into actions: inout [ShardAction]
    ) -> TimeSpan? {
        if peer != node, clocks.shouldAsk(peer, now: now) {
            actions.append(.send(peer, .presence(.clockRequest(.shard(shard), asked: now))))
        }
        let isOwn = peer == node
        guard let transit = isOwn ? now.since(notice.stamp) : clocks.age(of: notice.stamp, by: peer, now: now) else {
            clocks.hold(message, from: peer)
            return nil
        }
        return notice.age + transit
    }

    /// Takes a peer's clock. Returns the messages that have waited for it.
    mutating func clockAnswered(_ answered: Instant, by peer: NodeID, asked: Instant) -> [PresenceMessage] {
        clocks.answered(answered, by: peer, asked: asked)
    }

    /// Forwards group typing notices, each to one owner of every member.
    func forwardGroupTypings(
        _ view: GatewayView, replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) {
        for notice in replica.groupTypings(now: now) { view.send(notice, into: &actions) }
    }

    // MARK: Links and rings

    mutating func adopt(
        _ ring: RingTable, _ view: GatewayView, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let old = exchange(&self.ring, with: ring)
        replica.presenceAdopted(ring, after: old, of: node, now: now)
        hub.rehome(
            where: { slot, _ in old?.version(of: slot) != ring.version(of: slot) }, view.routes(in: ring), now: now,
            into: &actions)
    }

    /// Handles an owner's `elsewhere`. Returns whether the user's home is needed.
    mutating func refused(_ user: Address, by owner: NodeID, now: Instant) -> Bool {
        hub.refused(user, by: owner, now: now)
    }

    mutating func found(_ home: FoundHome, _ view: GatewayView, now: Instant, into actions: inout [ShardAction]) {
        guard let ring else { return }
        let slot: Slot? = home.exists ? view.slot(of: home.whole, in: ring) : nil
        hub.found(home.whole, at: slot, view.routes(in: ring), now: now, into: &actions)
    }

    mutating func reachable(
        _ peer: NodeID, _ view: GatewayView, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        replica.presenceFound(peer)
        if let ring { hub.renew(at: peer, view.routes(in: ring), now: now, into: &actions) }
    }

    mutating func unreachable(
        _ peer: NodeID, _ view: GatewayView, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        clocks.forget(peer)
        replica.presenceLost(peer, now: now)
        if let ring { hub.rehome(where: { $1 == peer }, view.routes(in: ring), now: now, into: &actions) }
    }

    /// Handles a restored link from a peer. Whatever it sent before may be lost, including session ends.
    mutating func resubscribed(
        by peer: NodeID, _ view: GatewayView, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        if let ring { hub.renew(at: peer, view.routes(in: ring), now: now, into: &actions) }
        replica.auditSessionsSoon(now: now)
    }

    mutating func restarted(_ peer: NodeID, replica: inout ReplicaMachine) {
        clocks.forget(peer)
        replica.presenceForgets(peer)
    }

    // MARK: Time

    /// When to call `timerFired` next.
    var nextDeadline: Instant { min(nextCheck, hub.nextDeadline) }

    /// Sets the timer if there is work. Call it after each event.
    mutating func schedule(awaitsVisibility: Bool, replica: inout ReplicaMachine, now: Instant) {
        guard nextCheck == .distantFuture, replica.hasPresenceNews || hub.awaitsReply || awaitsVisibility else {
            return
        }
        nextCheck = now + PresenceRegistry.gathering
    }

    /// Returns whether the gateway must repeat its overdue questions too.
    mutating func timerFired(
        _ view: GatewayView, replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) -> Bool {
        if now >= hub.nextDeadline, let ring { hub.sendRenewals(view.routes(in: ring), now: now, into: &actions) }
        guard now >= nextCheck else { return false }
        nextCheck = .distantFuture
        replica.tickPresence(now: now, into: &actions)
        forwardGroupTypings(view, replica: &replica, now: now, into: &actions)
        if let ring { hub.tick(view.routes(in: ring), now: now, into: &actions) }
        return true
    }
}
