import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

extension ReplicaMachine {
    // MARK: Subscribing

    mutating func subscribe(
        _ request: ReplicaRequest.Subscribe, slot: Slot, from gateway: NodeID, into actions: inout [ShardAction]
    ) {
        let index: Int = enter(request.user, of: slot)
        guard
            accounts[index].subscribe(
                request, slot: slot, from: gateway, sessions: &sessions, freed: &freed, into: &actions)
        else { return }
        // A session's number is the time when it began. The gateway may die before it reports when the device was last
        // active.
        if accounts[index].lastSeen.merge(request.sessionNumber.startedAt) { activity.logLater(request.user) }
        presence.noteChange(of: request.user)
        waiting.note(.connected(request.device), of: request.user, &accounts)
        pump(entry: index, subscription: accounts[index].subscriptions.count - 1, into: &actions)
    }

    /// Removes a session. A gateway that does not know it any more names no user.
    mutating func unsubscribe(_ name: SessionName, from user: Address?) {
        let known: Address? = sessions.remove(name)
        guard let user = user ?? known, let index = accounts.index(of: user) else { return }
        accounts[index].unsubscribe(name)
        presence.noteChange(of: user)
        waiting.note(.disconnected, of: user, &accounts)
    }

    /// Removes all sessions of a node that has restarted.
    mutating func forgetSessions(of gateway: NodeID, now: Instant) {
        loads.dropMessages(from: gateway)
        sessions.end(on: gateway, now: now)
        forgetEndedSessions(now: now)
    }

    mutating func forgetEndedSessions(now: Instant) {
        for name in sessions.takeEnded(now: now) { unsubscribe(name, from: nil) }
    }

    // MARK: Pushing

    /// Pushes messages while the log writes them. Only `sent` promises that they are on disk.
    mutating func pushUnsynced(
        _ batch: ReplicaRequest.Replicate, appended: [Int], at entry: Int, into actions: inout [ShardAction]
    ) {
        for index in accounts[entry].subscriptions.indices {
            pump(entry: entry, subscription: index, fresh: (batch, appended), into: &actions)
        }
    }

    /// Handles durable messages: pushes those that had to wait, or announces their numbers.
    mutating func notifySessions(
        of batch: ReplicaRequest.Replicate, appended: [Int], at entry: Int, into actions: inout [ShardAction]
    ) {
        if accounts[entry].mailbox.consent.holdsBack(batch.sender) {
            // The recipient's devices are told only of the first message of a request.
            guard let first = appended.first,
                accounts[entry].mailbox.beginsRequest(batch.key, number: batch.messages[first].number)
            else { return }
            let kind = GatewayReply.Kind.requested(slot: accounts[entry].slot, by: batch.sender, group: nil)
            return accounts[entry].tellPushed(kind, into: &actions)
        }
        for index in accounts[entry].subscriptions.indices {
            let device = accounts[entry].subscriptions[index].device
            switch accounts[entry].subscriptions[index].mode {
            case .full:
                pump(entry: entry, subscription: index, fresh: (batch, appended), into: &actions)
            case .numbers:
                // A session only keeps the highest number that it knows of.
                guard let number = appended.lazy.map({ batch.messages[$0].number }).max() else { continue }
                let message = AnnouncementQueue.Entry(
                    user: batch.recipient, device: device, key: batch.key, number: number)
                if !announcements.add(message, isOfGroup: batch.sender.isGroup) {
                    accounts[entry].announce(message, into: &actions)
                }
            }
        }
    }

    /// Announces the messages whose acks have not arrived in time.
    mutating func announceOverdue(into actions: inout [ShardAction]) {
        for message in announcements.tick() {
            if let index = accounts.index(of: message.user) { accounts[index].announce(message, into: &actions) }
        }
    }

    /// Pushes the next messages to a session. If bodies must be read, the push continues when they arrive.
    mutating func pump(entry: Int, subscription: Int, fresh: FreshMessages? = nil, into actions: inout [ShardAction]) {
        let wanted: [Mailbox.DueMessage] = accounts[entry].pump(to: subscription, fresh: fresh, into: &actions)
        if accounts[entry].hasWithheld { losses.releaseWithheld(pushedTo: subscription, of: entry, accounts) }
        guard !wanted.isEmpty else { return }
        let user: Address = accounts[entry].address
        let reader: Subscription = accounts[entry].subscriptions[subscription]
        let purpose = ReadPurpose.push(user: user, device: reader.device, sessionNumber: reader.sessionNumber, wanted)
        readBodies(of: wanted.map(\.message), in: user, for: purpose, into: &actions)
    }
}
