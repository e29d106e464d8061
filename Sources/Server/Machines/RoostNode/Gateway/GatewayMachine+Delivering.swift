import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

extension GatewayMachine {
    // MARK: Subscribing

    mutating func subscribe(
        _ token: GatewayToken, user: Address, device: DeviceID, window: Int, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let ring, let index = sessions.index(forKey: token) else { return }
        let slot = slot(of: user, in: ring)
        sessions.values[index].subscription = GatewaySession.Subscribed(
            slot: slot, sessionNumber: SessionNumber(startedAt: wallTime),
            pusher: routes(in: ring).preferredPlace(of: slot),
            retryAt: now + GatewayMachine.retryInterval, deadline: now + GatewayMachine.operationDeadline)
        unsubscribedSessions[token] = ()
        lastSeen.add(token)
        for owner in ring.owners(of: slot) { sendSubscribe(token, to: owner, into: &actions) }
    }

    func sendSubscribe(_ token: GatewayToken, to owner: NodeID, into actions: inout [ShardAction]) {
        guard let session = sessions[token], let subscribed = session.subscription, let user = session.machine.user,
            let ring, let place = ring.owners(of: subscribed.slot).firstIndex(of: owner)
        else { return }
        let resume = session.machine.resumePoints.map {
            ReplicaRequest.Subscribe.Point(key: $0.key, released: $0.released)
        }
        let subscribe = ReplicaRequest.Subscribe(
            session: token, sessionNumber: subscribed.sessionNumber, user: user, device: session.machine.device,
            mode: place == subscribed.pusher ? .full : .numbers, window: UInt32(session.machine.window),
            resume: resume, sharesReads: session.privacy.settings.sharesReads, wallTime: wallTime,
            tokenMark: session.tokenMark)
        let request = ReplicaRequest(
            slot: subscribed.slot, version: ring.version(of: subscribed.slot), kind: .subscribe(subscribe))
        actions.append(.send(owner, .request(request)))
    }

    mutating func subscribed(
        _ token: GatewayToken, by owner: NodeID, _ backlog: [GatewayReply.Backlog], now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let index = sessions.index(forKey: token), var subscribed = sessions.values[index].subscription, let ring
        else { return }
        let owners = ring.owners(of: subscribed.slot)
        guard let place = owners.firstIndex(of: owner) else { return }
        let wasLive = subscribed.isLive
        subscribed.answered |= 1 << UInt8(place)
        subscribed.unconfirmed &= ~(1 << UInt8(place))
        for entry in backlog {
            if var merged = subscribed.backlog[entry.key] {
                repair(&merged, with: entry)
                subscribed.backlog[entry.key] = merged
            } else {
                subscribed.backlog[entry.key] = .init(
                    key: entry.key, sender: entry.sender, watermark: entry.watermark, top: entry.top)
            }
        }
        let isLive = wasLive || owners.isQuorum(subscribed.answered)
        subscribed.isLive = isLive
        let merged = subscribed.backlog.values.sorted { $0.key < $1.key }
        let earlyPushes = isLive ? exchange(&subscribed.earlyPushes, with: []) : []
        if isLive { subscribed.backlog = [:] }
        sessions.values[index].subscription = subscribed
        if (0..<owners.count).allSatisfy(subscribed.isTaken) { unsubscribedSessions.removeValue(forKey: token) }
        guard isLive else { return }
        step(token, now: now, into: &actions) { machine, output in
            if wasLive {
                machine.backlogGrew(merged, into: &output)
            } else {
                machine.backlogKnown(merged, now: now, into: &output)
            }
        }
        for push in earlyPushes { pushed(token, push, by: owner, now: now, into: &actions) }
        for entry in backlog {
            guard let index = sessions.index(forKey: token) else { return }
            let stored = sessions.values[index].machine.storedUpTo(entry.key)
            guard stored > entry.watermark else { continue }
            repairWatermark(entry.key, of: token, sender: entry.sender, upTo: stored, at: owner, into: &actions)
        }
    }

    /// Tells an owner that missed acks how far the device has stored a stream.
    private func repairWatermark(
        _ key: StreamKey, of session: GatewayToken, sender: Address?, upTo: StreamNumber, at owner: NodeID,
        into actions: inout [ShardAction]
    ) {
        guard let machine = sessions[session]?.machine, let user = machine.user, let sender, let ring else { return }
        let slot = sessions[session]?.subscription?.slot ?? slot(of: user, in: ring)
        let acknowledge = ReplicaRequest.Acknowledge(
            user: user, by: .device(machine.device), key: key, sender: sender, upTo: upTo)
        let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: .acknowledge(acknowledge))
        actions.append(.send(owner, .request(request)))
    }

    /// A message that only a minority of the old home had can reach the new one after the subscription's backlog.
    private func repeatAck(of push: GatewayReply.Push, by token: GatewayToken, into actions: inout [ShardAction]) {
        guard let session = sessions[token], let slot = session.subscription?.slot, let ring,
            case let stored = session.machine.storedUpTo(push.key), stored >= push.number
        else { return }
        for owner in ring.owners(of: slot) {
            repairWatermark(push.key, of: token, sender: push.sender, upTo: stored, at: owner, into: &actions)
        }
    }

    private func repair(_ merged: inout SessionMachine.BacklogStream, with entry: GatewayReply.Backlog) {
        merged.watermark = max(merged.watermark, entry.watermark)
        merged.top = max(merged.top, entry.top)
    }

    /// Handles an owner's report of another session of the same device. If the owner had accepted this session before,
    /// a newer one has replaced it. Otherwise the other session is probably older, perhaps of a dead gateway. A session
    /// that has just begun then outbids it, because the latest connection is the one in use.
    mutating func superseded(
        _ token: GatewayToken, by owner: NodeID, sessionNumber: SessionNumber, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let index = sessions.index(forKey: token), let subscribed = sessions.values[index].subscription, let ring
        else { return }
        let owners = ring.owners(of: subscribed.slot)
        guard sessionNumber >= subscribed.sessionNumber, let place = owners.firstIndex(of: owner) else { return }
        // The other session may have ended long ago, with a clock that was ahead and a subscription that was delayed.
        // Its end then follows on the same link, so the owner is asked once more.
        if subscribed.isTaken(by: place) { return subscribeAgain(token, at: place, now: now, into: &actions) }
        if subscribed.answered & 1 << UInt8(place) != 0 {
            step(token, now: now, into: &actions) { machine, output in
                machine.expel(
                    .sessionReplaced, .init(.sessionReplaced, "this device opened another connection"), into: &output)
            }
            return
        }
        // The owner has not been asked under the new ring yet. So it knows the session from before, as above.
        if subscribed.isLive, subscribed.unsent & 1 << UInt8(place) != 0 {
            sessions.values[index].subscription?.answered |= 1 << UInt8(place)
            return subscribeAgain(token, at: place, now: now, into: &actions)
        }
        // By now the client may have left unnoticed and opened the other session. If it has not, it connects again.
        guard now + GatewayMachine.operationDeadline < subscribed.deadline + GatewayMachine.retryInterval else {
            return step(token, now: now, into: &actions) { machine, output in
                let text = "this device may have another connection: connect again"
                machine.expel(.unavailable, .init(.unavailable, text), into: &output)
            }
        }
        sessions.values[index].subscription?.sessionNumber = sessionNumber.next
        for owner in owners { sendSubscribe(token, to: owner, into: &actions) }
    }

    // MARK: Delivering

    /// Whether the session exists. If not, tells the replica to stop pushing to it. The ring must have the slot.
    func isKnown(
        _ token: GatewayToken, slot: Slot, owner: NodeID, into actions: inout [ShardAction]
    ) -> Bool {
        if sessions.index(forKey: token) != nil { return true }
        forget(token, slot: slot, at: owner, into: &actions)
        return false
    }

    private func forget(_ token: GatewayToken, slot: Slot, at owner: NodeID, into actions: inout [ShardAction]) {
        guard let ring else { return }
        let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: .forget(session: token))
        actions.append(.send(owner, .request(request)))
    }

    mutating func pushed(
        _ token: GatewayToken, _ push: GatewayReply.Push, by owner: NodeID, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let index = sessions.index(forKey: token) else {
            return forget(token, slot: push.slot, at: owner, into: &actions)
        }
        guard sessions.values[index].isLive else { return sessions.values[index].keepEarly(push) }
        if sessions.values[index].hasMoved { repeatAck(of: push, by: token, into: &actions) }
        if isWithheld(push.body, sentAt: push.sentAt, now: now) {
            return announced(
                token, slot: push.slot, key: push.key, sender: push.sender, number: push.number,
                watermark: push.watermark, by: owner, now: now, into: &actions)
        }
        let message = ServerFrame.Message(
            from: push.sender, key: push.key, number: push.number, content: MessageContent(bytes: push.body),
            lostFrom: push.lostFrom, sentAt: push.sentAt)
        step(token, now: now, into: &actions) { machine, output in
            machine.pushed(message, watermark: push.watermark, now: now, into: &output)
        }
    }

    mutating func announced(
        _ token: GatewayToken, slot: Slot, key: StreamKey, sender: Address, number: StreamNumber,
        watermark: StreamNumber, by owner: NodeID, now: Instant, into actions: inout [ShardAction]
    ) {
        guard isKnown(token, slot: slot, owner: owner, into: &actions) else { return }
        step(token, now: now, into: &actions) { machine, _ in
            machine.announced(key, from: sender, number: number, watermark: watermark)
        }
    }

    // MARK: Fetching

    /// Gives the session what the owners have answered, or a failure if they are not a majority.
    mutating func fetched(
        _ key: StreamKey, from: StreamNumber, for session: GatewayToken, _ answers: Answers, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let owners = answers.owners, answers.isQuorum({ _ in true }) else {
            return step(session, now: now, into: &actions) { machine, _ in machine.fetchFailed(key, now: now) }
        }
        let answer = answers.accepted.map(\.answer).fetched(of: key)
        // An owner announced a message that the device stored long ago, because it missed the ack.
        for owner in owners where answer.watermark >= from {
            repairWatermark(key, of: session, sender: answer.sender, upTo: answer.watermark, at: owner, into: &actions)
        }
        let shown = answer.messages.prefix { !isWithheld($0.body, sentAt: $0.sentAt, now: now) }
        let isUnfillable =
            answers.silent.isEmpty && !answer.isDamaged && !answer.continues(at: from)
            || shown.isEmpty && !answer.messages.isEmpty
        let frames = shown.compactMap { message in
            answer.sender.map {
                ServerFrame.Message(
                    from: $0, key: key, number: message.number, content: MessageContent(bytes: message.body),
                    lostFrom: message.lostFrom, sentAt: message.sentAt)
            }
        }
        step(session, now: now, into: &actions) { machine, output in
            machine.fetched(key, frames, watermark: answer.watermark, now: now, into: &output)
            if isUnfillable { machine.gapIsUnfillable(key, into: &output) }
        }
    }

    // MARK: Subscribing again

    /// Subscribes a session again at an owner that may have forgotten it, and retries until the owner answers. An owner
    /// that is repairing the slot does not answer, and one with a different ring may not.
    mutating func subscribeAgain(
        _ token: GatewayToken, at place: Int, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring, let index = sessions.index(forKey: token), let subscribed = sessions.values[index].subscription
        else { return }
        unconfirm(token, at: place)
        let soon = now + GatewayMachine.retryInterval
        sessions.values[index].subscription?.retryAt =
            subscribed.retryAt > now ? min(subscribed.retryAt, soon) : soon
        sendSubscribe(token, to: ring.owners(of: subscribed.slot)[place], into: &actions)
    }

    /// Notes that an owner may have forgotten the session. The next retry asks it again.
    mutating func unconfirm(_ token: GatewayToken, at place: Int) {
        sessions[token]?.subscription?.unconfirmed |= 1 << UInt8(place)
        unsubscribedSessions[token] = ()
    }
}

extension GatewayReply.Fetched {
    /// Whether the answer has this message, or says that it is lost or already stored.
    func continues(at number: StreamNumber) -> Bool {
        watermark >= number || messages.contains { $0.number == number || $0.lostFrom > 0 && $0.lostFrom <= number }
    }
}
