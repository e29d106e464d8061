import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

extension ReplicaMachine {
    /// Maximum number of bodies that one read of the log fetches for a session.
    static let readAheadMessages = 32

    // MARK: Subscribing

    mutating func subscribe(
        _ request: ReplicaRequest.Subscribe, slot: Slot, from gateway: NodeID, into actions: inout [ShardAction]
    ) {
        let index = enter(request.user, of: slot)
        var entry = entries.values[index]
        // The session was accepted before the account's change reached its gateway.
        if let kind = entry.mailbox.isFormer(request.device) ? .deviceRemoved : entry.accountState.farewell {
            actions.append(.send(gateway, .reply(GatewayReply(token: request.session, kind: kind))))
            return
        }
        // Removed from the list and appended again later, so that the mailbox is not copied below.
        var subscription = Subscription(
            gateway: gateway, session: request.session, sessionNumber: request.sessionNumber, device: request.device,
            mode: request.mode, window: Int(request.window), tokenMark: request.tokenMark)
        if let index = entry.subscriptions.firstIndex(where: { $0.device == request.device }) {
            let current = entry.subscriptions[index]
            let isSame = current.gateway == gateway && current.session == request.session
            guard isSame || request.sessionNumber > current.sessionNumber else {
                let kind = GatewayReply.Kind.superseded(bySessionNumber: current.sessionNumber)
                actions.append(.send(gateway, .reply(GatewayReply(token: request.session, kind: kind))))
                return
            }
            if !isSame {
                sessionUsers.removeValue(forKey: SessionName(node: current.gateway, session: current.session))
                let kind = GatewayReply.Kind.superseded(bySessionNumber: request.sessionNumber)
                actions.append(.send(current.gateway, .reply(GatewayReply(token: current.session, kind: kind))))
            }
            entry.subscriptions.remove(at: index)
        }
        for point in request.resume {
            let watermark = entry.mailbox.streams[point.key]?.watermark(of: request.device) ?? 0
            guard point.released > watermark else { continue }
            subscription.flows[point.key] = .init(pushed: point.released, acknowledged: watermark)
            subscription.outstanding.add(messages: watermark.distance(to: point.released), bytes: 0)
        }
        entry.mailbox.subscribed(request.device, freed: &freed)
        entry.subscriptions.append(subscription)
        let backlog = entry.mailbox.backlog(of: request.device).map { $1.backlog($0, of: request.device) }
        // A session's number is the time when it began. The gateway may die before it reports when the device was last
        // active.
        if entry.lastSeen.merge(request.sessionNumber.startedAt) { presence.unlogged[request.user] = () }
        entries[request.user] = entry
        presenceMayHaveChanged(of: request.user)
        note(.connected(request.device), of: request.user)
        sessionUsers[SessionName(node: gateway, session: request.session)] = request.user
        actions.append(.send(gateway, .reply(GatewayReply(token: request.session, kind: .subscribed(backlog)))))
        // An earlier hint may have been lost, and the gateway does not say whether it hides the user.
        if entry.presence != nil {
            reply(
                .settingsChanged(sharesReads: entry.sharesReads, isOpen: entry.isOpen), token: request.session,
                to: gateway, into: &actions)
        }
        // The token may have changed after the gateway checked it.
        if let account = storedAccount(of: request.user) {
            reportChangedToken(to: subscription, account, into: &actions)
        }
        if entry.mailbox.devices.count > 1 {
            // An earlier notice of other devices may have been lost. An owner that missed the replacement of a device
            // knows more than an account can have.
            let kind = GatewayReply.Kind.devicesChanged(count: min(entry.mailbox.devices.count, Limits.devicesMax))
            actions.append(.send(gateway, .reply(GatewayReply(token: request.session, kind: kind))))
        }
        guard request.mode == .full else { return }
        sendSeen(of: backlog, by: request.user, request, slot: slot, to: gateway, into: &actions)
        sendReceipts(
            of: request.user, to: request.device, wallTime: request.wallTime, slot: slot, into: &actions
        )
        pump(entry: index, subscription: entry.subscriptions.count - 1, into: &actions)
    }

    /// Tells a session if the token that it logged in with is no longer valid for its device.
    func reportChangedToken(to subscription: Subscription, _ account: Account, into actions: inout [ShardAction]) {
        guard let mark = account.tokenMark(of: subscription.device), mark != subscription.tokenMark else { return }
        reply(.tokenChanged, token: subscription.session, to: subscription.gateway, into: &actions)
    }

    mutating func unsubscribe(user: Address, session: GatewayToken, gateway: NodeID) {
        sessionUsers.removeValue(forKey: SessionName(node: gateway, session: session))
        guard let index = entries.index(forKey: user) else { return }
        entries.values[index].subscriptions.removeAll { $0.gateway == gateway && $0.session == session }
        presenceMayHaveChanged(of: user)
        note(.disconnected, of: user)
    }

    /// Removes a session that its gateway does not know any more.
    mutating func forget(session: GatewayToken, gateway: NodeID) {
        guard let user = sessionUsers[SessionName(node: gateway, session: session)] else { return }
        unsubscribe(user: user, session: session, gateway: gateway)
    }

    /// Removes all sessions of a node that has restarted.
    mutating func forgetSessions(of gateway: NodeID, now: Instant) {
        loads.dropMessages(from: gateway)
        for name in sessionUsers.keys where name.node == gateway { endedSessions.append(name, now: now) }
        forgetEndedSessions(now: now)
    }

    mutating func forgetEndedSessions(now: Instant) {
        for name in endedSessions.take(now: now) { forget(session: name.session, gateway: name.node) }
    }

    // MARK: Pushing

    /// Pushes messages while the log writes them. Only `sent` promises that they are on disk.
    mutating func pushUnsynced(
        _ batch: ReplicaRequest.Replicate, appended: [Int], at entry: Int, into actions: inout [ShardAction]
    ) {
        for index in entries.values[entry].subscriptions.indices {
            pump(entry: entry, subscription: index, fresh: (batch, appended), into: &actions)
        }
    }

    /// Removes a message that the log refused.
    mutating func withdraw(_ key: StreamKey, number: StreamNumber, from user: Address) {
        guard let entry = entries.index(forKey: user) else { return }
        entries.values[entry].mailbox.withdraw(key, number: number)
        let last = entries.values[entry].mailbox.lastArrival
        for index in entries.values[entry].subscriptions.indices
        where entries.values[entry].subscriptions[index].cursor > last {
            entries.values[entry].subscriptions[index].cursor = last
        }
    }

    /// Handles durable messages: pushes those that had to wait, or announces their numbers.
    mutating func notifySessions(
        of batch: ReplicaRequest.Replicate, appended: [Int], at entry: Int, into actions: inout [ShardAction]
    ) {
        if entries.values[entry].mailbox.consent.holdsBack(batch.sender) {
            return announceRequest(of: batch, appended: appended, at: entry, into: &actions)
        }
        for index in entries.values[entry].subscriptions.indices {
            let device = entries.values[entry].subscriptions[index].device
            switch entries.values[entry].subscriptions[index].mode {
            case .full:
                pump(entry: entry, subscription: index, fresh: (batch, appended), into: &actions)
            case .numbers:
                // A session only keeps the highest number that it knows of.
                guard let number = appended.lazy.map({ batch.messages[$0].number }).max() else { continue }
                let message = AnnouncementQueue.Entry(
                    user: batch.recipient, device: device, key: batch.key, number: number)
                if !announcements.add(message, isOfGroup: batch.sender.isGroup) { announce(message, into: &actions) }
            }
        }
    }

    /// Announces the messages whose acks have not arrived in time.
    mutating func announceOverdue(into actions: inout [ShardAction]) {
        for message in announcements.tick() { announce(message, into: &actions) }
    }

    private mutating func announce(_ message: AnnouncementQueue.Entry, into actions: inout [ShardAction]) {
        guard let entry = entries.index(forKey: message.user),
            let stream = entries.values[entry].mailbox.streams.index(forKey: message.key)
        else { return }
        let watermark = entries.values[entry].mailbox.streams.values[stream].watermark(of: message.device)
        guard message.number > watermark, Mailbox.isFor(message.device, message.key) else { return }
        let sender = entries.values[entry].mailbox.streams.values[stream].sender
        // A new owner of the slot does not know yet who may write. Among the owners that know, one has the message.
        guard entries.values[entry].presence != nil, !entries.values[entry].mailbox.consent.holdsBack(sender),
            let subscription = entries.values[entry].subscriptions.first(where: { $0.device == message.device })
        else { return }
        let kind = GatewayReply.Kind.announce(
            slot: entries.values[entry].slot, key: message.key, sender: sender, number: message.number,
            watermark: watermark)
        reply(kind, token: subscription.session, to: subscription.gateway, into: &actions)
    }

    /// Pushes the next messages for a device, in order of arrival, while its window is open. Bodies that are not in
    /// memory are read from the log first, and the push continues when they arrive.
    mutating func pump(
        entry: Int, subscription index: Int, fresh: (batch: ReplicaRequest.Replicate, appended: [Int])? = nil,
        into actions: inout [ShardAction]
    ) {
        guard entries.values[entry].subscriptions[index].mode == .full else { return }
        let device = entries.values[entry].subscriptions[index].device
        let window = entries.values[entry].subscriptions[index].window
        var wanted: [PushItem] = []
        var wantedBytes = 0
        while true {
            // Field by field: a copy of the subscription would retain everything it holds, for every message.
            guard !entries.values[entry].subscriptions[index].isReading,
                entries.values[entry].subscriptions[index].outstanding.messages + wanted.count < window,
                entries.values[entry].subscriptions[index].outstanding.bytes + wantedBytes < Limits.windowBytesMax,
                wanted.count < ReplicaMachine.readAheadMessages,
                let due = entries.values[entry].mailbox.next(
                    after: entries.values[entry].subscriptions[index].cursor, for: device)
            else { break }
            if entries.values[entry].subscriptions[index].isBehindGap(due) {
                entries.values[entry].subscriptions[index].cursor = due.arrival
                continue
            }
            let body = wanted.isEmpty ? ReplicaMachine.body(of: due.message, due.key, in: fresh) : nil
            // The log cannot read this message yet, and nothing may overtake it.
            guard body != nil || due.message.location != nil else { break }
            entries.values[entry].subscriptions[index].cursor = due.arrival
            if let body {
                push(due, body: body, entry: entry, subscription: index, into: &actions)
            } else {
                let pushed = entries.values[entry].subscriptions[index].flows[due.key]?.pushed ?? 0
                if due.message.number > pushed {
                    wanted.append(PushItem(key: due.key, sender: due.sender, message: due.message))
                    wantedBytes += Int(due.message.bodyBytes)
                }
            }
        }
        guard !wanted.isEmpty else { return }
        entries.values[entry].subscriptions[index].isReading = true
        let number = entries.values[entry].subscriptions[index].sessionNumber
        let user = entries.keys[entry]
        read(
            places(of: wanted.map(\.message), for: user),
            for: .push(user: user, device: device, sessionNumber: number, wanted), into: &actions)
    }

    private static func body(
        of message: PendingMessage, _ key: StreamKey,
        in fresh: (batch: ReplicaRequest.Replicate, appended: [Int])?
    ) -> [UInt8]? {
        guard let fresh, fresh.batch.key == key else { return nil }
        for place in fresh.appended where fresh.batch.messages[place].number == message.number {
            return fresh.batch.messages[place].body
        }
        return nil
    }

    private mutating func push(
        _ due: Mailbox.DueMessage, body: [UInt8], entry: Int, subscription index: Int, into actions: inout [ShardAction]
    ) {
        guard
            entries.values[entry].subscriptions[index].push(
                due.key, number: due.message.number, bytes: body.count)
        else { return }
        let gateway = entries.values[entry].subscriptions[index].gateway
        let session = entries.values[entry].subscriptions[index].session
        let push = GatewayReply.Push(
            slot: entries.values[entry].slot, key: due.key, sender: due.sender, number: due.message.number,
            watermark: due.watermark, lostFrom: due.lostFrom, sentAt: due.message.sentAt, body: body)
        actions.append(.send(gateway, .reply(GatewayReply(token: session, kind: .push(push)))))
    }

    /// Handles a device's fetch of a message that this replica lacks: other streams get the window.
    mutating func noteGap(_ fetch: ReplicaRequest.Fetch, into actions: inout [ShardAction]) {
        guard let entry = entries.index(forKey: fetch.user),
            let index = entries.values[entry].subscriptions.firstIndex(where: { $0.device == fetch.device })
        else { return }
        entries.values[entry].subscriptions[index].noteGap(in: fetch.key, at: fetch.from)
        pump(entry: entry, subscription: index, into: &actions)
    }

    /// Handles the bodies that ``pump(entry:subscription:fresh:into:)`` asked for.
    mutating func readForPush(
        user: Address, device: DeviceID, sessionNumber: SessionNumber, _ items: [PushItem],
        bodies: [[UInt8]?], into actions: inout [ShardAction]
    ) {
        guard let entry = entries.index(forKey: user),
            let index = entries.values[entry].subscriptions.firstIndex(where: {
                $0.device == device && $0.sessionNumber == sessionNumber && $0.isReading
            })
        else { return }
        entries.values[entry].subscriptions[index].isReading = false
        for (item, body) in zip(items, bodies) {
            guard let due = entries.values[entry].mailbox.due(item.message, item.key, for: device),
                !entries.values[entry].subscriptions[index].isBehindGap(due)
            else { continue }
            if let body {
                push(due, body: body, entry: entry, subscription: index, into: &actions)
            } else {
                // Unreadable here: the gateway notices the gap and reads the message from another replica.
                let subscription = entries.values[entry].subscriptions[index]
                let kind = GatewayReply.Kind.announce(
                    slot: entries.values[entry].slot, key: item.key, sender: item.sender, number: item.message.number,
                    watermark: due.watermark)
                actions.append(
                    .send(subscription.gateway, .reply(GatewayReply(token: subscription.session, kind: kind))))
            }
        }
        pump(entry: entry, subscription: index, into: &actions)
    }

    /// Answers a fetch with the bodies read from the log, leaving out unreadable ones.
    func readForFetch(
        gateway: NodeID, token: GatewayToken, user: Address, device: DeviceID?, _ answer: GatewayReply.Fetched,
        _ messages: [PendingMessage], bodies: [[UInt8]?], into actions: inout [ShardAction]
    ) {
        var answer = answer
        let stream = stream(answer.key, of: user)
        for (message, body) in zip(messages, bodies) {
            guard let body else {
                answer.isDamaged = true
                continue
            }
            answer.messages.append(
                .init(
                    number: message.number, lostFrom: stream?.lostFrom(before: message.number, for: device) ?? 0,
                    sentAt: message.sentAt, body: body))
        }
        actions.append(.send(gateway, .reply(GatewayReply(token: token, kind: .fetched(answer)))))
    }
}

extension InboundStream {
    /// The stream's entry in a device's backlog.
    func backlog(_ key: StreamKey, of device: DeviceID) -> GatewayReply.Backlog {
        let watermark = watermark(of: device)
        // The backlog must not wait for messages that are held back, or for the last ones if the device missed them.
        let top = isHeldBack || hasMissed(device) && pending.isEmpty ? watermark : lastReadable
        return GatewayReply.Backlog(key: key, sender: sender, watermark: watermark, top: top)
    }
}
