import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Logs what is copied from other owners. The members of a group arrive with different slots, and share each body.
extension ReplicaMachine {
    /// Takes messages that were fetched from the other replica.
    /// - Returns: false if they must be fetched again, because the log is writing one of the bodies for another member.
    @discardableResult
    mutating func merge(
        _ messages: [GatewayReply.Fetched.Message], of run: MissingRun, slot: Slot, into actions: inout [ShardAction]
    ) -> Bool {
        guard let index = accounts.index(of: run.user), !accounts[index].accountState.isDeleted,
            !accounts.hasLeft(run.user)
        else { return true }
        var records: [CopiedRecord] = []
        defer { logCopies(records, of: slot, into: &actions) }
        for message in messages where message.number <= run.upTo {
            guard accounts.stream(run.key, of: run.user)?.entry(message.number) == nil,
                !accounts[index].mailbox.isGone(run.key, number: message.number)
            else { continue }
            var head = ReplicaRecord.MessageHead(message, of: run.key, from: run.sender, to: run.user)
            let author: Address? = ReplicaRecord.message(head).author(of: message.body)
            var copied = CopiedRecord(record: .message(head), body: message.body)
            if usesBundles, let sharedHead = ReplicaRecord.FanOutHead(head, author: author, slot: slot) {
                guard let record = shared.record(for: sharedHead, bodyHash: head.bodyHash, body: message.body)
                else { return false }
                (copied, head.bodyHash) = (record, 0)
            }
            expiryQueue.note(head.expiry, in: run.user)
            accounts[index].add(head, author: author, bodyBytes: message.body.count)
            // The other owner may hold the stream back as a request, and then has told nobody.
            if head.expiry == .expired { losses.noteExpired(head) }
            records.append(copied)
        }
        return true
    }

    mutating func logCopies(_ records: [CopiedRecord], of slot: Slot, into actions: inout [ShardAction]) {
        guard !records.isEmpty else { return }
        copies.beginAppend(of: slot)
        let logged: [LogRecord] = records.map { $0.record.logRecord(slot: slot, body: $0.body) }
        log.append(logged, for: .copied(slot: slot, records), into: &actions)
    }

    mutating func copiesDurable(_ records: [CopiedRecord], of slot: Slot, locations: [LogLocation]) {
        var isComplete: Bool = true
        for (copied, location) in zip(records, locations) {
            switch copied.record {
            case .bundle(let head):
                bundleWritten(of: Whole(of: head.whole, in: slot), at: location)
            case .sharing(_, let body) where !shared.takesGuests(at: body):
                // The body has died or moved meanwhile.
                withdraw(copied, of: slot)
                freed.add(segment: location.segment, bytes: PendingMessage.headBytesEstimate)
                isComplete = false
            default:
                setLocation(copied.record, bodyBytes: copied.body.count, at: location)
                for key in copied.record.subjects {
                    waiting.note(.inherited, ofRegister: key, &accounts)
                    // No other owner may know that a message waits, or have had the list that lets it pass.
                    if key.whole.isGroup { unsequencedGroups.append(key.whole) }
                }
            }
            if let name = copied.name { shared.copyWritten(name, at: location) }
        }
        copies.endAppend(of: slot, isComplete: isComplete)
    }

    /// Messages that are only in memory do not count as held: they are copied again, from the start. Marks have already
    /// risen and would not be copied again, so they wait for the log.
    mutating func copiesRefused(_ records: [CopiedRecord], of slot: Slot) {
        for copied in records { withdraw(copied, of: slot) }
        log.stallMarks(of: records.map(\.record))
        copies.endAppend(of: slot, isComplete: false)
    }

    private mutating func withdraw(_ copied: CopiedRecord, of slot: Slot) {
        if let name = copied.name { shared.copyWritten(name, at: nil) }
        switch copied.record {
        case .message(let head):
            accounts.withdraw(head.key, number: head.number, from: head.recipient)
        case .fanOut(let head), .sharing(let head, _):
            accounts.withdraw(head)
        case .bundle(let head):
            bundleWritten(of: Whole(of: head.whole, in: slot), at: nil)
        default:
            break
        }
    }
}

extension ReplicaRecord.MessageHead {
    init(_ message: GatewayReply.Fetched.Message, of key: StreamKey, from sender: Address, to user: Address) {
        self.init(
            recipient: user, sender: sender, key: key, number: message.number, bodyHash: SHA256.hash64(message.body),
            sentAt: message.sentAt, expiry: MessageExpiry(of: message.body, sentAt: message.sentAt, for: user))
    }
}

extension ReplicaRecord {
    /// The author, if this is a group's message in a member's mailbox.
    func author(of body: [UInt8]) -> Address? {
        guard case .message(let head) = self, head.sender.isGroup else { return nil }
        return MessageContent(bytes: body).header.origin?.author
    }
}
