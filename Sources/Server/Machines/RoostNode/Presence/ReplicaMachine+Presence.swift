import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// Presence on the owner's side. A user is online if a session is subscribed to their mailbox.
extension ReplicaMachine {
    // MARK: Watchers

    /// Handles a node that starts or stops watching a user.
    mutating func watch(
        _ user: Address, of slot: Slot, version: SlotVersion, hub: GatewayToken, isWatched: Bool, by node: NodeID,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard isWatched else { return presence.unwatch(user, by: node) }
        guard presence.watch(user, of: slot, version: version, hub: hub, by: node) else { return }
        presence.send([user], accounts, ring?.restoration, missing, now: now, into: &actions)
    }

    /// Answers which of these watchers may see the user's presence.
    mutating func askVisibility(
        _ watchers: [Address], of user: Address, token: GatewayToken, for node: NodeID,
        into actions: inout [ShardAction]
    ) {
        let rule = presence.rule(of: user, accounts)
        let permissions = watchers.map { PresenceMessage.Visibility(watcher: $0, isAllowed: rule.maySee($0)) }
        actions.append(.send(node, .presence(.visibility(token, user: user, rule: rule.number, permissions))))
    }

    // MARK: Nodes and rings

    /// Notes that a node is unreachable. Its sessions count as online for a while.
    mutating func presenceLost(_ node: NodeID, now: Instant) { presence.lose(node, now: now) }

    mutating func presenceFound(_ node: NodeID) {
        guard presence.find(node) else { return }
        for user in sessions.users(on: node) { presence.noteChange(of: user) }
    }

    mutating func presenceForgets(_ node: NodeID) { presence.forget(node) }

    mutating func presenceAdopted(_ ring: RingTable, after old: RingTable?, of node: NodeID, now: Instant) {
        presence.adopt(ring, after: old, of: node, now: now)
        typings.forget { !ring.owners(of: ring.slot(of: $0)).contains(node) }
        auditSessionsSoon(now: now)
    }

    // MARK: Time

    /// Whether ``tickPresence(now:into:)`` has something to do.
    var hasPresenceNews: Bool { presence.hasNews || !typings.isEmpty }

    /// Sends all changes since the last tick.
    mutating func tickPresence(now: Instant, into actions: inout [ShardAction]) {
        for user in presence.giveUpSilent(now: now).flatMap(sessions.users) {
            presence.noteChange(of: user)
            waiting.note(.disconnected, of: user, &accounts)
        }
        presence.send(nil, accounts, ring?.restoration, missing, now: now, into: &actions)
        typings.expire(now: now)
        for user in typings.pending.sorted() { typings.sendDue(to: user, accounts, now: now, into: &actions) }
    }

    // MARK: Typing and activity

    /// Handles a typing notice for a user or group of this replica. `age` is the notice's age.
    mutating func apply(_ notice: TypingNotice, age: TimeSpan, now: Instant, into actions: inout [ShardAction]) {
        let isLetThrough =
            switch notice.to.kind {
            case .user: presence.rule(of: notice.to, accounts).letsThrough(notice.from)
            case .group: !accounts.readersOfTypings(in: notice.to, by: notice.from).isEmpty
            case .claim, .part: false
            }
        guard isLetThrough, typings.store(notice, age: age, now: now) else { return }
        typings.sendDue(to: notice.to, accounts, now: now, into: &actions)
    }

    mutating func groupTypings(now: Instant) -> [TypingNotice] { typings.takeForMembers(accounts, now: now) }

    /// Handles a gateway's report of when users were last active.
    mutating func apply(
        _ seen: [PresenceMessage.Seen], of slot: Slot, now: Instant, into actions: inout [ShardAction]
    ) {
        for one in seen {
            let index = enter(one.user, of: slot)
            guard !accounts[index].accountState.isDeleted, accounts[index].lastSeen.merge(one.time) else { continue }
            presence.noteChange(of: one.user)
            activity.log(one.user, &accounts, &log, now: now, into: &actions)
        }
    }

    mutating func showTypings(
        to user: Address, session: GatewayToken, on gateway: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        let name = SessionName(node: gateway, session: session)
        guard let entry = accounts[user], let new = entry.subscriptions.first(where: { $0.name == name }) else {
            return
        }
        typings.show(to: new, of: entry, now: now, into: &actions)
    }
}
