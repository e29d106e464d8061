import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// Passes on what owners say to sessions.
extension GatewayMachine {
    /// Handles what an owner says to a session, or to a read or a change of a register.
    mutating func replied(_ reply: GatewayReply, from peer: NodeID, now: Instant, into actions: inout [ShardAction]) {
        let token = reply.token
        switch reply.kind {
        case .stale(let epoch):
            if token == receipts.token { receipts.refused(by: peer) }
            subscriptions.stale(token, by: peer, epoch: epoch, &sessions, view, now: now)
        case .requested(let slot, let sender, let group):
            guard isKnown(token, slot: slot, owner: peer, into: &actions),
                sessions[token]?.machine.isAuthenticated == true
            else { return }
            actions.append(.frame(token, .request(from: sender, group: group)))
        case .subscribed(let backlog):
            subscribed(token, by: peer, backlog, now: now, into: &actions)
        case .superseded(let number):
            let error: ErrorFrame? = subscriptions.superseded(
                token, by: peer, sessionNumber: number, &sessions, view, now: now, into: &actions)
            if let error { expel(token, error, now: now, into: &actions) }
        case .deviceRemoved:
            let text: String = "this device was removed from the account: log in again"
            expel(token, .init(.deviceRemoved, text), now: now, into: &actions)
        case .accountDisabled: expel(token, Login.disabled, now: now, into: &actions)
        case .tokenChanged:
            if let user = sessions.user(of: token) { meet(.read(user, .token), of: token, now: now, into: &actions) }
        case .devicesChanged(let count):
            sessions[token]?.batches.devicesChanged(count: count)
            if let hint = sessions[token]?.machine.accountHints.frame { actions.append(.frame(token, hint)) }
        case .keysChanged(let length):
            sessions[token]?.machine.ownKeysChanged(to: length)
            if let hint = sessions[token]?.machine.accountHints.frame { actions.append(.frame(token, hint)) }
        case .push(let push): pushed(token, push, by: peer, now: now, into: &actions)
        case .announce(let slot, let key, let sender, let number, let watermark):
            guard isKnown(token, slot: slot, owner: peer, into: &actions) else { return }
            step(token, now: now, into: &actions) { machine, _ in
                machine.announced(key, from: sender, number: number, watermark: watermark)
            }
        case .receipt(let slot, var receipt):
            guard isKnown(token, slot: slot, owner: peer, into: &actions) else { return }
            // People who hide their own reads do not see those of others.
            if !sessions.sharesReads(token) { receipt.readUpTo = 0 }
            step(token, now: now, into: &actions) { $0.receipt(receipt, into: &$1) }
        case .seen(let slot, let key, let sender, let upTo):
            guard isKnown(token, slot: slot, owner: peer, into: &actions) else { return }
            step(token, now: now, into: &actions) { $0.seenElsewhere(key, from: sender, upTo: upTo, into: &$1) }
        case .settingsChanged(let sharesReads, let isOpen):
            let hint = SessionPrivacy.Settings(sharesReads: sharesReads, isOpen: isOpen)
            guard let user = sessions.user(of: token), sessions[token]?.privacy.hinted(hint) == true else { return }
            meet(.read(user, .settings), of: token, now: now, into: &actions)
        case .registerRead, .registerPromised, .registerAccepted, .registerConflict:
            registers.replied(reply, by: peer, &view, now: now, into: &actions)
            takeOutcomes(now: now, into: &actions)
        case .replicated, .replicatedNewStream, .refused, .facts, .readers, .unread, .requests, .erased, .fetched,
            .page, .accounts, .elsewhere, .compared, .confirmed, .collected, .behind, .finished, .fanOutStored,
            .accountsChecked:
            // These answer other parts of the shard.
            break
        }
    }

    /// Whether the session exists. If not, tells the replica to stop pushing to it. The ring must have the slot.
    func isKnown(_ token: GatewayToken, slot: Slot, owner: NodeID, into actions: inout [ShardAction]) -> Bool {
        if sessions.index(forKey: token) != nil { return true }
        view.send(.forget(session: token), to: owner, of: slot, into: &actions)
        return false
    }

    private mutating func subscribed(
        _ token: GatewayToken, by owner: NodeID, _ backlog: [BacklogStream], now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let news = subscriptions.confirmed(token, by: owner, backlog, &sessions, view) else { return }
        step(token, now: now, into: &actions) { machine, output in
            guard news.wasLive else { return machine.backlogKnown(news.backlog, now: now, into: &output) }
            machine.backlogGrew(news.backlog)
        }
        for push in news.pushes { pushed(token, push, by: owner, now: now, into: &actions) }
        guard !backlog.isEmpty, let session = sessions[token] else { return }
        for entry in backlog {
            guard case let stored = session.machine.storedUpTo(entry.key), stored > entry.watermark else { continue }
            session.repairWatermark(entry.key, sender: entry.sender, upTo: stored, at: [owner], view, into: &actions)
        }
    }

    private mutating func pushed(
        _ token: GatewayToken, _ push: GatewayReply.Push, by owner: NodeID, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let index = sessions.index(forKey: token) else {
            return view.send(.forget(session: token), to: owner, of: push.slot, into: &actions)
        }
        guard sessions.values[index].takes(push, &view, into: &actions) else { return }
        guard !view.clock.isWithheld(push.body, sentAt: push.sentAt, now: now) else {
            return step(token, now: now, into: &actions) { machine, _ in
                machine.announced(push.key, from: push.sender, number: push.number, watermark: push.watermark)
            }
        }
        let message = ServerFrame.Message(
            from: push.sender, key: push.key, number: push.number, content: MessageContent(bytes: push.body),
            lostFrom: push.lostFrom, sentAt: push.sentAt)
        step(token, now: now, into: &actions) { $0.pushed(message, watermark: push.watermark, now: now, into: &$1) }
    }

    /// Gives the session what the owners have answered, or a failure if they are not a majority.
    mutating func fetched(
        _ key: StreamKey, from: StreamNumber, for token: GatewayToken, _ answers: GatewayCalls.Answers, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let owners = answers.owners, answers.isQuorum({ _ in true }) else {
            return step(token, now: now, into: &actions) { machine, _ in machine.fetchFailed(key, now: now) }
        }
        let (answer, clock) = (answers.accepted.map(\.answer).fetched(of: key), view.clock)
        // An owner announced a message that the device stored long ago, because it missed the ack.
        if answer.watermark >= from, let session = sessions[token] {
            session.repairWatermark(
                key, sender: answer.sender, upTo: answer.watermark, at: owners, view, into: &actions)
        }
        if let group = answer.sender, group.isGroup, answers.silent.isEmpty, !answer.isDamaged,
            !answer.continues(at: from), let next = answer.messages.first?.number, let user = sessions.user(of: token),
            let gap = Gap(user: user, key: key, from: from, upTo: next.previous)
        {
            giveUp(gap, of: group, now: now, into: &actions)
        }
        step(token, now: now, into: &actions) {
            $0.fetched(answer, of: key, from: from, isOfAll: answers.silent.isEmpty, clock, now: now, into: &$1)
        }
    }

    /// Forwards a typing notice to a session of its recipient. `age` is the notice's age.
    mutating func typed(
        _ token: GatewayToken, slot: Slot, _ notice: TypingNotice, age: TimeSpan, by owner: NodeID,
        into actions: inout [ShardAction]
    ) {
        guard isKnown(token, slot: slot, owner: owner, into: &actions), age < Limits.typingLifetime,
            let machine = sessions[token]?.machine, machine.isAuthenticated, machine.user == notice.to
        else { return }
        let left = (Limits.typingLifetime.nanoseconds - age.nanoseconds) / 1_000_000
        guard left > 0 else { return }
        let frame = ServerFrame.Typing(
            from: notice.from, group: notice.group, isRecording: notice.isRecording, milliseconds: UInt32(left))
        actions.append(.frame(token, .typing(frame)))
    }
}
