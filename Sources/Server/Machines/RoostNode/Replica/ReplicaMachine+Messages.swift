import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

extension ReplicaMachine {
    /// Stores a batch. New messages are logged and answered when durable; messages already held are answered at once. A
    /// message that cannot be stored is refused together with all that follow it.
    mutating func store(
        _ batch: ReplicaRequest.Replicate, slot: Slot, version: SlotVersion, from gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        let entry = enter(batch.recipient, of: slot)
        if let reason = refusal(of: batch, at: entry) ?? makeRoom(for: batch, at: entry) {
            let kind = GatewayReply.Kind.refused(reason, at: batch.messages.first?.number ?? batch.floor)
            actions.append(.send(gateway, .reply(GatewayReply(token: batch.token, kind: kind))))
            return
        }
        var records: [LogRecord] = []
        let floor = raiseFloor(of: batch, slot: slot)
        records.append(contentsOf: floor.map { $0.logRecord(slot: slot) })
        let isAllowed = isIn(batch)
        let finishedUpTo = isAllowed ? 0 : entries.values[entry].mailbox.streams[batch.key]?.deliveredUpTo ?? 0
        var refusal: (reason: GatewayReply.Refusal, number: StreamNumber)?
        var appended: [Int] = []
        appended.reserveCapacity(batch.messages.count)
        records.reserveCapacity(records.count + batch.messages.count)
        // A batch with only a floor is answered when that is durable, even if an earlier batch raised it.
        var isWaiting = batch.messages.isEmpty
        // Copied once, not for each message.
        let limits = limits
        for (index, message) in batch.messages.enumerated() {
            // Existing messages may have been copied from an owner with an older member list. They must not add up to a
            // majority. Messages that were already sequenced are fine.
            guard isAllowed || message.number <= finishedUpTo else {
                refusal = (.notAMember, message.number)
                break
            }
            let decision = entries.values[entry].mailbox.decide(
                batch.key, from: batch.sender, number: message.number, bodyHash: message.bodyHash,
                isRetry: message.isRetry, limits: limits)
            switch decision {
            case .alreadyHeld:
                continue
            case .becomingDurable:
                isWaiting = true
                continue
            case .append where !gaps.promised.isEmpty && isInPromisedGap(message.number, of: batch):
                refusal = (.reused, message.number)
            case .append where !isDiskFull:
                let expiry = ReplicaMachine.expiry(
                    of: message.body, sentAt: message.sentAt, for: batch.recipient)
                expiryQueue.note(expiry, in: batch.recipient)
                entries.values[entry].mailbox.append(
                    batch.key, from: batch.sender, number: message.number, bodyHash: message.bodyHash,
                    bodyBytes: message.body.count, sentAt: message.sentAt, expiry: expiry)
                // Almost all messages are plain.
                if message.body.first != 0 {
                    let header = MessageContent(bytes: message.body).header
                    noteUnread(
                        header, batch.key, number: message.number, from: batch.sender, to: batch.recipient, at: entry)
                }
                let head = ReplicaRecord.MessageHead(
                    recipient: batch.recipient, sender: batch.sender, key: batch.key, number: message.number,
                    bodyHash: message.bodyHash, sentAt: message.sentAt, expiry: expiry)
                records.append(ReplicaRecord.message(head).logRecord(slot: slot, body: message.body))
                appended.append(index)
                continue
            case .append:
                refusal = (.diskFull, message.number)
            case .reused:
                refusal = (.reused, message.number)
            case .mailboxFull:
                refusal = (.mailboxFull, message.number)
            case .shareFull:
                refusal = (.shareFull, message.number)
            }
            break
        }
        if batch.key.isCopy { entries.values[entry].mailbox.dropForLaggingDevices(limit: limits.lagging) }
        if !appended.isEmpty, batch.recipient.isGroup { unsequencedGroups.append(batch.recipient) }
        noteFullyAcked(at: entry)
        if let refusal {
            let reply = GatewayReply(token: batch.token, kind: .refused(refusal.reason, at: refusal.number))
            actions.append(.send(gateway, .reply(reply)))
        }
        if !records.isEmpty || isWaiting && refusal == nil {
            let token = newToken()
            // Parts of this batch may be waiting for an earlier append, of another batch or of an ack. The log keeps
            // its order, so everything is durable once this append is, even if it is empty.
            appends[token] = .messages(
                slot: slot, version: version, batch, floor: floor, appended: appended,
                answer: refusal == nil ? gateway : nil)
            actions.append(.append(records, isDurable: true, token: token))
            // If the message is then lost and never repeated, a second device would wait for it for good.
            guard entries.values[entry].mailbox.devices.count == 1 else { return }
            pushUnsynced(batch, appended: appended, at: entry, into: &actions)
        } else if refusal == nil {
            actions.append(.send(gateway, .reply(GatewayReply(token: batch.token, kind: .replicated))))
        }
    }

    /// Why the mailbox has no room for the batch's stream, if that is new; `nil` if it has.
    private mutating func makeRoom(
        for batch: ReplicaRequest.Replicate, at entry: Int
    ) -> GatewayReply.Refusal? {
        switch makeRoom(for: batch.key, from: batch.sender, at: entry) {
        case .shareFull: .shareFull
        case .mailboxFull: .mailboxFull
        case .append, .alreadyHeld, .becomingDurable, .reused, nil: nil
        }
    }

    /// Makes room for a stream that is not in the mailbox yet. Returns why there is none. Data copied from other owners
    /// is stored even then.
    @discardableResult
    mutating func makeRoom(for key: StreamKey, from sender: Address, at entry: Int) -> AppendDecision? {
        guard entries.values[entry].mailbox.streams.index(forKey: key) == nil else { return nil }
        return entries.values[entry].mailbox.makeRoom(for: key, from: sender, limits: limits, freed: &freed)
    }

    /// Notes that this mailbox gets a stream only from some number on. The floor is logged together with the messages,
    /// ahead of them: without it they would wait for earlier numbers that never come.
    private mutating func raiseFloor(of batch: ReplicaRequest.Replicate, slot: Slot) -> [ReplicaRecord] {
        guard batch.floor > 0 else { return [] }
        let index = enter(batch.recipient, of: slot)
        withholdDropped(batch.key, upTo: batch.floor, at: index)
        let rose = entries.values[index].mailbox.acknowledge(
            batch.key, from: batch.sender, by: .skipped, upTo: batch.floor, freed: &freed)
        guard rose else { return [] }
        let floor = ReplicaRecord.watermark(
            .init(
                user: batch.recipient, by: .skipped, key: batch.key, sender: batch.sender,
                upTo: batch.floor))
        return takeStalledLosses(of: [floor]).map(\.record) + [floor]
    }

    /// Handles a durable batch: notes the log locations, answers the gateway, and informs the sessions.
    mutating func messagesDurable(
        _ batch: ReplicaRequest.Replicate, appended: [Int], locations: [LogLocation], slot: Slot, version: SlotVersion,
        answer: NodeID?, into actions: inout [ShardAction]
    ) {
        let index = entries.index(forKey: batch.recipient)
        for (place, location) in zip(appended, locations) {
            let message = batch.messages[place]
            if let index,
                entries.values[index].mailbox.setLocation(location, key: batch.key, number: message.number)
            {
                if batch.recipient.isGroup { recentBodies.add(message.body, at: location) }
                continue
            }
            // While it was being written, every device stored it from another replica, or the slot was dropped.
            freed.add(
                segment: location.segment, bytes: UInt32(message.body.count) + PendingMessage.headBytesEstimate)
        }
        // A batch from before a new version of the slot does not count: copies that are being merged now may lack it. A
        // pending part may have been refused by the log; the gateway then asks again.
        if let answer, isCurrent(version, of: slot), isLogged(batch, but: appended) {
            // In a damaged slot the beginning may be lost, not finished. The gateway would have all owners drop it.
            let first = batch.messages.first?.number ?? 0
            let lacksBeginning = index.map { entries.values[$0].mailbox.lacksBeginning(of: batch.key, before: first) }
            let isNewStream = lacksBeginning == true && !missing.mayLackSent(in: slot, now: cache.time)
            reply(isNewStream ? .replicatedNewStream : .replicated, token: batch.token, to: answer, into: &actions)
        }
        guard let index else { return }
        if !appended.isEmpty { noteRecord(at: index) }
        noteArrival(at: index)
        notifySessions(of: batch, appended: appended, at: index, into: &actions)
    }

    /// Whether the log has the batch's floor and all of its messages, apart from those just written.
    private func isLogged(_ batch: ReplicaRequest.Replicate, but appended: [Int]) -> Bool {
        guard batch.floor > 0 || appended.count < batch.messages.count else { return true }
        guard let entry = entries.index(forKey: batch.recipient) else { return false }
        guard batch.floor == 0 || entries.values[entry].mailbox.isLogged(batch.key, number: batch.floor) else {
            return false
        }
        return batch.messages.indices.allSatisfy { place in
            appended.contains(place)
                || entries.values[entry].mailbox.isLogged(batch.key, number: batch.messages[place].number)
        }
    }

    mutating func acknowledge(
        _ acknowledge: ReplicaRequest.Acknowledge, slot: Slot, into actions: inout [ShardAction]
    ) {
        let index = enter(acknowledge.user, of: slot)
        // A stream has only one sender. Anybody else named here would get receipts for messages they never sent.
        let sender = entries.values[index].mailbox.streams[acknowledge.key]?.sender
        guard !entries.values[index].accountState.isDeleted, sender.map({ $0 == acknowledge.sender }) ?? true else {
            return
        }
        if entries.values[index].hasWithheld { releaseWithheld(passedBy: acknowledge, at: index) }
        let rose = entries.values[index].mailbox.acknowledge(
            acknowledge.key, from: acknowledge.sender, by: acknowledge.reader, upTo: acknowledge.upTo,
            freed: &freed)
        if rose { logMark(.watermark(acknowledge), slot: slot, into: &actions) }
        // Also for a repeated ack: its first receipt may be lost, or this owner may have left it to the gateway.
        if !ReplicaMachine.isOpen(&entries.values[index]) || recentlyOpened.contains(acknowledge.user) {
            noteHidden(acknowledge, at: index)
        }
        if rose, acknowledge.reader == .person { sendSeen(acknowledge, slot: slot, into: &actions) }
        entries.values[index].mailbox.dropForLaggingDevices(limit: limits.lagging)
        noteFullyAcked(at: index)
        guard let device = acknowledge.reader.device else { return }
        for subscription in entries.values[index].subscriptions.indices
        where entries.values[index].subscriptions[subscription].device == device {
            entries.values[index].subscriptions[subscription].acknowledge(acknowledge.key, upTo: acknowledge.upTo)
            pump(entry: index, subscription: subscription, into: &actions)
        }
    }

    /// Takes the entry `inout`, which avoids a copy of it for every ack.
    private static func isOpen(_ entry: inout Entry) -> Bool { entry.isOpen }

    mutating func answer(
        _ question: ReplicaRequest.Question, to gateway: NodeID, into actions: inout [ShardAction]
    ) {
        var facts = GatewayReply.StreamFacts()
        let index = entries.index(forKey: question.mailbox)
        facts.exists =
            registers[question.mailbox].map { !$0.durable.value.isEmpty } ?? false
            && index.map { entries.values[$0].accountState.isGone } != true
        facts.keys = keysVersion(of: question.mailbox)
        if let stream = stream(question.key, of: question.mailbox) {
            facts.top = stream.top
            facts.watermark = question.device.map(stream.watermark) ?? stream.goneUpTo
            facts.deliveredUpTo = mayNotice(stream.sender, of: question.mailbox) ? stream.deliveredUpTo : 0
            facts.sender = stream.sender
        }
        if let index, let reader = question.reader {
            let receipt = entries.values[index].mailbox.receipts.entries[.init(stream: question.key, reader: reader)]
            facts.receipt = receipt?.progress.known(toNoneBut: []) ?? ReceiptProgress()
        }
        actions.append(.send(gateway, .reply(GatewayReply(token: question.token, kind: .facts(facts)))))
    }

    mutating func fetch(_ fetch: ReplicaRequest.Fetch, from gateway: NodeID, into actions: inout [ShardAction]) {
        var answer = GatewayReply.Fetched(key: fetch.key, sender: nil, watermark: 0, messages: [])
        var wanted: [PendingMessage] = []
        if let stream = stream(fetch.key, of: fetch.user) {
            answer.sender = stream.sender
            answer.watermark = fetch.device.map(stream.watermark) ?? stream.goneUpTo
            var bytes = 0
            // A device asks for messages that it knows of. Later ones may be waiting as a message request.
            let isHeldBack = stream.isHeldBack && fetch.device != nil
            let last = isHeldBack ? fetch.from : .highest
            for message in stream.pending
            where message.number >= fetch.from && message.number <= last && message.location != nil
                && wanted.count < Int(fetch.count)
            {
                // The sender is told of the expiry only after the acceptance. An earlier ack would say `delivered`.
                if isHeldBack, message.expiry == .expired { break }
                bytes += Int(message.bodyBytes)
                if bytes > Limits.batchBytesMax, !wanted.isEmpty { break }
                wanted.append(message)
            }
        }
        if answer.watermark < fetch.from, let first = wanted.first, first.number > fetch.from {
            noteGap(fetch, into: &actions)
        }
        guard !wanted.isEmpty else {
            actions.append(.send(gateway, .reply(GatewayReply(token: fetch.token, kind: .fetched(answer)))))
            return
        }
        let purpose = ReadPurpose.fetch(
            gateway: gateway, token: fetch.token, user: fetch.user, device: fetch.device, answer, wanted)
        if fetch.user.isGroup, let bodies = recentBodies.bodies(at: wanted.compactMap(\.location)) {
            return finish(purpose, bodies: bodies, into: &actions)
        }
        read(places(of: wanted, for: fetch.user), for: purpose, into: &actions)
    }
}
