import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// Fan-out on the replica side: storing a group's messages for the members whose mailboxes are here. All mailboxes
/// share one log record per message, except for those that have a part or a date of their own.
extension ReplicaMachine {
    /// Stores group messages for mailboxes of this shard. Recipients whose slot has another version are left out, and
    /// the sequencer sends them again.
    mutating func store(
        _ fanOut: FanOut, from gateway: NodeID, withoutConfirming incomplete: Set<Slot>,
        into actions: inout [ShardAction]
    ) {
        guard let ring else { return }
        var recipients = fanOut.recipients.filter { recipient in
            ring.contains(recipient.slot) && ring.version(of: recipient.slot) == recipient.version
        }
        if gaps.hasPromises, case let delayed = gaps.slots(delaying: fanOut, in: accounts, now: accounts.cache.time) {
            recipients.removeAll { delayed.contains($0.slot) }
        }
        guard !recipients.isEmpty, !isDiskFull else {
            return actions.reply(.stale(epoch: ring.epoch), token: fanOut.token, to: gateway)
        }
        var floors = recipients.compactMap { raiseFloor(of: $0, in: fanOut.group) }
        var heads: [ReplicaRecord.FanOutHead] = []
        var bodies: [LogRecord] = []
        // Messages that a mailbox has no room for, by index of the recipient.
        var omitted: [Int: NumberRuns] = [:]
        for message in fanOut.messages {
            let header = MessageContent(bytes: message.body).header
            // Group events count towards nobody's share and always reach everybody, because clients derive the member
            // list from them.
            let author = header.kind == .groupEvent ? nil : header.origin?.author
            var head = ReplicaRecord.FanOutHead(
                group: fanOut.group, author: author ?? fanOut.group, number: message.number, sentAt: message.sentAt,
                expiry: MessageContent.expiry(of: message.body, sentAt: message.sentAt), recipients: [])
            let (own, rest) = MessageContent(bytes: message.body).forMembers
            for (place, recipient) in recipients.enumerated() {
                let part = own[recipient.member]
                let index: Int = enter(recipient.member, of: recipient.slot)
                head.sentAt = accounts[index].date(message.sentAt)
                defer { head.sentAt = message.sentAt }
                let decision: AppendDecision = accounts[index].append(
                    header, head, bodyBytes: (part ?? rest).bytes.count, since: recipient.since,
                    limits: accounts.limits, freed: &freed)
                switch decision {
                case .append:
                    expiryQueue.note(head.expiry, in: recipient.member)
                    if let part = head.sentAt == message.sentAt ? part : part ?? rest {
                        var single = head
                        single.recipients = [recipient]
                        heads.append(single)
                        bodies.append(ReplicaRecord.fanOut(single).logRecord(slot: recipient.slot, body: part.bytes))
                    } else {
                        head.recipients.append(recipient)
                    }
                case .mailboxFull, .shareFull:
                    if let run = NumberRuns.Run(from: message.number, upTo: message.number) {
                        omitted[place, default: NumberRuns()].insert(run)
                    }
                case .alreadyHeld, .becomingDurable, .reused: break
                }
            }
            guard let first = head.recipients.first else { continue }
            heads.append(head)
            bodies.append(ReplicaRecord.fanOut(head).logRecord(slot: first.slot, body: rest.bytes))
        }
        for (place, numbers) in omitted.sorted(by: { $0.key < $1.key }) {
            let (member, slot): (Address, Slot) = (recipients[place].member, recipients[place].slot)
            let key = StreamKey.ofGroup(fanOut.group, since: recipients[place].since)
            let index: Int = enter(member, of: slot)
            floors += accounts[index].leaveOut(numbers, of: fanOut, on: key, freed: &freed).map { ($0, slot) }
            losses.noteLeftOut(numbers, of: fanOut, on: key, for: member, accounts)
        }
        let notice = omitted.isEmpty ? [] : fanOut.messages.last?.leftOutNotice ?? []
        let marks: [LogRecord] = floors.map { record, slot in
            guard case .message = record else { return record.logRecord(slot: slot) }
            return record.logRecord(slot: slot, body: notice)
        }
        var slots: [Slot] = []
        for recipient in recipients where slots.last != recipient.slot { slots.append(recipient.slot) }
        if !incomplete.isEmpty { slots.removeAll(where: incomplete.contains) }
        let stored = FanOut(token: fanOut.token, group: fanOut.group, messages: fanOut.messages, recipients: recipients)
        let purpose = AppendPurpose.fanOut(stored, floors: floors.map(\.record), heads, slots: slots, gateway: gateway)
        log.append(marks + bodies, for: purpose, into: &actions)
        notifySessions(of: stored, heads, bodies: bodies.map(\.body), isDurable: false, into: &actions)
    }

    /// Notes that a member's stream starts after some number, because they joined later. Logged ahead of the first
    /// messages.
    private mutating func raiseFloor(
        of recipient: FanOut.Recipient, in group: Address
    ) -> (record: ReplicaRecord, slot: Slot)? {
        guard recipient.floor > 0 else { return nil }
        let index = enter(recipient.member, of: recipient.slot)
        guard !accounts[index].accountState.isDeleted else { return nil }
        let key = StreamKey.ofGroup(group, since: recipient.since)
        accounts[index].makeRoom(for: key, from: group, limits: accounts.limits, freed: &freed)
        return accounts[index].skip(key, from: group, upTo: recipient.floor, freed: &freed).map { ($0, recipient.slot) }
    }

    /// Handles group messages that are on disk: notes their locations, informs the sessions, and confirms to the
    /// sequencer the slots in which every mailbox has all of them.
    mutating func fanOutDurable(
        _ fanOut: FanOut, floors: [ReplicaRecord], _ heads: [ReplicaRecord.FanOutHead],
        locations: [LogLocation], slots: [Slot], to gateway: NodeID, into actions: inout [ShardAction]
    ) {
        var leftOut: [(ReplicaRecord.MessageHead, LogLocation)] = []
        for (floor, location) in zip(floors, locations) {
            if case .message(let head) = floor {
                leftOut.append((head, location))
            } else {
                setLocation(floor, at: location)
            }
        }
        let bodies = fanOut.bodies(of: heads)
        for ((head, body), location) in zip(zip(heads, bodies), locations.dropFirst(floors.count)) {
            setLocation(head, bytes: UInt32(body.count) + PendingMessage.headBytesEstimate, at: location)
        }
        for (head, location) in leftOut { leftOutDurable(head, of: fanOut, at: location, into: &actions) }
        var lacking: Set<Slot> = []
        for recipient in fanOut.recipients {
            if isCurrent(recipient.version, of: recipient.slot), let index = accounts.index(of: recipient.member),
                accounts[index].isLogged(fanOut, since: recipient.since)
            {
                continue
            }
            lacking.insert(recipient.slot)
        }
        let kept = lacking.isEmpty ? slots : slots.filter { !lacking.contains($0) }
        actions.reply(.fanOutStored(kept), token: fanOut.token, to: gateway)
        notifySessions(of: fanOut, heads, bodies: bodies, isDurable: true, into: &actions)
    }

    /// Handles the notice of left-out messages when it is on disk: notes its location, and informs the sessions.
    private mutating func leftOutDurable(
        _ head: ReplicaRecord.MessageHead, of fanOut: FanOut, at location: LogLocation,
        into actions: inout [ShardAction]
    ) {
        let body = fanOut.messages.last?.leftOutNotice ?? []
        setLocation(.message(head), bodyBytes: body.count, at: location)
        guard let index = accounts.index(of: head.recipient) else { return }
        let batch = ReplicaRequest.Replicate(
            token: 0, recipient: head.recipient, sender: head.sender, key: head.key,
            messages: [.init(number: head.number, bodyHash: 0, sentAt: head.sentAt, isRetry: true, body: body)])
        notifySessions(of: batch, appended: [0], at: index, into: &actions)
    }

    private mutating func notifySessions(
        of fanOut: FanOut, _ heads: [ReplicaRecord.FanOutHead], bodies: [[UInt8]], isDurable: Bool,
        into actions: inout [ShardAction]
    ) {
        let entered = zip(heads, bodies).map { head, body in
            ReplicaRequest.Replicate.Entry(
                number: head.number, bodyHash: 0, sentAt: head.sentAt, isRetry: true, body: body)
        }
        // Each head lists its recipients in the same order as the request, so one pass over them is enough.
        var next = Array(repeating: 0, count: heads.count)
        var appended: [Int] = []
        for recipient in fanOut.recipients {
            appended.removeAll(keepingCapacity: true)
            for index in heads.indices
            where next[index] < heads[index].recipients.count && heads[index].recipients[next[index]] == recipient {
                next[index] += 1
                appended.append(index)
            }
            guard !appended.isEmpty, let entry = accounts.index(of: recipient.member) else { continue }
            if isDurable { waiting.noteArrival(at: entry, &accounts) }
            guard !accounts[entry].subscriptions.isEmpty else { continue }
            let batch = ReplicaRequest.Replicate(
                token: 0, recipient: recipient.member, sender: fanOut.group,
                key: .ofGroup(fanOut.group, since: recipient.since), messages: entered)
            if isDurable {
                notifySessions(of: batch, appended: appended, at: entry, into: &actions)
            } else {
                pushUnsynced(batch, appended: appended, at: entry, into: &actions)
            }
        }
    }
}

extension FanOut {
    /// The bodies of this request's records, which have the order of its messages.
    fileprivate func bodies(of heads: [ReplicaRecord.FanOutHead]) -> [[UInt8]] {
        var bodies: [[UInt8]] = []
        for message in messages {
            let (own, rest) = MessageContent(bytes: message.body).forMembers
            for head in heads[bodies.count...].prefix(while: { $0.number == message.number }) {
                bodies.append((own[head.recipients[0].member] ?? rest).bytes)
            }
        }
        return bodies
    }
}
