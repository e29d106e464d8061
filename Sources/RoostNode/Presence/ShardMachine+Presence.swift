import RoostCore
import RoostRing

/// Presence and typing in a shard: dispatches messages and schedules checks.
extension ShardMachine {
    // MARK: Messages

    /// Handles a presence message from a node, which may be this one.
    mutating func presenceSent(
        _ message: PresenceMessage, from peer: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        switch message {
        case .want(let slot, let user, let shard, let isWanted):
            guard peer == node, let routes, routes.ring.contains(slot) else { return }
            guard isWanted else { return hub.unwant(user, shard: shard, routes, into: &actions) }
            hub.want(user, of: slot, shard: shard, routes, now: now, into: &actions)
        case .handed(_, let report, let source):
            guard peer == node else { return }
            gateway.watchers.handed(report, source: source, sessions: gateway.sessions, now: now, into: &actions)
        case .report(_, let reports):
            if let routes { hub.reported(reports, by: peer, routes, into: &actions) }
        case .visibility(_, let user, let rule, let permissions):
            gateway.watchers.visibility(
                user, rule: rule, permissions, sessions: gateway.sessions, now: now, into: &actions)
        case .sessionAudit(_, let audited):
            // The owner is told to forget the sessions that are over.
            for one in audited where ring?.contains(one.slot) == true {
                _ = gateway.isKnown(one.session, slot: one.slot, owner: peer, into: &actions)
            }
        case .watch(let slot, let version, let user, let hub, let isWatched):
            guard isServed(slot, version) else { return }
            replica.watch(
                user, of: slot, version: version, hub: hub, isWatched: isWatched, by: peer, now: now, into: &actions)
        case .askVisibility(let slot, let version, let token, let user, let watchers):
            guard isServed(slot, version), !replica.isQuarantined(slot) else { return }
            replica.askVisibility(watchers, of: user, token: token, for: peer, into: &actions)
        case .seen(let slot, let version, let seen):
            guard isServed(slot, version) else { return }
            replica.apply(seen, of: slot, now: now, into: &actions)
        case .typing(_, _, let notice), .typingFor(_, _, let notice):
            typingSent(message, notice, from: peer, now: now, into: &actions)
        case .clockRequest(let token, let asked):
            let answer = PresenceMessage.clockReply(
                token, asked: asked, answered: now, wallTime: wallClocks.ownTime(now: now))
            actions.append(.send(peer, .presence(answer)))
        case .clockReply(_, let asked, let answered, let wallTime):
            wallClocks.answered(wallTime, by: peer, asked: asked, now: now)
            for held in clocks.answered(answered, by: peer, asked: asked) {
                presenceSent(held, from: peer, now: now, into: &actions)
            }
        }
    }

    /// Whether this node owns the slot and uses the same version of it.
    private func isServed(_ slot: Slot, _ version: SlotVersion) -> Bool {
        guard let ring, ring.contains(slot) else { return false }
        return ring.version(of: slot) == version && ring.owners(of: slot).contains(node)
    }

    /// Handles a typing notice. If its age is not known yet, it waits for the peer's clock.
    private mutating func typingSent(
        _ message: PresenceMessage, _ notice: TypingNotice, from peer: NodeID, now: Instant,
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
            replica.apply(notice, age: age, now: now, into: &actions)
            if notice.to.isGroup { forwardGroupTypings(now: now, into: &actions) }
        case .typingFor(let token, let slot, _):
            guard ring?.contains(slot) == true else { return }
            gateway.typed(token, slot: slot, notice, age: age, by: peer, into: &actions)
        default:
            preconditionFailure("\(message) is not about typing")
        }
    }

    /// Forwards group typing notices, each to one owner of every member.
    private mutating func forwardGroupTypings(now: Instant, into actions: inout [ShardAction]) {
        for notice in replica.groupTypings(now: now) { gateway.send(notice, into: &actions) }
    }

    // MARK: Links and rings

    /// `mutating` avoids a copy of the gateway.
    private var routes: Routes? { mutating get { ring.map { gateway.routes(in: $0) } } }

    mutating func presenceAdopted(
        _ ring: RingTable, after old: RingTable?, now: Instant, into actions: inout [ShardAction]
    ) {
        replica.presenceAdopted(ring, after: old, of: node, now: now)
        hub.rehome(
            where: { slot, _ in old?.version(of: slot) != ring.version(of: slot) }, gateway.routes(in: ring), now: now,
            into: &actions)
    }

    mutating func presenceReachable(_ peer: NodeID, now: Instant, into actions: inout [ShardAction]) {
        replica.presenceFound(peer)
        if let routes { hub.renew(at: peer, routes, now: now, into: &actions) }
    }

    mutating func presenceUnreachable(_ peer: NodeID, now: Instant, into actions: inout [ShardAction]) {
        clocks.forget(peer)
        replica.presenceLost(peer, now: now)
        if let routes { hub.rehome(where: { $1 == peer }, routes, now: now, into: &actions) }
    }

    /// Handles a restored link from a peer. Whatever it sent before may be lost, including session ends.
    mutating func presenceResubscribed(by peer: NodeID, now: Instant, into actions: inout [ShardAction]) {
        if let routes { hub.renew(at: peer, routes, now: now, into: &actions) }
        replica.auditSessionsSoon(now: now)
    }

    /// Handles a peer's restart.
    mutating func presenceRestarted(_ peer: NodeID) {
        clocks.forget(peer)
        replica.presenceForgets(peer)
    }

    // MARK: Time

    /// How often changes and overdue answers are checked.
    private static let presenceTick = PresenceRegistry.gathering

    /// Runs the presence checks that are due.
    mutating func tickPresence(now: Instant, into actions: inout [ShardAction]) {
        if now >= nextPresenceTick {
            nextPresenceTick = .distantFuture
            replica.tickPresence(now: now, into: &actions)
            forwardGroupTypings(now: now, into: &actions)
            if let routes { hub.tick(routes, now: now, into: &actions) }
            gateway.watchers.tick(sessions: gateway.sessions, now: now, into: &actions)
        }
        if now >= gateway.watchers.nextShowing {
            gateway.watchers.showMore(sessions: gateway.sessions, now: now, into: &actions)
        }
        if now >= replica.presence.nextDeadline { replica.keepUpPresence(now: now, into: &actions) }
    }

    mutating func schedulePresence(now: Instant) {
        if nextPresenceTick == .distantFuture,
            replica.presence.hasNews || hub.awaitsReply || gateway.watchers.awaitsReply
        {
            nextPresenceTick = now + ShardMachine.presenceTick
        }
        if replica.presence.nextUpkeep == .distantFuture, replica.needsUpkeep {
            replica.presence.nextUpkeep = now + PresenceRegistry.sessionAuditInterval
        }
    }
}
