import DequeModule
import OrderedCollections
import RoostCore
import RoostRing
import RoostSession

/// The sessions of this shard and the users they watch.
extension GatewayMachine {
    // MARK: Watching

    /// Sets which people a session watches. Replaces the previous list.
    mutating func watch(
        _ users: [Address], session: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring, let watcher = sessions[session]?.machine.user else { return }
        let wanted = Set(users)
        let before = watchers.bySession[session] ?? []
        for user in before where !wanted.contains(user) { unwatch(user, session: session, into: &actions) }
        let known = Set(before)
        var watched = before.filter(wanted.contains)
        var wait: TimeSpan?
        for user in users where !known.contains(user) {
            let isNew = watchers.watched[user] == nil
            if isNew, watchers.watched.count >= Limits.presenceInterestsMax { continue }
            let isGuess = !user.isGroup && watchers.guessLimit != nil
            if isGuess, let pause = watchers.guessLimit?.take(watcher, now: now) {
                wait = pause
                continue
            }
            if isNew {
                watchers.watched[user] = .init(slot: ring.slot(of: user))
                sendWant(user, isWanted: true, into: &actions)
            }
            if isGuess { watchers.watched[user]?.guessing.insert(session) }
            watchers.watched[user]?.sessions[session] = .some(nil)
            watched.append(user)
            show(user, to: [session], now: now, into: &actions)
        }
        watchers.bySession[session] = watched.isEmpty ? nil : watched
        guard let wait else { return }
        let milliseconds = wait.nanoseconds / 1_000_000 + 1
        let text = "too many unknown names, so some people are not watched: repeat the watch in \(milliseconds) ms"
        actions.append(.frame(session, .error(.init(.rateLimited, text, retryAfterMilliseconds: milliseconds))))
    }

    /// Ends all watching of a closed session.
    mutating func unwatchAll(session: GatewayToken, into actions: inout [ShardAction]) {
        for user in watchers.bySession.removeValue(forKey: session) ?? [] {
            unwatch(user, session: session, into: &actions)
        }
    }

    private mutating func unwatch(_ user: Address, session: GatewayToken, into actions: inout [ShardAction]) {
        watchers.watched[user]?.sessions[session] = nil
        watchers.watched[user]?.unchecked.remove(session)
        watchers.watched[user]?.guessing.remove(session)
        guard watchers.watched[user]?.sessions.isEmpty == true else { return }
        sendWant(user, isWanted: false, into: &actions)
        watchers.watched[user] = nil
        watchers.visibilityRequests[user] = nil
    }

    private func sendWant(_ user: Address, isWanted: Bool, into actions: inout [ShardAction]) {
        guard let slot = watchers.watched[user]?.slot else { return }
        let want = PresenceMessage.want(slot: slot, user: user, shard: .shard(shard), isWanted: isWanted)
        actions.append(.send(node, .presence(want)))
    }

    /// Handles a presence report that another shard of this node received from an owner.
    mutating func handed(
        _ report: PresenceMessage.Report, source: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let index = watchers.watched.index(forKey: report.user) else { return }
        if watchers.watched.values[index].report?.rule != report.rule {
            watchers.watched.values[index].permissions = [:]
            watchers.watched.values[index].unchecked = []
            watchers.visibilityRequests[report.user] = nil
        }
        watchers.watched.values[index].report = report
        watchers.watched.values[index].source = source
        watchers.unshown[report.user] = watchers.watched.values[index].sessions.keys.sorted()[...]
        showMore(now: now, into: &actions)
    }

    /// Updates some of the waiting sessions. The rest follows a moment later.
    mutating func showMore(now: Instant, into actions: inout [ShardAction]) {
        var left = PresenceWatchers.shownAtOnce
        while left > 0, let (user, tokens) = watchers.unshown.elements.first {
            show(user, to: tokens.prefix(left), now: now, into: &actions)
            watchers.unshown[user] = tokens.count > left ? tokens.dropFirst(left) : nil
            left -= tokens.count
        }
        watchers.nextShowing = watchers.unshown.isEmpty ? .distantFuture : now + PresenceWatchers.showingPause
    }

    /// Updates sessions with a user's presence, if they may see it and do not know it yet.
    private mutating func show(
        _ user: Address, to tokens: some Sequence<GatewayToken>, now: Instant, into actions: inout [ShardAction]
    ) {
        // Field by field: otherwise the table of all watchers would be copied for each of them.
        guard let index = watchers.watched.index(forKey: user), let report = watchers.watched.values[index].report
        else {
            return
        }
        for token in tokens {
            guard let watcher = sessions[token]?.machine.user,
                let shown = watchers.watched.values[index].sessions[token]
            else { continue }
            if watchers.watched.values[index].guessing.remove(token) != nil,
                report.rule != PresenceMessage.Report.ruleOfUnusedName
            {
                watchers.guessLimit?.giveBack(watcher)
            }
            var state: WatchedState
            if report.rule == nil || report.state == .unknown {
                state = report.state
            } else if let isAllowed = watchers.watched.values[index].permissions[watcher] {
                state = isAllowed ? report.state : .unknown
            } else {
                watchers.watched.values[index].unchecked.insert(token)
                continue
            }
            watchers.watched.values[index].unchecked.remove(token)
            state = state.shown(sharesReads: sessions[token]?.privacy.settings.sharesReads == true)
            guard shown != state else { continue }
            watchers.watched.values[index].sessions[token] = state
            actions.append(.frame(token, state.frame(of: user)))
        }
        let isUnchecked = !watchers.watched.values[index].unchecked.isEmpty
        if isUnchecked, watchers.visibilityRequests[user] == nil { requestVisibility(user, now: now, into: &actions) }
    }

    // MARK: Permissions

    private mutating func requestVisibility(_ user: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let ring, let watched = watchers.watched[user], watched.report?.rule != nil, let source = watched.source,
            !watched.unchecked.isEmpty
        else {
            watchers.visibilityRequests[user] = nil
            return
        }
        watchers.visibilityRequests[user] = now + PresenceWatchers.retryInterval
        let names = Set(watched.unchecked.compactMap { sessions[$0]?.machine.user }).sorted()
        for start in stride(from: 0, to: names.count, by: Limits.presenceBatchMax) {
            let part = Array(names[start..<min(start + Limits.presenceBatchMax, names.count)])
            let askVisibility = PresenceMessage.askVisibility(
                slot: watched.slot, version: ring.version(of: watched.slot), token: .shard(shard), user: user,
                watchers: part)
            actions.append(.send(source, .presence(askVisibility)))
        }
    }

    /// Handles an owner's answer on who may see a user's presence.
    mutating func visibility(
        _ user: Address, rule: UInt64, _ permissions: [PresenceMessage.Visibility], now: Instant,
        into actions: inout [ShardAction]
    ) {
        // The rule has changed. The new rule comes with the next report.
        guard let index = watchers.watched.index(forKey: user), watchers.watched.values[index].report?.rule == rule
        else {
            return
        }
        for permission in permissions {
            watchers.watched.values[index].permissions[permission.watcher] = permission.isAllowed
        }
        watchers.visibilityRequests[user] = nil
        show(user, to: watchers.watched.values[index].unchecked.sorted(), now: now, into: &actions)
        watchers.watched.values[index].forgetPermissions { sessions[$0]?.machine.user }
    }

    /// Repeats unanswered questions on who may see a person.
    mutating func tickVisibilityRequests(now: Instant, into actions: inout [ShardAction]) {
        for user in watchers.visibilityRequests.keys.sorted() {
            guard let time = watchers.visibilityRequests[user], now >= time else { continue }
            requestVisibility(user, now: now, into: &actions)
        }
    }

    // MARK: Last seen

    /// The wall clock at a given time, according to the latest client input.
    private func wallTime(at time: Instant) -> WallTime {
        WallTime(clamping: wallOrigin &+ time.nanoseconds / 1_000_000)
    }

    /// Reports to owners when devices were last active: when a session begins, every minute, and when it ends.
    mutating func reportLastSeen(now: Instant, into actions: inout [ShardAction]) {
        var due = Array(watchers.fresh.prefix(LastSeen.portion))
        watchers.fresh.removeFirst(due.count)
        while due.count < LastSeen.portion, let next = watchers.seenNext.first, next.at <= now {
            due.append(next.session)
            watchers.seenNext.removeFirst()
        }
        watchers.nextSeenReport = due.count == LastSeen.portion ? now + Sweep.pause : .distantFuture
        var seen: [Slot: [PresenceMessage.Seen]] = [:]
        for token in due {
            guard let session = sessions[token], let slot = session.subscription?.slot,
                let user = session.machine.user, session.machine.isAuthenticated
            else { continue }
            watchers.seenNext.append((token, now + LastSeen.logInterval))
            let time = wallTime(at: session.machine.lastReceivedAt)
            seen[slot, default: []].append(.init(user: user, at: time))
        }
        for slot in seen.keys.sorted() {
            reportLastSeen(seen[slot] ?? [], of: slot, into: &actions)
        }
    }

    /// Reports when the device of a closed session was last active.
    func reportLastSeen(_ session: GatewaySession, into actions: inout [ShardAction]) {
        guard let user = session.machine.user, let slot = session.subscription?.slot else { return }
        let time = wallTime(at: session.machine.lastReceivedAt)
        reportLastSeen([.init(user: user, at: time)], of: slot, into: &actions)
    }

    private func reportLastSeen(_ seen: [PresenceMessage.Seen], of slot: Slot, into actions: inout [ShardAction]) {
        guard let ring else { return }
        for start in stride(from: 0, to: seen.count, by: Limits.presenceBatchMax) {
            let part = Array(seen[start..<min(start + Limits.presenceBatchMax, seen.count)])
            let message = PresenceMessage.seen(slot: slot, version: ring.version(of: slot), part)
            for owner in ring.owners(of: slot) { actions.append(.send(owner, .presence(message))) }
        }
    }

    /// Handles an owner's session audit: tells it to forget the sessions that are over.
    func auditSessions(_ calls: [PresenceMessage.AuditedSession], by owner: NodeID, into actions: inout [ShardAction]) {
        for call in calls where ring?.contains(call.slot) == true {
            _ = isKnown(call.session, slot: call.slot, owner: owner, into: &actions)
        }
    }
}
