import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// New messages and receipts of one mailbox.
extension AccountEntry {
    /// Makes room for a batch's stream. Returns why this entry accepts nothing of the batch; `nil` if it may accept it.
    ///
    /// A replica that knows of a block refuses the messages and says why. It may be out of date, or know a change that
    /// was never decided, so it drops nothing on its own. The gateway reads the decided list and tells the owners to
    /// skip these numbers. The stream therefore continues behind them when the block ends.
    mutating func admit(
        _ batch: ReplicaRequest.Replicate, limits: MailboxLimits, freed: inout FreedSpace
    ) -> GatewayReply.Refusal? {
        if accountState.isGone { return .unknownUser }
        // Copies are not counted as unread, not erased and not affected by blocks, so only the user may write them.
        if batch.key.isCopy, batch.sender != batch.recipient { return .notAClientStream }
        if !mailbox.consent.isOpen, let first = batch.messages.first,
            mailbox.consent.refuses(batch.sender, at: first.sentAt)
        {
            return .blocked
        }
        switch makeRoom(for: batch.key, from: batch.sender, limits: limits, freed: &freed) {
        case .shareFull: return .shareFull
        case .mailboxFull: return .mailboxFull
        case .append, .alreadyHeld, .becomingDurable, .reused, nil: return nil
        }
    }

    /// Makes room for a stream that is not in the mailbox yet. Returns why there is none. Data copied from other owners
    /// is stored even then.
    @discardableResult
    mutating func makeRoom(
        for key: StreamKey, from sender: Address, limits: MailboxLimits, freed: inout FreedSpace
    ) -> AppendDecision? {
        guard mailbox.streams.index(forKey: key) == nil else { return nil }
        return mailbox.makeRoom(for: key, from: sender, limits: limits, freed: &freed)
    }

    /// Adds the new messages of a batch up to the first that is refused, and their records.
    /// - Returns: their indices, whether the answer must wait for earlier appends, and the refusal.
    mutating func store(
        _ batch: ReplicaRequest.Replicate, slot: Slot, isAllowed: Bool, isDiskFull: Bool, limits: MailboxLimits,
        gaps: inout GapWatch, expiryQueue: inout ExpiryQueue, records: inout [LogRecord]
    ) -> (appended: [Int], isWaiting: Bool, refusal: (reason: GatewayReply.Refusal, number: StreamNumber)?) {
        let finishedUpTo = isAllowed ? 0 : mailbox.streams[batch.key]?.deliveredUpTo ?? 0
        var refusal: (reason: GatewayReply.Refusal, number: StreamNumber)?
        var appended: [Int] = []
        appended.reserveCapacity(batch.messages.count)
        records.reserveCapacity(records.count + batch.messages.count)
        // A batch with only a floor is answered when that is durable, even if an earlier batch raised it.
        var isWaiting = batch.messages.isEmpty
        for (index, message) in batch.messages.enumerated() {
            // Existing messages may have been copied from an owner with an older member list. They must not add up to a
            // majority. Messages that were already sequenced are fine.
            guard isAllowed || message.number <= finishedUpTo else {
                refusal = (.notAMember, message.number)
                break
            }
            let decision = mailbox.decide(
                batch.key, from: batch.sender, number: message.number, bodyHash: message.bodyHash,
                isRetry: message.isRetry, limits: limits)
            switch decision {
            case .alreadyHeld:
                continue
            case .becomingDurable:
                isWaiting = true
                continue
            case .append where gaps.refuses(message.number, of: batch), .reused:
                refusal = (.reused, message.number)
            case .append where !isDiskFull:
                let expiry = MessageExpiry(of: message.body, sentAt: message.sentAt, for: address)
                expiryQueue.note(expiry, in: batch.recipient)
                let head = ReplicaRecord.MessageHead(
                    recipient: batch.recipient, sender: batch.sender, key: batch.key, number: message.number,
                    bodyHash: message.bodyHash, sentAt: date(message.sentAt), expiry: expiry)
                add(head, bodyBytes: message.body.count)
                // Almost all messages are plain.
                if message.body.first != 0 {
                    let header = MessageContent(bytes: message.body).header
                    noteUnread(header, batch.key, number: message.number, from: batch.sender)
                }
                records.append(ReplicaRecord.message(head).logRecord(slot: slot, body: message.body))
                appended.append(index)
                continue
            case .append:
                refusal = (.diskFull, message.number)
            case .mailboxFull:
                refusal = (.mailboxFull, message.number)
            case .shareFull:
                refusal = (.shareFull, message.number)
            }
            break
        }
        if batch.key.isCopy { mailbox.dropForLaggingDevices(limit: limits.lagging) }
        return (appended, isWaiting, refusal)
    }

    /// Whether the log has the batch's floor and all of its messages, apart from those just written.
    mutating func isLogged(_ batch: ReplicaRequest.Replicate, but appended: [Int]) -> Bool {
        guard batch.floor == 0 || mailbox.isLogged(batch.key, number: batch.floor) else { return false }
        return batch.messages.indices.allSatisfy { place in
            appended.contains(place) || mailbox.isLogged(batch.key, number: batch.messages[place].number)
        }
    }

    /// Adds a message, unless the mailbox has it or has passed it.
    package mutating func add(
        _ head: ReplicaRecord.MessageHead, author: Address? = nil, bodyBytes: Int, at location: LogLocation? = nil
    ) {
        mailbox.append(
            head.key, from: head.sender, author: author, number: head.number, bodyHash: head.bodyHash,
            bodyBytes: bodyBytes, sentAt: head.sentAt, expiry: head.expiry, location: location)
    }

    mutating func add(_ head: ReplicaRecord.FanOutHead, since: GroupVersion, bodyBytes: Int) {
        mailbox.append(
            .ofGroup(head.group, since: since), from: head.group, author: head.author, number: head.number,
            bodyHash: 0, bodyBytes: bodyBytes, sentAt: head.sentAt, expiry: head.expiry)
    }

    /// Gives up numbers of a stream. Returns the record of the run that has them, unless they were known to be lost.
    package mutating func lose(_ key: StreamKey, from sender: Address, _ numbers: LostNumbers, freed: inout FreedSpace)
        -> ReplicaRecord?
    {
        mailbox.lose(key, from: sender, numbers, freed: &freed).map { .lost(of: address, key, from: sender, $0) }
    }

    /// Skips a stream's messages up to a number. Returns the record if the mark has risen.
    mutating func skip(
        _ key: StreamKey, from sender: Address, upTo: StreamNumber, freed: inout FreedSpace
    ) -> ReplicaRecord? {
        guard mailbox.acknowledge(key, from: sender, by: .skipped, upTo: upTo, freed: &freed) else { return nil }
        return .watermark(.init(user: address, by: .skipped, key: key, sender: sender, upTo: upTo))
    }

    /// Moves a reader's mark up to a number. Returns its record, also if it was there before.
    package mutating func pass(
        _ key: StreamKey, from sender: Address, by reader: StreamReader, upTo: StreamNumber, freed: inout FreedSpace
    ) -> ReplicaRecord {
        _ = mailbox.acknowledge(key, from: sender, by: reader, upTo: upTo, freed: &freed)
        let passed: StreamNumber? = mailbox.streams[key].map { reader.device.map($0.watermark) ?? $0.skippedUpTo }
        return record(key, from: sender, by: reader, upTo: passed ?? upTo)
    }

    /// How far the streams of a sender go, for an erasure.
    func places(ofStreamsFrom sender: Address) -> [StreamPlace] {
        let sent: [StreamKey] = mailbox.streams.keys.filter { !$0.isCopy && mailbox.streams[$0]?.sender == sender }
        return sent.sorted().prefix(Limits.erasedStreamsMax)
            .map { StreamPlace(key: $0, upTo: mailbox.streams[$0]?.top ?? 0) }.filter { $0.upTo > 0 }
    }

    /// Updates the unread count for a new message. Reactions, edits and the like do not count, nor do the user's own
    /// group messages. A deletion also removes the deleted message from the count.
    mutating func noteUnread(_ header: MessageHeader, _ key: StreamKey, number: StreamNumber, from sender: Address) {
        switch header.kind {
        case .plain:
            guard let author = header.origin?.author, author == address else { return }
        case .deletion:
            if let about = header.about, mailbox.streams[about.key]?.sender == sender {
                mailbox.doNotCount(about.key, number: about.number)
            }
        case .edit, .reaction, .lifetimeChange, .erasure, .control, .groupEvent, .expired: break
        case .unknown: return
        }
        mailbox.doNotCount(key, number: number)
    }

    // MARK: Group messages

    /// Adds a message if the mailbox has room and its account is not deleted.
    mutating func append(
        _ header: MessageHeader, _ head: ReplicaRecord.FanOutHead, bodyBytes: Int, since: GroupVersion,
        limits: MailboxLimits, freed: inout FreedSpace
    ) -> AppendDecision {
        guard !accountState.isDeleted else { return .alreadyHeld }
        let key = StreamKey.ofGroup(head.group, since: since)
        makeRoom(for: key, from: head.group, limits: limits, freed: &freed)
        let decision = mailbox.decide(key, groupMessageOf: head.author, number: head.number, limits: limits)
        guard decision == .append || decision == .mailboxFull && header.kind == .groupEvent else { return decision }
        add(head, since: since, bodyBytes: bodyBytes)
        noteUnread(header, key, number: head.number, from: head.group)
        return .append
    }

    mutating func isLogged(_ fanOut: FanOut, since: GroupVersion) -> Bool {
        // Deleted accounts need no messages.
        guard !accountState.isDeleted else { return true }
        let key = StreamKey.ofGroup(fanOut.group, since: since)
        guard let stream = mailbox.streams[key] else { return false }
        // Messages that are lost for good cannot be sent again.
        return fanOut.messages.allSatisfy { stream.isLogged($0.number) || stream.isLost($0.number) }
    }

    /// Leaves out messages that the mailbox has no room for, and returns the records. The sequence cannot refuse one
    /// member's copy, so they keep their numbers as lost ones. The latest of them becomes a notice, which tells the
    /// reader without a further message.
    mutating func leaveOut(
        _ numbers: NumberRuns, of fanOut: FanOut, on key: StreamKey, freed: inout FreedSpace
    ) -> [ReplicaRecord] {
        var records: [ReplicaRecord] = []
        for run in numbers.runs {
            var (from, upTo) = (run.from, run.upTo)
            if let last = fanOut.messages.last, last.number == upTo {
                // The notice replaces the one before it, so a flood leaves only one.
                if mailbox.entry(key, number: from.previous)?.expiry == .expired { from = from.previous }
                upTo = upTo.previous
                let head = ReplicaRecord.MessageHead(
                    recipient: address, sender: fanOut.group, key: key, number: last.number, bodyHash: 0,
                    sentAt: date(last.sentAt), expiry: .expired)
                add(head, bodyBytes: last.leftOutNotice.count)
                records.append(.message(head))
            }
            guard from > 0, from <= upTo,
                let lost = lose(key, from: fanOut.group, LostNumbers(from: from, upTo: upTo), freed: &freed)
            else { continue }
            records.append(lost)
        }
        for message in fanOut.messages where numbers.contains(message.number) {
            mailbox.doNotCount(key, number: message.number)
        }
        return records
    }

    // MARK: Receipts

    /// Merges progress into the receipts of the mailbox, and returns what has risen.
    /// It `isFresh` if it comes from a gateway. The log and copies may have a former holder's receipts.
    mutating func store(
        _ progress: ReceiptProgress, as key: ReceiptTable.Key, isFresh: Bool = false, freed: inout FreedSpace
    ) -> ReceiptProgress.Rise {
        // The receipts of a group are its members' positions, which must stay.
        if mailbox.receipts.isFull, !address.isGroup { mailbox.receipts.makeRoom(for: key, freed: &freed) }
        guard isFresh, wasReleased() else { return mailbox.receipts.merge(key, progress) }
        let dated: ReceiptProgress = date(progress)
        return mailbox.receipts.merge(key, dated)
    }

    /// Sends the sessions a receipt that has risen, if it is news to them.
    mutating func tellReceipt(
        _ key: ReceiptTable.Key, after rise: ReceiptProgress.Rise, slot: Slot, into actions: inout [ShardAction]
    ) {
        // People who hide their own reads do not see those of others.
        guard rise.isOfDelivered || rise.isOfReads && sharesReads, !subscriptions.isEmpty,
            let progress = mailbox.receipts.entries[key]?.progress
        else { return }
        tellPushed(.receipt(slot: slot, StreamReceipt(key, progress)), into: &actions)
    }
}

extension StreamReceipt {
    init(_ key: ReceiptTable.Key, _ progress: ReceiptProgress) {
        self.init(
            reader: key.reader, key: key.stream, deliveredUpTo: progress.deliveredUpTo, readUpTo: progress.readUpTo,
            expired: progress.expired)
    }
}

extension FanOut.Message {
    /// What a reader gets in place of this message: an expiry notice with the origin.
    var leftOutNotice: [UInt8] {
        let origin = MessageContent(bytes: body).header.origin
        return MessageContent(MessageHeader(kind: .expired, origin: origin), body: []).bytes
    }
}
