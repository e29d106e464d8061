import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Logs what is copied from other owners. The members of a group arrive with different slots, and share each body.
extension ReplicaMachine {
    /// An item of another replica's copy that is being logged.
    struct CopiedRecord: Sendable {
        let record: ReplicaRecord
        let bodyBytes: Int
        /// For a group message that guests may join.
        var name: CopiedBodies.Name?
    }

    /// The group messages that were copied lately.
    struct CopiedBodies: Sendable {
        fileprivate static let countMax: Int = 65_536

        struct Name: Hashable, Sendable {
            let group: Address
            let number: StreamNumber
            let bodyHash: UInt64
        }

        fileprivate var locations: [Name: LogLocation] = [:]
        fileprivate var unlogged: Set<Name> = []
    }

    /// Takes messages that were fetched from the other replica.
    /// - Returns: false if they must be fetched again, because the log is writing one of the bodies for another member.
    @discardableResult
    mutating func merge(
        _ messages: [GatewayReply.Fetched.Message], of run: MissingRun, slot: Slot, into actions: inout [ShardAction]
    ) -> Bool {
        guard let index = entries.index(forKey: run.user), !entries.values[index].accountState.isDeleted,
            !hasLeft(run.user)
        else {
            return true
        }
        var records: [(copied: CopiedRecord, logRecord: LogRecord)] = []
        defer { log(copied: records, of: slot, into: &actions) }
        for message in messages where message.number <= run.upTo {
            guard stream(run.key, of: run.user)?.entry(message.number) == nil,
                !entries.values[index].mailbox.isGone(run.key, number: message.number)
            else { continue }
            var head = ReplicaRecord.MessageHead(message, of: run.key, from: run.sender, to: run.user)
            let author: Address? = ReplicaRecord.message(head).author(of: message.body)
            var copied = CopiedRecord(record: .message(head), bodyBytes: message.body.count)
            if usesBundles, let sharedHead = ReplicaRecord.FanOutHead(head, author: author, slot: slot) {
                guard let record = share(sharedHead, bodyHash: head.bodyHash, bytes: message.body.count) else {
                    return false
                }
                (copied, head.bodyHash) = (record, 0)
            }
            expiryQueue.note(head.expiry, in: run.user)
            entries.values[index].mailbox.append(
                run.key, from: run.sender, author: author, number: message.number, bodyHash: head.bodyHash,
                bodyBytes: message.body.count, sentAt: message.sentAt, expiry: head.expiry)
            // The other owner may hold the stream back as a request, and then has told nobody.
            if head.expiry == .expired { noteExpired(head) }
            records.append(
                (copied, copied.record.logRecord(slot: slot, body: copied.bodyBytes > 0 ? message.body : [])))
        }
        return true
    }

    /// The record for one member's group message; `nil` while the log writes the same body.
    private mutating func share(_ head: ReplicaRecord.FanOutHead, bodyHash: UInt64, bytes: Int) -> CopiedRecord? {
        let name = CopiedBodies.Name(group: head.group, number: head.number, bodyHash: bodyHash)
        if let location = copiedBodies.locations[name], shared[location]?.takesGuests == true {
            return CopiedRecord(record: .sharing(head, body: location), bodyBytes: 0)
        }
        guard copiedBodies.unlogged.insert(name).inserted else { return nil }
        return CopiedRecord(record: .fanOut(head), bodyBytes: bytes, name: name)
    }

    mutating func log(
        _ records: [(record: ReplicaRecord, logRecord: LogRecord)], of slot: Slot, into actions: inout [ShardAction]
    ) {
        log(
            copied: records.map { (CopiedRecord(record: $0, bodyBytes: $1.body.count), $1) }, of: slot, into: &actions)
    }

    private mutating func log(
        copied records: [(copied: CopiedRecord, logRecord: LogRecord)], of slot: Slot, into actions: inout [ShardAction]
    ) {
        guard !records.isEmpty else { return }
        let token: UInt64 = newToken()
        appends[token] = .copied(slot: slot, records.map(\.copied))
        copying[slot, default: 0] += 1
        actions.append(.append(records.map(\.logRecord), isDurable: true, token: token))
    }

    mutating func copiesDurable(_ records: [CopiedRecord], of slot: Slot, locations: [LogLocation]) {
        var isComplete: Bool = true
        for (copied, location) in zip(records, locations) {
            switch copied.record {
            case .bundle(let head):
                bundleWritten(of: Whole(of: head.whole, in: slot), at: location)
            case .sharing(_, let body) where shared[body]?.takesGuests != true:
                // The body has died or moved meanwhile.
                withdraw(copied, of: slot)
                freed.add(segment: location.segment, bytes: PendingMessage.headBytesEstimate)
                isComplete = false
            default:
                setLocation(copied.record, bodyBytes: copied.bodyBytes, at: location)
                for key in copied.record.subjects {
                    note(.inherited, ofRegister: key)
                    // No other owner may know that a message waits, or have had the list that lets it pass.
                    if key.whole.isGroup { unsequencedGroups.append(key.whole) }
                }
            }
            guard let name = copied.name else { continue }
            if copiedBodies.locations.count >= CopiedBodies.countMax { copiedBodies.locations = [:] }
            copiedBodies.unlogged.remove(name)
            copiedBodies.locations[name] = location
            shared[location]?.takesGuests = true
        }
        if endCopying(slot), isComplete { finishedMerges.append(.copied(slot)) }
        if !isComplete { copyAgain(slot) }
    }

    /// Messages that are only in memory do not count as held: they are copied again, from the start. Marks have already
    /// risen and would not be copied again, so they wait for the log.
    mutating func copiesRefused(_ records: [CopiedRecord], of slot: Slot) {
        for copied in records { withdraw(copied, of: slot) }
        stallMarks(of: records.map(\.record))
        _ = endCopying(slot)
        copyAgain(slot)
    }

    private mutating func copyAgain(_ slot: Slot) {
        restoreCalls[slot] = nil
        finishedMerges.append(.refused(slot))
    }

    private mutating func withdraw(_ copied: CopiedRecord, of slot: Slot) {
        if let name = copied.name { copiedBodies.unlogged.remove(name) }
        switch copied.record {
        case .message(let head):
            withdraw(head.key, number: head.number, from: head.recipient)
        case .fanOut(let head), .sharing(let head, _):
            for recipient in head.recipients {
                withdraw(.ofGroup(head.group, since: recipient.since), number: head.number, from: recipient.member)
            }
        case .bundle(let head):
            bundleWritten(of: Whole(of: head.whole, in: slot), at: nil)
        default:
            break
        }
    }

    /// Counts the log's answer to an append of copied data. Returns whether it was the last one pending for the slot.
    private mutating func endCopying(_ slot: Slot) -> Bool {
        let left: Int = (copying[slot] ?? 0) - 1
        copying[slot] = left > 0 ? left : nil
        return left <= 0
    }
}

extension ReplicaRecord.MessageHead {
    init(_ message: GatewayReply.Fetched.Message, of key: StreamKey, from sender: Address, to user: Address) {
        self.init(
            recipient: user, sender: sender, key: key, number: message.number, bodyHash: SHA256.hash64(message.body),
            sentAt: message.sentAt, expiry: ReplicaMachine.expiry(of: message.body, sentAt: message.sentAt, for: user))
    }
}

extension ReplicaRecord {
    /// The author, if this is a group's message in a member's mailbox.
    func author(of body: [UInt8]) -> Address? {
        guard case .message(let head) = self, head.sender.isGroup else { return nil }
        return MessageContent(bytes: body).header.origin?.author
    }
}
