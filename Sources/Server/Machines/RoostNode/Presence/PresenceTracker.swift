import RoostCore
import RoostMessages
import RoostRing

/// Presence and typing in a shard. It passes their messages to the gateway, the hub or the replica, and runs their
/// checks.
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

    /// Handles a presence message from a node, which may be this one.
    mutating func received(
        _ message: PresenceMessage, from peer: NodeID, gateway: inout GatewayMachine, replica: inout ReplicaMachine,
        now: Instant, into actions: inout [ShardAction]
    ) {
        switch message {
        case .want(let slot, let user, let shard, let isWanted):
            guard peer == node, let ring, ring.contains(slot) else { return }
            let routes = gateway.routes(in: ring)
            guard isWanted else { return hub.unwant(user, shard: shard, routes, into: &actions) }
            hub.want(
                user, of: ring.hasRegions ? gateway.slot(of: user, in: ring) : slot, shard: shard, routes, now: now,
                into: &actions)
        case .handed(_, let report, let source):
            guard peer == node else { return }
            gateway.showPresence(report, source: source, now: now, into: &actions)
        case .report(_, let reports):
            if let ring { hub.reported(reports, by: peer, gateway.routes(in: ring), into: &actions) }
        case .visibility(_, let user, let rule, let permissions):
            gateway.visibilityKnown(of: user, rule: rule, permissions, now: now, into: &actions)
        case .sessionAudit(_, let audited):
            // The owner is told to forget the sessions that are over.
            for one in audited where ring?.contains(one.slot) == true {
                _ = gateway.isKnown(one.session, slot: one.slot, owner: peer, into: &actions)
            }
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
        case .typing(_, _, let notice), .typingFor(_, _, let notice):
            typingSent(message, notice, from: peer, gateway: &gateway, replica: &replica, now: now, into: &actions)
        case .clockRequest:
            // The shard answers, because it has the wall clock.
            break
        case .clockReply(_, let asked, let answered, _):
            for held in clocks.answered(answered, by: peer, asked: asked) {
                received(held, from: peer, gateway: &gateway, replica: &replica, now: now, into: &actions)
            }
        }
    }

    /// Whether this node owns the slot and uses the same version of it.
    private func isServed(_ slot: Slot, _ version: SlotVersion) -> Bool {
        guard let ring, ring.contains(slot) else { return false }
        return ring.version(of: slot) == version && ring.owners(of: slot).contains(node)
    }

    private var hasRegions: Bool { ring?.hasRegions == true }

    private func isAtHome(_ user: Address, in slot: Slot, _ replica: inout ReplicaMachine) -> Bool {
        !hasRegions || replica.ruling(on: user, in: slot, as: node) == .serve
    }

    /// Handles a typing notice. If its age is not known yet, it waits for the peer's clock.
    private mutating func typingSent(
        _ message: PresenceMessage, _ notice: TypingNotice, from peer: NodeID, gateway: inout GatewayMachine,
        replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        if peer != node, clocks.shouldAsk(peer, now: now) {
            actions.append(.send(peer, .presence(.clockRequest(.shard(shard), asked: now))))
        }
        let isOwn = peer == node
        guard let transit = isOwn ? now.since(notice.stamp) : clocks.age(of: notice.stamp, by: peer, now: now) else {
            return clocks.hold(message, from: peer)
        }
        let age = notice.age + transit
        switch message {
        case .typing(let slot, let version, _):
            guard isServed(slot, version) else { return }
            guard isAtHome(notice.to, in: slot, &replica) else {
                return gateway.forward(notice, age: age, from: peer, now: now, into: &actions)
            }
            replica.apply(notice, age: age, now: now, into: &actions)
            if notice.to.isGroup { forwardGroupTypings(gateway: &gateway, replica: &replica, now: now, into: &actions) }
        case .typingFor(let token, let slot, _):
            guard ring?.contains(slot) == true else { return }
            gateway.typed(token, slot: slot, notice, age: age, by: peer, into: &actions)
        default:
            preconditionFailure("\(message) is not about typing")
        }
    }

    /// Forwards group typing notices, each to one owner of every member.
    private func forwardGroupTypings(
        gateway: inout GatewayMachine, replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) {
        for notice in replica.groupTypings(now: now) { gateway.send(notice, into: &actions) }
    }

    // MARK: Links and rings

    mutating func adopt(
        _ ring: RingTable, gateway: inout GatewayMachine, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let old = exchange(&self.ring, with: ring)
        replica.presenceAdopted(ring, after: old, of: node, now: now)
        hub.rehome(
            where: { slot, _ in old?.version(of: slot) != ring.version(of: slot) }, gateway.routes(in: ring), now: now,
            into: &actions)
    }

    /// Handles an owner's `elsewhere`. Returns whether the user's home is needed.
    mutating func refused(_ user: Address, by owner: NodeID, now: Instant) -> Bool {
        hub.refused(user, by: owner, now: now)
    }

    mutating func found(
        _ home: FoundHome, gateway: inout GatewayMachine, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring else { return }
        let slot: Slot? = home.exists ? gateway.slot(of: home.whole, in: ring) : nil
        hub.found(home.whole, at: slot, gateway.routes(in: ring), now: now, into: &actions)
    }

    mutating func reachable(
        _ peer: NodeID, gateway: inout GatewayMachine, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        replica.presenceFound(peer)
        if let ring { hub.renew(at: peer, gateway.routes(in: ring), now: now, into: &actions) }
    }

    mutating func unreachable(
        _ peer: NodeID, gateway: inout GatewayMachine, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        clocks.forget(peer)
        replica.presenceLost(peer, now: now)
        if let ring { hub.rehome(where: { $1 == peer }, gateway.routes(in: ring), now: now, into: &actions) }
    }

    /// Handles a restored link from a peer. Whatever it sent before may be lost, including session ends.
    mutating func resubscribed(
        by peer: NodeID, gateway: inout GatewayMachine, replica: inout ReplicaMachine, now: Instant,
        into actions: inout [ShardAction]
    ) {
        if let ring { hub.renew(at: peer, gateway.routes(in: ring), now: now, into: &actions) }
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
    mutating func schedule(gateway: inout GatewayMachine, replica: inout ReplicaMachine, now: Instant) {
        guard nextCheck == .distantFuture, replica.hasPresenceNews || hub.awaitsReply || gateway.awaitsVisibility
        else { return }
        nextCheck = now + PresenceRegistry.gathering
    }

    mutating func timerFired(
        gateway: inout GatewayMachine, replica: inout ReplicaMachine, now: Instant, into actions: inout [ShardAction]
    ) {
        if now >= hub.nextDeadline, let ring { hub.sendRenewals(gateway.routes(in: ring), now: now, into: &actions) }
        guard now >= nextCheck else { return }
        nextCheck = .distantFuture
        replica.tickPresence(now: now, into: &actions)
        forwardGroupTypings(gateway: &gateway, replica: &replica, now: now, into: &actions)
        if let ring { hub.tick(gateway.routes(in: ring), now: now, into: &actions) }
        gateway.askVisibilityAgain(now: now, into: &actions)
    }
}
