import OrderedCollections
import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// The watching sessions of one shard: whom each watches, and what each was shown.
package struct PresenceWatchers: Sendable {
    /// How long to wait before repeating a question on permissions.
    private static let retryInterval = TimeSpan.milliseconds(500)
    /// Maximum number of sessions updated at once. Many may watch the same person, and messages must not wait for all
    /// of them.
    private static let shownAtOnce = 256
    /// The pause before the next ones are updated.
    private static let showingPause = TimeSpan.milliseconds(5)

    /// A person or group that sessions of this shard watch.
    private struct Watched: Sendable {
        let slot: Slot
        /// The watching sessions and the state shown to each; `nil` if none yet.
        var sessions: [GatewayToken: WatchedState?] = [:]
        var report: PresenceMessage.Report?
        /// The owner that sent the report, which also decides on permissions.
        var source: NodeID?
        /// The known permissions under the rule of the latest report.
        var permissions: [Address: Bool] = [:]
        /// Sessions whose permission is not known yet.
        var unchecked: Set<GatewayToken> = []
        /// Sessions that have paid for this name from `guessLimit`, and wait for the first report.
        var guessing: Set<GatewayToken> = []

        /// Limits the number of permissions. Those of people without a session are kept for a while, because they often
        /// return.
        mutating func forgetPermissions(_ user: (GatewayToken) -> Address?) {
            guard permissions.count > 2 * sessions.count + Limits.presenceBatchMax else { return }
            let present = Set(sessions.keys.compactMap(user))
            permissions = permissions.filter { present.contains($0.key) }
        }
    }

    private let node: NodeID
    private let shard: Int
    private var ring: RingTable?
    private var watched: [Address: Watched] = [:]
    /// Limits how often an account may watch names that nobody has. Each name takes a token in advance, so that
    /// parallel guesses reveal nothing beyond the limit. The token returns if the name is in use.
    private var guessLimit: KeyedBuckets<Address>?
    /// The users that each session watches, in order.
    private var bySession: [GatewayToken: [Address]] = [:]
    /// Users with a pending question on permissions, and when to repeat it.
    private var visibilityRequests: [Address: Instant] = [:]
    /// Sessions that still have to be updated, by the user whose presence changed.
    private var unshown: OrderedDictionary<Address, ArraySlice<GatewayToken>> = [:]
    /// When to call `showMore` next.
    private(set) var nextShowing = Instant.distantFuture

    package init(node: NodeID, shard: Int) {
        (self.node, self.shard) = (node, shard)
    }

    var awaitsReply: Bool { !visibilityRequests.isEmpty }

    package mutating func adopt(_ ring: RingTable) { self.ring = ring }

    /// Sets how often an account may watch names that nobody has; `nil` for no limit.
    mutating func limitGuesses(to rate: Rate?) { guessLimit = rate.map { KeyedBuckets($0) } }

    // MARK: Watching

    /// Sets which people a session watches. Replaces the previous list.
    package mutating func watch(
        _ users: [Address], session: GatewayToken, sessions: Sessions, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring, let watcher = sessions.user(of: session) else { return }
        let wanted = Set(users)
        let before = bySession[session] ?? []
        for user in before where !wanted.contains(user) { unwatch(user, session: session, into: &actions) }
        let known = Set(before)
        var kept = before.filter(wanted.contains)
        var wait: TimeSpan?
        for user in users where !known.contains(user) {
            let isNew = watched[user] == nil
            if isNew, watched.count >= Limits.presenceInterestsMax { continue }
            let isGuess = !user.isGroup && guessLimit != nil
            if isGuess, let pause = guessLimit?.take(watcher, now: now) {
                wait = pause
                continue
            }
            if isNew {
                watched[user] = .init(slot: ring.slot(of: user))
                sendWant(user, isWanted: true, into: &actions)
            }
            if isGuess { watched[user]?.guessing.insert(session) }
            watched[user]?.sessions[session] = .some(nil)
            kept.append(user)
            show(user, to: [session], sessions: sessions, now: now, into: &actions)
        }
        bySession[session] = kept.isEmpty ? nil : kept
        guard let wait else { return }
        let error = ErrorFrame.rateLimited(for: wait) {
            "too many unknown names, so some people are not watched: repeat the watch in \($0) ms"
        }
        actions.append(.frame(session, .error(error)))
    }

    /// Ends all watching of a closed session.
    mutating func unwatchAll(session: GatewayToken, into actions: inout [ShardAction]) {
        for user in bySession.removeValue(forKey: session) ?? [] {
            unwatch(user, session: session, into: &actions)
        }
    }

    private mutating func unwatch(_ user: Address, session: GatewayToken, into actions: inout [ShardAction]) {
        watched[user]?.sessions[session] = nil
        watched[user]?.unchecked.remove(session)
        watched[user]?.guessing.remove(session)
        guard watched[user]?.sessions.isEmpty == true else { return }
        sendWant(user, isWanted: false, into: &actions)
        watched[user] = nil
        visibilityRequests[user] = nil
    }

    private func sendWant(_ user: Address, isWanted: Bool, into actions: inout [ShardAction]) {
        guard let slot = watched[user]?.slot else { return }
        let want = PresenceMessage.want(slot: slot, user: user, shard: .shard(shard), isWanted: isWanted)
        actions.append(.send(node, .presence(want)))
    }

    /// Handles a presence report that another shard of this node received from an owner.
    package mutating func handed(
        _ report: PresenceMessage.Report, source: NodeID, sessions: Sessions, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let index = watched.index(forKey: report.user) else { return }
        if watched.values[index].report?.rule != report.rule {
            watched.values[index].permissions = [:]
            watched.values[index].unchecked = []
            visibilityRequests[report.user] = nil
        }
        watched.values[index].report = report
        watched.values[index].source = source
        unshown[report.user] = watched.values[index].sessions.keys.sorted()[...]
        showMore(sessions: sessions, now: now, into: &actions)
    }

    /// Updates some of the waiting sessions. The rest follows a moment later.
    mutating func showMore(sessions: Sessions, now: Instant, into actions: inout [ShardAction]) {
        var left = PresenceWatchers.shownAtOnce
        while left > 0, let (user, tokens) = unshown.elements.first {
            show(user, to: tokens.prefix(left), sessions: sessions, now: now, into: &actions)
            unshown[user] = tokens.count > left ? tokens.dropFirst(left) : nil
            left -= tokens.count
        }
        nextShowing = unshown.isEmpty ? .distantFuture : now + PresenceWatchers.showingPause
    }

    /// Updates sessions with a user's presence, if they may see it and do not know it yet.
    private mutating func show(
        _ user: Address, to tokens: some Sequence<GatewayToken>, sessions: Sessions, now: Instant,
        into actions: inout [ShardAction]
    ) {
        // Field by field: otherwise the table of all watchers would be copied for each of them.
        guard let index = watched.index(forKey: user), let report = watched.values[index].report
        else {
            return
        }
        for token in tokens {
            guard let watcher = sessions.user(of: token),
                let shown = watched.values[index].sessions[token]
            else { continue }
            if watched.values[index].guessing.remove(token) != nil,
                report.rule != PresenceMessage.Report.ruleOfUnusedName
            {
                guessLimit?.giveBack(watcher)
            }
            var state: WatchedState
            if report.rule == nil || report.state == .unknown {
                state = report.state
            } else if let isAllowed = watched.values[index].permissions[watcher] {
                state = isAllowed ? report.state : .unknown
            } else {
                watched.values[index].unchecked.insert(token)
                continue
            }
            watched.values[index].unchecked.remove(token)
            state = state.shown(sharesReads: sessions.sharesReads(token))
            guard shown != state else { continue }
            watched.values[index].sessions[token] = state
            actions.append(.frame(token, state.frame(of: user)))
        }
        let isUnchecked = !watched.values[index].unchecked.isEmpty
        if isUnchecked, visibilityRequests[user] == nil {
            requestVisibility(user, sessions: sessions, now: now, into: &actions)
        }
    }

    // MARK: Permissions

    private mutating func requestVisibility(
        _ user: Address, sessions: Sessions, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring, let one = watched[user], one.report?.rule != nil, let source = one.source,
            !one.unchecked.isEmpty
        else {
            visibilityRequests[user] = nil
            return
        }
        visibilityRequests[user] = now + PresenceWatchers.retryInterval
        let names = Set(one.unchecked.compactMap { sessions.user(of: $0) }).sorted()
        let slot = ring.foreignSlots(of: source)?.slot(of: user) ?? one.slot
        for start in stride(from: 0, to: names.count, by: Limits.presenceBatchMax) {
            let part = Array(names[start..<min(start + Limits.presenceBatchMax, names.count)])
            let askVisibility = PresenceMessage.askVisibility(
                slot: slot, version: ring.version(of: slot), token: .shard(shard), user: user,
                watchers: part)
            actions.append(.send(source, .presence(askVisibility)))
        }
    }

    /// Handles an owner's answer on who may see a user's presence.
    package mutating func visibility(
        _ user: Address, rule: UInt64, _ permissions: [PresenceMessage.Visibility], sessions: Sessions, now: Instant,
        into actions: inout [ShardAction]
    ) {
        // The rule has changed. The new rule comes with the next report.
        guard let index = watched.index(forKey: user), watched.values[index].report?.rule == rule
        else {
            return
        }
        for permission in permissions {
            watched.values[index].permissions[permission.watcher] = permission.isAllowed
        }
        visibilityRequests[user] = nil
        show(user, to: watched.values[index].unchecked.sorted(), sessions: sessions, now: now, into: &actions)
        watched.values[index].forgetPermissions { sessions.user(of: $0) }
    }

    /// Repeats unanswered questions on who may see a person.
    mutating func tick(sessions: Sessions, now: Instant, into actions: inout [ShardAction]) {
        for user in visibilityRequests.keys.sorted() {
            guard let time = visibilityRequests[user], now >= time else { continue }
            requestVisibility(user, sessions: sessions, now: now, into: &actions)
        }
    }
}
