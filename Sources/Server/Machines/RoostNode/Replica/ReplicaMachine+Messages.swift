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
        if let reason = accounts[entry].admit(batch, limits: accounts.limits, freed: &freed) {
            let kind = GatewayReply.Kind.refused(reason, at: batch.messages.first?.number ?? batch.floor)
            return actions.reply(kind, token: batch.token, to: gateway)
        }
        let floor: [ReplicaRecord] = batch.floor > 0 ? raiseFloor(of: batch, at: entry) : []
        var records: [LogRecord] = floor.map { $0.logRecord(slot: slot) }
        let (appended, isWaiting, refusal) = accounts[entry].store(
            batch, slot: slot, isAllowed: accounts.isIn(batch), isDiskFull: isDiskFull, limits: accounts.limits,
            gaps: &gaps, expiryQueue: &expiryQueue, records: &records)
        if !appended.isEmpty, batch.recipient.isGroup { unsequencedGroups.append(batch.recipient) }
        deletions.noteFullyAcked(&accounts[entry])
        if let refusal { actions.reply(.refused(refusal.reason, at: refusal.number), token: batch.token, to: gateway) }
        if !records.isEmpty || isWaiting && refusal == nil {
            // Parts of this batch may be waiting for an earlier append, of another batch or of an ack. The log keeps
            // its order, so everything is durable once this append is, even if it is empty.
            let purpose = AppendPurpose.messages(
                slot: slot, version: version, batch, floor: floor, appended: appended,
                answer: refusal == nil ? gateway : nil)
            log.append(records, for: purpose, into: &actions)
            // If the message is then lost and never repeated, a second device would wait for it for good.
            guard accounts[entry].mailbox.devices.count == 1 else { return }
            pushUnsynced(batch, appended: appended, at: entry, into: &actions)
        } else if refusal == nil {
            actions.reply(.replicated, token: batch.token, to: gateway)
        }
    }

    /// Notes that this mailbox gets a stream only from some number on. The floor is logged together with the messages,
    /// ahead of them: without it they would wait for earlier numbers that never come.
    private mutating func raiseFloor(of batch: ReplicaRequest.Replicate, at index: Int) -> [ReplicaRecord] {
        losses.withholdDropped(batch.key, upTo: batch.floor, of: &accounts[index])
        guard let floor = accounts[index].skip(batch.key, from: batch.sender, upTo: batch.floor, freed: &freed) else {
            return []
        }
        return log.takeStalledLosses(of: [floor], &accounts).map(\.record) + [floor]
    }

    /// Handles a durable batch: notes the log locations, answers the gateway, and informs the sessions.
    mutating func messagesDurable(
        _ batch: ReplicaRequest.Replicate, appended: [Int], locations: [LogLocation], slot: Slot, version: SlotVersion,
        answer: NodeID?, into actions: inout [ShardAction]
    ) {
        let index = accounts.index(of: batch.recipient)
        for (place, location) in zip(appended, locations) {
            let message = batch.messages[place]
            if let index,
                accounts[index].mailbox.setLocation(location, key: batch.key, number: message.number)
            {
                if batch.recipient.isGroup { recentBodies.add(message.body, at: location) }
                continue
            }
            // While it was being written, every device stored it from another replica, or the slot was dropped.
            freed.add(segment: location.segment, bytes: UInt32(message.body.count) + PendingMessage.headBytesEstimate)
        }
        // A batch from before a new version of the slot does not count: copies that are being merged now may lack it. A
        // pending part may have been refused by the log; the gateway then asks again.
        let isAllNew: Bool = batch.floor == 0 && appended.count >= batch.messages.count
        if let answer, isCurrent(version, of: slot),
            isAllNew || index.map({ accounts[$0].isLogged(batch, but: appended) }) == true
        {
            // In a damaged slot the beginning may be lost, not finished. The gateway would have all owners drop it.
            let first = batch.messages.first?.number ?? 0
            let lacksBeginning = index.map { accounts[$0].mailbox.lacksBeginning(of: batch.key, before: first) }
            let isNewStream = lacksBeginning == true && !missing.mayLackSent(in: slot, now: accounts.cache.time)
            actions.reply(isNewStream ? .replicatedNewStream : .replicated, token: batch.token, to: answer)
        }
        guard let index else { return }
        if !appended.isEmpty { noteRecord(at: index) }
        waiting.noteArrival(at: index, &accounts)
        notifySessions(of: batch, appended: appended, at: index, into: &actions)
    }

    mutating func acknowledge(
        _ acknowledge: ReplicaRequest.Acknowledge, slot: Slot, into actions: inout [ShardAction]
    ) {
        let index = enter(acknowledge.user, of: slot)
        // A stream has only one sender. Anybody else named here would get receipts for messages they never sent.
        let sender = accounts[index].mailbox.streams[acknowledge.key]?.sender
        guard !accounts[index].accountState.isDeleted, sender.map({ $0 == acknowledge.sender }) ?? true else { return }
        if accounts[index].hasWithheld {
            losses.releaseWithheld(passedBy: acknowledge, at: index, &accounts, &presence)
        }
        let rose = accounts[index].mailbox.acknowledge(
            acknowledge.key, from: acknowledge.sender, by: acknowledge.reader, upTo: acknowledge.upTo, freed: &freed)
        if rose { log.logMark(.watermark(acknowledge), slot: slot, &accounts, into: &actions) }
        // Also for a repeated ack: its first receipt may be lost, or this owner may have left it to the gateway.
        if !accounts[index].isOpenInPlace() || recentlyOpened.contains(acknowledge.user) {
            hiddenReceipts.note(acknowledge, at: index, &accounts, &presence)
        }
        // Messages read on one device are not new on another.
        if rose, acknowledge.reader == .person, accounts[index].subscriptions.count > 1 {
            let (key, sender): (StreamKey, Address) = (acknowledge.key, acknowledge.sender)
            accounts[index].tellPushed(.seen(slot: slot, key, sender: sender, upTo: acknowledge.upTo), into: &actions)
        }
        accounts[index].mailbox.dropForLaggingDevices(limit: accounts.limits.lagging)
        deletions.noteFullyAcked(&accounts[index])
        guard let device = acknowledge.reader.device,
            let subscription = accounts[index].openWindow(of: device, acknowledge.key, upTo: acknowledge.upTo)
        else { return }
        pump(entry: index, subscription: subscription, into: &actions)
    }

    mutating func takeNotices() -> [ReceiptNotice] { hiddenReceipts.take() }

    mutating func fetch(_ fetch: ReplicaRequest.Fetch, from gateway: NodeID, into actions: inout [ShardAction]) {
        let (answer, wanted): (GatewayReply.Fetched, [PendingMessage]) = accounts.begin(fetch)
        // Damage can also take the last messages, after the session has dropped their pushes.
        if answer.watermark < fetch.from, wanted.first?.number != fetch.from,
            !wanted.isEmpty || accounts.stream(fetch.key, of: fetch.user)?.entry(fetch.from) == nil,
            let index = accounts.index(of: fetch.user), let subscription = accounts[index].noteGap(fetch)
        {
            pump(entry: index, subscription: subscription, into: &actions)
        }
        guard !wanted.isEmpty else { return actions.reply(.fetched(answer), token: fetch.token, to: gateway) }
        let purpose = ReadPurpose.fetch(
            gateway: gateway, token: fetch.token, user: fetch.user, device: fetch.device, answer, wanted)
        if fetch.user.isGroup, let bodies = recentBodies.bodies(at: wanted.compactMap(\.location)) {
            return finish(purpose, bodies: bodies, into: &actions)
        }
        readBodies(of: wanted, in: fetch.user, for: purpose, into: &actions)
    }
}
