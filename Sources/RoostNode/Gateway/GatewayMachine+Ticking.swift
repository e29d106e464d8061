import OrderedCollections
import RoostCore
import RoostRing
import RoostSession

extension GatewayMachine {
    /// How often overdue operations are checked.
    static let tickInterval = TimeSpan.milliseconds(100)
    /// How often the deadlines of all sessions are checked.
    static let sessionTickInterval = TimeSpan.seconds(1)

    /// Whether any operation is in progress that may time out.
    var isBusy: Bool {
        !replications.isEmpty || !questions.isEmpty || !fetches.isEmpty || !sessionsWithGaps.isEmpty
            || !unsubscribedSessions.isEmpty || registers.isBusy || !mailboxOperations.isEmpty
    }

    /// Retries what has not been answered, and fails what is past its deadline.
    mutating func tick(now: Instant, into actions: inout [ShardAction]) {
        tickReplications(now: now, into: &actions)
        tickQuestions(now: now, into: &actions)
        tickFetches(now: now, into: &actions)
        tickSubscriptions(now: now, into: &actions)
        tickGaps(now: now, into: &actions)
        tickRegisters(now: now, into: &actions)
        tickMailboxes(now: now, into: &actions)
    }

    /// Starts the regular work for all sessions.
    mutating func tickSessions(now: Instant, into actions: inout [ShardAction]) {
        tickReceipts(now: now, into: &actions)
        sessionSweep.begin(now: now)
        watchers.nextSeenReport = now
    }

    /// When to call `sweepSessions` next.
    var nextSweep: Instant { min(sessionSweep.nextDeadline, watchers.nextSeenReport) }

    /// Checks the deadlines and reports the activity of the next portion of sessions, if that is due.
    mutating func sweepSessions(now: Instant, into actions: inout [ShardAction]) {
        for token in sessionSweep.take(from: sessions.keys, now: now) {
            step(token, now: now, into: &actions) { machine, output in machine.tick(now: now, into: &output) }
        }
        if now >= watchers.nextSeenReport { reportLastSeen(now: now, into: &actions) }
    }

    private mutating func tickReplications(now: Instant, into actions: inout [ShardAction]) {
        for token in Array(replications.keys) {
            guard let operation = replications[token] else { continue }
            if now >= operation.deadline {
                replications.removeValue(forKey: token)
                let stored = "\(operation.durable.nonzeroBitCount) of \(operation.owners.count) nodes"
                let text = "only \(stored) stored the message in time: resend it as a retry"
                failed(operation.key, session: operation.session, now: now, text, into: &actions)
            } else if now >= operation.retryAt {
                replications[token]?.retryAt = now + GatewayMachine.retryInterval
                for (place, owner) in operation.owners.enumerated()
                where (operation.durable | operation.refused) & 1 << UInt8(place) == 0 {
                    retrySubscription(token, owner: owner, into: &actions)
                }
            }
        }
    }

    private mutating func tickQuestions(now: Instant, into actions: inout [ShardAction]) {
        for token in Array(questions.keys) {
            guard let operation = questions[token] else { continue }
            if now >= operation.deadline {
                questions.removeValue(forKey: token)
                let answered = "\(operation.answered.nonzeroBitCount) of \(operation.owners.count) nodes"
                let text = "only \(answered) answered in time: try again"
                failed(operation.purpose, session: operation.session, text, now: now, into: &actions)
            } else if now >= operation.retryAt {
                questions[token]?.retryAt = now + GatewayMachine.retryInterval
                for (place, owner) in operation.owners.enumerated()
                where operation.answered & 1 << UInt8(place) == 0 {
                    actions.append(.send(owner, .request(operation.request)))
                }
            }
        }
    }

    private mutating func tickFetches(now: Instant, into actions: inout [ShardAction]) {
        for token in Array(fetches.keys) {
            guard let operation = fetches[token], now >= operation.deadline else { continue }
            finishFetch(token, now: now, into: &actions)
        }
    }

    private mutating func tickSubscriptions(now: Instant, into actions: inout [ShardAction]) {
        guard let ring else { return }
        for token in Array(unsubscribedSessions) {
            guard let index = sessions.index(forKey: token), let subscribed = sessions.values[index].subscription else {
                unsubscribedSessions.remove(token)
                continue
            }
            guard now >= subscribed.retryAt else { continue }
            let owners = ring.owners(of: subscribed.slot)
            let isLive = subscribed.isLive
            if !isLive, now >= subscribed.deadline {
                step(token, now: now, into: &actions) { machine, output in
                    machine.expel(
                        .unavailable,
                        .init(.unavailable, "this node cannot reach your mailbox: connect to another node"),
                        into: &output)
                }
                continue
            }
            // An owner that stays away is asked again when its link returns, and occasionally before that.
            let pause = isLive ? GatewayMachine.operationDeadline : GatewayMachine.retryInterval
            sessions.values[index].subscription?.retryAt = now + pause
            for (place, owner) in owners.enumerated() where !subscribed.isTaken(by: place) {
                sendSubscribe(token, to: owner, into: &actions)
            }
        }
    }

    private mutating func tickGaps(now: Instant, into actions: inout [ShardAction]) {
        for token in Array(sessionsWithGaps) {
            step(token, now: now, into: &actions) { machine, output in machine.repairGaps(now: now, into: &output) }
            if sessions[token]?.machine.hasGap != true { sessionsWithGaps.remove(token) }
        }
    }
}
