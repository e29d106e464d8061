import RoostConsensus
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
        guard isWatched else { return unwatch(user, by: node) }
        guard presence.watched[user] != nil || presence.watched.count < Limits.presenceInterestsMax else { return }
        var watched = presence.watched[user] ?? .init(slot: slot, version: version, hubs: [])
        watched.hubs.removeAll { $0.node == node }
        watched.hubs.append(.init(node: node, token: hub, isUpToDate: false))
        presence.watched[user] = watched
        sendPresence(of: [user], now: now, into: &actions)
    }

    private mutating func unwatch(_ user: Address, by node: NodeID) {
        presence.watched[user]?.hubs.removeAll { $0.node == node }
        if presence.watched[user]?.hubs.isEmpty == true { forgetWatched(user) }
    }

    mutating func forgetWatched(_ user: Address) {
        presence.watched[user] = nil
        presence.changed.remove(user)
    }

    /// Answers which of these watchers may see the user's presence.
    mutating func askVisibility(
        _ watchers: [Address], of user: Address, token: GatewayToken, for node: NodeID,
        into actions: inout [ShardAction]
    ) {
        let rule = presenceRule(of: user)
        let permissions = watchers.map { PresenceMessage.Visibility(watcher: $0, isAllowed: rule.maySee($0)) }
        actions.append(.send(node, .presence(.visibility(token, user: user, rule: rule.number, permissions))))
    }

    // MARK: State

    /// The user's presence rule. Computed again after one of its registers has changed.
    mutating func presenceRule(of user: Address) -> PresenceRule {
        if let rule = presence.watched[user]?.rule { return rule }
        let value = registers[user]?.state.value ?? []
        let rule: PresenceRule
        if user.isGroup {
            rule = PresenceRule(ofGroup: list(of: user), stored: value)
        } else {
            let people = user.people.flatMap { registers[$0]?.state.value }
            rule = PresenceRule(of: user, account: value, people: people ?? [])
        }
        presence.watched[user]?.rule = rule
        return rule
    }

    /// The state of a user or group; `nil` if it is not known yet.
    private mutating func watchedState(of user: Address, now: Instant) -> (state: WatchedState, rule: UInt64?)? {
        let rule = presenceRule(of: user)
        guard !rule.hidesFromAll else {
            return (.unknown, rule.isUnusedName ? PresenceMessage.Report.ruleOfUnusedName : nil)
        }
        let number = rule.showsToAll ? nil : rule.number
        if user.isGroup { return (.group(progress(ofMembersOf: user)), number) }
        let entry = entries[user]
        if entry?.subscriptions.contains(where: { !presence.gone.contains($0.gateway) }) == true {
            return (.person(.online), number)
        }
        if let slot = presence.watched[user]?.slot, let until = presence.graceEnds[slot], now < until { return nil }
        return (.person(.offline(lastSeen: entry?.lastSeen.time ?? 0)), number)
    }

    /// Notes that the presence of a user may have changed, if anybody watches them.
    mutating func presenceMayHaveChanged(of user: Address) {
        if presence.watched[user] != nil { presence.changed.insert(user) }
    }

    /// Notes that the rule of a user may have changed, because a register has a new value.
    mutating func presenceRuleMayHaveChanged(by register: Address) {
        let user = register.whole
        guard presence.watched[user] != nil else { return }
        presence.watched[user]?.rule = nil
        presence.changed.insert(user)
    }

    /// Sends new states to the nodes that do not have them, one message per node.
    mutating func sendPresence(of users: [Address], now: Instant, into actions: inout [ShardAction]) {
        var messages: [Message] = []
        var places: [NodeID: Int] = [:]
        for user in users {
            guard let watched = presence.watched[user] else {
                presence.changed.remove(user)
                continue
            }
            guard !isQuarantined(watched.slot), isDue(watched, of: user, now: now),
                let (state, rule) = watchedState(of: user, now: now)
            else {
                presence.changed.insert(user)
                continue
            }
            presence.changed.remove(user)
            let report = PresenceMessage.Report(user: user, version: watched.version, state: state, rule: rule)
            let isNews = report != watched.report
            presence.watched[user]?.report = report
            presence.watched[user]?.reportedAt = now
            for index in watched.hubs.indices where isNews || !watched.hubs[index].isUpToDate {
                presence.watched[user]?.hubs[index].isUpToDate = true
                let hub = watched.hubs[index]
                // A node's hubs are shards of that node. This shard's slots may belong to several of them.
                if let place = places[hub.node], messages[place].token == hub.token,
                    messages[place].report.count < Limits.presenceBatchMax
                {
                    messages[place].report.append(report)
                } else {
                    places[hub.node] = messages.count
                    messages.append(Message(node: hub.node, token: hub.token, report: [report]))
                }
            }
        }
        for message in messages {
            actions.append(.send(message.node, .presence(.report(message.token, message.report))))
        }
    }

    /// Whether the state should be sent now. A node without any report gets it immediately.
    private func isDue(_ watched: PresenceRegistry.Watched, of user: Address, now: Instant) -> Bool {
        !user.isGroup || now.since(watched.reportedAt) >= PresenceRegistry.groupPause
            || watched.hubs.contains { !$0.isUpToDate }
    }

    private struct Message {
        let node: NodeID
        let token: GatewayToken
        var report: [PresenceMessage.Report]
    }

    // MARK: Nodes and rings

    /// Notes that a node is unreachable. Its sessions count as online for a while.
    mutating func presenceLost(_ node: NodeID, now: Instant) {
        if presence.silent[node] == nil { presence.silent[node] = now }
    }

    /// Notes that a node is reachable again.
    mutating func presenceFound(_ node: NodeID) {
        presence.silent[node] = nil
        guard presence.gone.remove(node) != nil else { return }
        presenceMayHaveChanged(ofSessionsOn: node)
    }

    /// Forgets what a restarted node was watching.
    mutating func presenceForgets(_ node: NodeID) {
        let users = presence.watched.compactMap { user, watched in
            watched.hubs.contains { $0.node == node } ? user : nil
        }
        for user in users { unwatch(user, by: node) }
    }

    private mutating func presenceMayHaveChanged(ofSessionsOn node: NodeID) {
        for user in sessionUsers.elements.compactMap({ name, user in name.node == node ? user : nil }).sorted() {
            presenceMayHaveChanged(of: user)
            if presence.gone.contains(node) { note(.disconnected, of: user) }
        }
    }

    /// Handles a new ring. Nodes that watch users on slots with a new version subscribe again.
    mutating func presenceAdopted(_ ring: RingTable, after old: RingTable?, of node: NodeID, now: Instant) {
        let users = presence.watched.compactMap { user, watched in
            ring.version(of: watched.slot) != watched.version ? user : nil
        }
        for user in users { forgetWatched(user) }
        presence.typings.forget { !ring.owners(of: ring.slot(of: $0)).contains(node) }
        for slot in ring.slotCount.slots where ring.owners(of: slot).contains(node) {
            guard old.map({ !$0.owners(of: slot).contains(node) }) ?? true else { continue }
            presence.graceEnds[slot] = now + PresenceRegistry.gracePeriod
        }
        auditSessionsSoon(now: now)
    }

    // MARK: Time

    /// Whether ``tickPresence(now:into:)`` has something to do.
    var hasPresenceNews: Bool { presence.hasNews }

    /// Sends all changes since the last tick.
    mutating func tickPresence(now: Instant, into actions: inout [ShardAction]) {
        for node in presence.silent.keys.sorted() {
            guard let since = presence.silent[node], now.since(since) >= PresenceRegistry.nodeTimeout,
                presence.gone.insert(node).inserted
            else { continue }
            presenceMayHaveChanged(ofSessionsOn: node)
        }
        if !presence.changed.isEmpty {
            presence.graceEnds = presence.graceEnds.filter { now < $0.value }
            sendPresence(of: presence.changed.sorted(), now: now, into: &actions)
        }
        presence.typings.expire(now: now)
        for user in presence.typings.pending.sorted() { sendTypingNotices(to: user, now: now, into: &actions) }
    }

    // MARK: Upkeep

    /// Schedules a session audit soon.
    mutating func auditSessionsSoon(now: Instant) {
        presence.nextUpkeep = min(presence.nextUpkeep, now + PresenceRegistry.sessionAuditDelay)
    }

    /// Whether there are sessions to audit or activity times to log.
    var needsUpkeep: Bool { !sessionUsers.isEmpty || !presence.unlogged.isEmpty }

    /// Runs a session audit: asks every gateway whether its sessions here still exist, because the message that ended
    /// one may have been lost or refused. Also logs activity times that had to wait. Each call does one portion.
    mutating func keepUpPresence(now: Instant, into actions: inout [ShardAction]) {
        if now >= presence.nextUpkeep {
            presence.nextUpkeep = .distantFuture
            presence.auditSweep.begin(now: now)
            presence.unloggedSweep.begin(now: now)
        }
        logLastSeen(now: now, into: &actions)
        var calls: [SessionName: [PresenceMessage.AuditedSession]] = [:]
        for name in presence.auditSweep.take(from: sessionUsers.keys, now: now) {
            guard let user = sessionUsers[name], let index = entries.index(forKey: user) else { continue }
            let slot = entries.values[index].slot
            let shard = SessionName(node: name.node, session: .shard(name.session.shard))
            calls[shard, default: []].append(.init(slot: slot, session: name.session))
        }
        for shard in calls.keys.sorted() {
            let sessions = (calls[shard] ?? []).sorted { $0.session < $1.session }
            actions.append(.send(shard.node, .presence(.sessionAudit(shard.session, sessions))))
        }
    }
}
