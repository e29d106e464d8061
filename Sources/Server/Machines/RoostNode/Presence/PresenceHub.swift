import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore

/// The users on a shard's slots that any shard of this node watches, and the owners' latest reports.
///
/// This way, a node subscribes to a user once and gets each report once, however many of its clients watch. Its shards
/// forward the reports to each other.
struct PresenceHub: Sendable {
    /// How long to wait before asking an owner again, or another one.
    private static let retryInterval = TimeSpan.milliseconds(500)
    /// Maximum number of questions repeated per check, to avoid a burst when many owners are gone.
    private static let asksAtOnce = 1024
    /// After this long without an answer from any owner, the last report no longer counts.
    private static let staleness = TimeSpan.seconds(10)

    /// How often the regions are asked for a name that nobody has.
    private static let unusedInterval = TimeSpan.seconds(60)

    /// A watched user.
    private struct Interest: Sendable {
        var slot: Slot
        /// The shards whose sessions watch the user, in order.
        var shards: [GatewayToken] = []
        /// The owner that sends the reports.
        var source: NodeID
        /// How many owners were asked since the last answer.
        var attempts = 0
        /// Since when no owner has answered; `nil` after an answer.
        var unansweredSince: Instant?
        var retryAt = Instant.zero
        var report: PresenceMessage.Report?
        /// Whether the user is in `renewals`.
        var isQueued = false
    }

    private let node: NodeID
    private let shard: Int
    private var interests = DenseTable<Address, Interest>()
    /// Users for which an answer is pending.
    private var unanswered = DenseTable<Address, Void>()
    /// Advances by one portion with each check.
    private var retries = Sweep(portion: PresenceHub.asksAtOnce)
    /// Users to ask about again after a change of a link or of the ring.
    private var renewals = PortionQueue<Address>(portion: 256)

    init(node: NodeID, shard: Int) {
        (self.node, self.shard) = (node, shard)
    }

    var awaitsReply: Bool { !unanswered.isEmpty }

    /// When to call `sendRenewals` next.
    var nextDeadline: Instant { renewals.nextDeadline }

    /// Handles a shard of this node that starts watching a user.
    mutating func want(
        _ user: Address, of slot: Slot, shard: GatewayToken, _ routes: Routes, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard var interest = interests[user] else {
            guard interests.count < Limits.presenceInterestsMax else { return }
            interests[user] = Interest(slot: slot, shards: [shard], source: routes.preferredOwner(of: slot))
            return ask(about: user, routes, now: now, into: &actions)
        }
        interest.shards = Set(interest.shards + [shard]).sorted()
        interests[user] = interest
        if let report = interest.report { hand(report, from: interest.source, to: [shard], into: &actions) }
    }

    /// Handles a shard of this node that stops watching a user.
    mutating func unwant(_ user: Address, shard: GatewayToken, _ routes: Routes, into actions: inout [ShardAction]) {
        interests[user]?.shards.removeAll { $0 == shard }
        guard let interest = interests[user], interest.shards.isEmpty else { return }
        interests[user] = nil
        unanswered.removeValue(forKey: user)
        sendWatch(user, of: interest.slot, to: interest.source, isWatched: false, routes, into: &actions)
    }

    /// Handles presence reports from an owner.
    mutating func reported(
        _ reports: [PresenceMessage.Report], by owner: NodeID, _ routes: Routes, into actions: inout [ShardAction]
    ) {
        for report in reports {
            let user = report.user
            guard var interest = interests[user], interest.source == owner else {
                // This node does not watch the user, or uses another owner for it.
                let slot = routes.ring.foreignSlots(of: owner)?.slot(of: user) ?? routes.ring.slot(of: user)
                sendWatch(user, of: slot, to: owner, isWatched: false, routes, into: &actions)
                continue
            }
            // The owner has moved on to another version and sends no more reports. It is asked again when this node has
            // that version too.
            guard report.version == routes.ring.version(of: interest.slot) else { continue }
            unanswered.removeValue(forKey: user)
            (interest.unansweredSince, interest.attempts, interest.report) = (nil, 0, report)
            interests[user] = interest
            hand(report, from: owner, to: interest.shards, into: &actions)
        }
    }

    // MARK: Regions

    /// Handles an owner's `elsewhere`. Returns whether it is the one that should report.
    mutating func refused(_ user: Address, by owner: NodeID, now: Instant) -> Bool {
        guard let interest = interests[user], interest.source == owner else { return false }
        interests[user]?.unansweredSince = interest.unansweredSince ?? now
        interests[user]?.retryAt = now + PresenceHub.retryInterval
        unanswered[user] = ()
        return true
    }

    /// Watches a user at the home that a search has found. Without a slot, nobody has the name.
    mutating func found(
        _ user: Address, at slot: Slot?, _ routes: Routes, now: Instant, into actions: inout [ShardAction]
    ) {
        guard var interest = interests[user], interest.slot != slot else { return }
        guard let slot else {
            let rule: UInt64 = PresenceMessage.Report.ruleOfUnusedName
            let report = PresenceMessage.Report(user: user, version: 1, state: .unknown, rule: rule)
            (interest.report, interest.retryAt) = (report, now + PresenceHub.unusedInterval)
            interests[user] = interest
            return hand(report, from: interest.source, to: interest.shards, into: &actions)
        }
        (interest.slot, interest.source, interest.attempts) = (slot, routes.preferredOwner(of: slot), 0)
        interests[user] = interest
        ask(about: user, routes, now: now, into: &actions)
    }

    // MARK: Rings, links and time

    /// Chooses the owners again for some slots and sources, and subscribes there.
    mutating func rehome(
        where isAffected: (Slot, _ source: NodeID) -> Bool, _ routes: Routes, now: Instant,
        into actions: inout [ShardAction]
    ) {
        for index in interests.values.indices {
            let slot = interests.values[index].slot
            guard isAffected(slot, interests.values[index].source) else { continue }
            interests.values[index].source = routes.preferredOwner(of: slot)
            interests.values[index].attempts = 0
            queueRenewal(at: index, now: now)
        }
        sendRenewals(routes, now: now, into: &actions)
    }

    /// Subscribes again at a node, because messages in either direction may have been lost.
    mutating func renew(at owner: NodeID, _ routes: Routes, now: Instant, into actions: inout [ShardAction]) {
        for index in interests.values.indices where interests.values[index].source == owner {
            queueRenewal(at: index, now: now)
        }
        sendRenewals(routes, now: now, into: &actions)
    }

    private mutating func queueRenewal(at index: Int, now: Instant) {
        guard !exchange(&interests.values[index].isQueued, with: true) else { return }
        renewals.append(interests.keys[index], now: now)
    }

    /// Subscribes to the next portion of users again, if it is due.
    mutating func sendRenewals(_ routes: Routes, now: Instant, into actions: inout [ShardAction]) {
        for user in renewals.take(now: now) {
            interests[user]?.isQueued = false
            ask(about: user, routes, now: now, into: &actions)
        }
    }

    /// Repeats unanswered questions, each time at the next owner.
    mutating func tick(_ routes: Routes, now: Instant, into actions: inout [ShardAction]) {
        retries.begin(now: now)
        for user in retries.take(from: unanswered.keys, now: now).sorted() {
            guard let interest = interests[user], now >= interest.retryAt, !interest.isQueued else { continue }
            let next = routes.preferredOwner(of: interest.slot, skipping: interest.attempts + 1)
            interests[user]?.attempts += 1
            if next != interest.source {
                sendWatch(user, of: interest.slot, to: interest.source, isWatched: false, routes, into: &actions)
                interests[user]?.source = next
            }
            ask(about: user, routes, now: now, into: &actions)
            guard let since = interest.unansweredSince, now.since(since) >= PresenceHub.staleness,
                let report = interest.report, report.state != .unknown
            else { continue }
            let unknown = PresenceMessage.Report(user: user, version: report.version, state: .unknown, rule: nil)
            interests[user]?.report = unknown
            hand(unknown, from: next, to: interest.shards, into: &actions)
        }
    }

    // MARK: Messages

    /// Asks the chosen owner. Until it answers, the last report may be outdated.
    private mutating func ask(about user: Address, _ routes: Routes, now: Instant, into actions: inout [ShardAction]) {
        guard let index = interests.index(forKey: user) else { return }
        let interest = interests.values[index]
        interests.values[index].unansweredSince = interest.unansweredSince ?? now
        interests.values[index].retryAt = now + PresenceHub.retryInterval
        unanswered[user] = ()
        sendWatch(user, of: interest.slot, to: interest.source, isWatched: true, routes, into: &actions)
    }

    private func sendWatch(
        _ user: Address, of slot: Slot, to owner: NodeID, isWatched: Bool, _ routes: Routes,
        into actions: inout [ShardAction]
    ) {
        let watch = PresenceMessage.watch(
            slot: slot, version: routes.ring.version(of: slot), user: user, hub: .shard(shard), isWatched: isWatched)
        actions.append(.send(owner, .presence(watch)))
    }

    private func hand(
        _ report: PresenceMessage.Report, from source: NodeID, to shards: [GatewayToken],
        into actions: inout [ShardAction]
    ) {
        for shard in shards { actions.append(.send(node, .presence(.handed(shard, report, source: source)))) }
    }
}
