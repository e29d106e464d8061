import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore

/// An owner's presence state: which nodes watch which users, and what they were told. In memory only. Watching nodes
/// subscribe again when the owner restarts and when a slot gets a new version.
package struct PresenceRegistry: Sendable {
    /// How long changes are collected, so that each node gets one message for many of them.
    static let gathering = TimeSpan.milliseconds(200)
    /// Minimum time between two progress reports of a group. Its messages arrive faster than anybody looks.
    static let groupPause = TimeSpan.seconds(1)
    /// After this long without a link, a node's sessions count as offline.
    static let nodeTimeout = TimeSpan.seconds(5)
    /// Grace period after becoming an owner: report nobody offline until devices have had time to resubscribe.
    static let gracePeriod = TimeSpan.seconds(3)
    /// How often gateways are asked whether their sessions still exist.
    static let sessionAuditInterval = TimeSpan.seconds(30)
    /// The same after an event that may have lost messages, such as a new version of a slot.
    static let sessionAuditDelay = TimeSpan.seconds(1)

    /// A user or group that nodes watch.
    private struct Watched: Sendable {
        let slot: Slot
        let version: SlotVersion
        var hubs: [Hub]
        var report: PresenceMessage.Report?
        /// When it was last reported.
        var reportedAt = Instant.zero
        /// Created when needed. Reset when a register that it depends on changes.
        var rule: PresenceRule?
    }

    /// The shard of a node that receives the reports.
    private struct Hub: Sendable {
        let node: NodeID
        let token: GatewayToken
        /// Whether it has the latest report.
        var isUpToDate: Bool
    }

    private var watched: [Address: Watched] = [:]
    /// Users whose presence may have changed.
    private var changed: Set<Address> = []
    /// Nodes whose link is down, and since when.
    private var silent: [NodeID: Instant] = [:]
    /// Nodes among them whose sessions no longer count.
    private var gone: Set<NodeID> = []
    /// The end of the grace period for each slot that this node has recently come to own.
    private var graceEnds: [Slot: Instant] = [:]

    package init() {}

    /// Whether there are changes to send soon. Asked after every event, so it copies nothing.
    var hasNews: Bool { !changed.isEmpty || silent.count > gone.count }

    func hasNews(of user: Address) -> Bool { changed.contains(user) }

    /// Whether a session makes its user online.
    func counts(_ subscription: Subscription) -> Bool { !gone.contains(subscription.gateway) }

    // MARK: Watchers

    /// Adds a node that watches a user. Returns false if there is no room.
    mutating func watch(_ user: Address, of slot: Slot, version: SlotVersion, hub: GatewayToken, by node: NodeID)
        -> Bool
    {
        guard watched[user] != nil || watched.count < Limits.presenceInterestsMax else { return false }
        watched[user, default: Watched(slot: slot, version: version, hubs: [])].hubs.removeAll { $0.node == node }
        watched[user]?.hubs.append(Hub(node: node, token: hub, isUpToDate: false))
        return true
    }

    mutating func unwatch(_ user: Address, by node: NodeID) {
        watched[user]?.hubs.removeAll { $0.node == node }
        if watched[user]?.hubs.isEmpty == true { forgetWatched(user) }
    }

    private mutating func forgetWatched(_ user: Address) {
        watched[user] = nil
        changed.remove(user)
    }

    /// Sends the watchers of a user to another region. They may have nothing to ask, and would never be refused.
    mutating func dismissWatchers(of user: Address, into actions: inout [ShardAction]) {
        for hub in watched[user]?.hubs ?? [] { actions.reply(.elsewhere(user), token: hub.token, to: hub.node) }
        forgetWatched(user)
    }

    // MARK: State

    /// The user's presence rule. Computed again after one of its registers has changed.
    mutating func rule(of user: Address, _ accounts: AccountTable) -> PresenceRule {
        if let rule = watched[user]?.rule { return rule }
        let value = accounts.register(user)?.state.value ?? []
        let rule: PresenceRule
        if user.isGroup {
            rule = PresenceRule(ofGroup: accounts.list(of: user), stored: value)
        } else {
            let people = user.people.flatMap { accounts.register($0)?.state.value }
            rule = PresenceRule(of: user, account: value, people: people ?? [])
        }
        watched[user]?.rule = rule
        return rule
    }

    /// Whether the sender may learn when one of the user's devices stores a message. The condition is the same as for
    /// seeing the user's presence. For a group, everybody must be allowed to see it.
    mutating func mayNotice(_ sender: Address, of user: Address, _ accounts: inout AccountTable) -> Bool {
        guard let index = accounts.index(of: user) else { return false }
        guard !accounts[index].isOpenInPlace() else { return true }
        guard !sender.isGroup else { return accounts[index].presence == .everyone }
        return rule(of: user, accounts).maySee(sender)
    }

    /// The state of a user or group; `nil` if it is not known yet.
    private mutating func watchedState(
        of user: Address, _ accounts: AccountTable, _ restoration: Restoration?, now: Instant
    ) -> (state: WatchedState, rule: UInt64?)? {
        let rule = rule(of: user, accounts)
        guard !rule.hidesFromAll else {
            return (.unknown, rule.isUnusedName ? PresenceMessage.Report.ruleOfUnusedName : nil)
        }
        let number = rule.showsToAll ? nil : rule.number
        if user.isGroup { return (.group(accounts.progress(ofMembersOf: user, restoration: restoration)), number) }
        let entry = accounts[user]
        if entry?.subscriptions.contains(where: counts) == true { return (.person(.online), number) }
        if let slot = watched[user]?.slot, let until = graceEnds[slot], now < until { return nil }
        return (.person(.offline(lastSeen: entry?.lastSeen.time ?? 0)), number)
    }

    /// Notes that the presence of a user may have changed, if anybody watches them.
    mutating func noteChange(of user: Address) {
        if watched[user] != nil { changed.insert(user) }
    }

    /// Notes that the rule of a user may have changed, because a register has a new value.
    mutating func noteRuleChange(by register: Address) {
        let user = register.whole
        guard watched[user] != nil else { return }
        watched[user]?.rule = nil
        changed.insert(user)
    }

    /// Sends new states to the nodes that do not have them, one message per node. `nil` means all changed users.
    mutating func send(
        _ users: [Address]?, _ accounts: AccountTable, _ restoration: Restoration?, _ missing: MissingData,
        now: Instant, into actions: inout [ShardAction]
    ) {
        if users == nil, !changed.isEmpty { graceEnds = graceEnds.filter { now < $0.value } }
        var messages: [Message] = []
        var places: [NodeID: Int] = [:]
        for user in users ?? changed.sorted() {
            guard let watched = self.watched[user] else {
                changed.remove(user)
                continue
            }
            guard !missing.isQuarantined(watched.slot), isDue(watched, of: user, now: now),
                let (state, rule) = watchedState(of: user, accounts, restoration, now: now)
            else {
                changed.insert(user)
                continue
            }
            changed.remove(user)
            let report = PresenceMessage.Report(user: user, version: watched.version, state: state, rule: rule)
            let isNews = report != watched.report
            self.watched[user]?.report = report
            self.watched[user]?.reportedAt = now
            for index in watched.hubs.indices where isNews || !watched.hubs[index].isUpToDate {
                self.watched[user]?.hubs[index].isUpToDate = true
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
    private func isDue(_ watched: Watched, of user: Address, now: Instant) -> Bool {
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
    mutating func lose(_ node: NodeID, now: Instant) {
        if silent[node] == nil { silent[node] = now }
    }

    /// Notes that a node is reachable again. Returns whether its sessions had stopped counting.
    mutating func find(_ node: NodeID) -> Bool {
        silent[node] = nil
        return gone.remove(node) != nil
    }

    /// Returns the nodes whose sessions stop counting now.
    mutating func giveUpSilent(now: Instant) -> [NodeID] {
        let nodes: [NodeID] = silent.filter { now.since($0.value) >= PresenceRegistry.nodeTimeout }.keys.sorted()
        return nodes.filter { gone.insert($0).inserted }
    }

    /// Forgets what a restarted node was watching.
    mutating func forget(_ node: NodeID) {
        for user in Array(watched.keys) { unwatch(user, by: node) }
    }

    /// Handles a new ring. Nodes that watch users on slots with a new version subscribe again.
    mutating func adopt(_ ring: RingTable, after old: RingTable?, of node: NodeID, now: Instant) {
        for (user, one) in watched where ring.version(of: one.slot) != one.version { forgetWatched(user) }
        for slot in ring.slotCount.slots where ring.owners(of: slot).contains(node) {
            guard old.map({ !$0.owners(of: slot).contains(node) }) ?? true else { continue }
            graceEnds[slot] = now + PresenceRegistry.gracePeriod
        }
    }
}
