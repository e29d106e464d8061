import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// Fan-out on the replica side: storing a group's messages for the members whose mailboxes are here. All mailboxes
/// share one log record per message, except for those that have a part of their own in a divided one.
extension ReplicaMachine {
    /// Stores group messages for mailboxes of this shard. Recipients whose slot has another version are left out, and
    /// the sequencer sends them again.
    mutating func store(
        _ fanOut: FanOut, from gateway: NodeID, withoutConfirming incomplete: Set<Slot>,
        into actions: inout [ShardAction]
    ) {
        guard let ring else { return }
        let recipients = fanOut.recipients.filter { recipient in
            ring.contains(recipient.slot) && ring.version(of: recipient.slot) == recipient.version
        }
        guard !recipients.isEmpty, !isDiskFull else {
            let kind = GatewayReply.Kind.stale(epoch: ring.epoch)
            return reply(kind, token: fanOut.token, to: gateway, into: &actions)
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
                group: fanOut.group, author: author ?? fanOut.group, number: message.number,
                sentAt: message.sentAt,
                expiry: MessageContent.expiry(of: message.body, sentAt: message.sentAt),
                recipients: [])
            let (own, rest) = MessageContent(bytes: message.body).forMembers
            for (place, recipient) in recipients.enumerated() {
                let part = own[recipient.member]
                switch append(header, head, bodyBytes: (part ?? rest).bytes.count, for: recipient) {
                case .append:
                    if let part {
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
            floors += leaveOut(numbers, of: fanOut, for: recipients[place])
        }
        let notice = omitted.isEmpty ? [] : fanOut.messages.last?.leftOutNotice ?? []
        let marks = floors.map { record, slot in
            if case .message = record {
                record.logRecord(slot: slot, body: notice)
            } else {
                record.logRecord(slot: slot)
            }
        }
        let records = marks + bodies
        let token = newToken()
        var slots: [Slot] = []
        for recipient in recipients where slots.last != recipient.slot { slots.append(recipient.slot) }
        if !incomplete.isEmpty { slots.removeAll(where: incomplete.contains) }
        let stored = FanOut(token: fanOut.token, group: fanOut.group, messages: fanOut.messages, recipients: recipients)
        appends[token] = .fanOut(stored, floors: floors.map(\.record), heads, slots: slots, gateway: gateway)
        actions.append(.append(records, isDurable: true, token: token))
        notifySessions(of: stored, heads, bodies: bodies.map(\.body), isDurable: false, into: &actions)
    }

    /// Notes that a member's stream starts after some number, because they joined later. Logged ahead of the first
    /// messages.
    private mutating func raiseFloor(
        of recipient: FanOut.Recipient, in group: Address
    ) -> (record: ReplicaRecord, slot: Slot)? {
        guard recipient.floor > 0 else { return nil }
        let index = enter(recipient.member, of: recipient.slot)
        guard !entries.values[index].accountState.isDeleted else { return nil }
        let key = StreamKey.ofGroup(group, since: recipient.since)
        makeRoom(for: key, from: group, at: index)
        let rose = entries.values[index].mailbox.acknowledge(
            key, from: group, by: .skipped, upTo: recipient.floor, freed: &freed)
        guard rose else { return nil }
        let floor = ReplicaRequest.Acknowledge(
            user: recipient.member, by: .skipped, key: key, sender: group, upTo: recipient.floor)
        return (.watermark(floor), recipient.slot)
    }

    /// Adds a message to one mailbox, if it has room and its account is not deleted.
    private mutating func append(
        _ header: MessageHeader, _ head: ReplicaRecord.FanOutHead, bodyBytes: Int, for recipient: FanOut.Recipient
    ) -> AppendDecision {
        let index = enter(recipient.member, of: recipient.slot)
        guard !entries.values[index].accountState.isDeleted else { return .alreadyHeld }
        let key = StreamKey.ofGroup(head.group, since: recipient.since)
        makeRoom(for: key, from: head.group, at: index)
        let decision = entries.values[index].mailbox.decide(
            key, groupMessageOf: head.author, number: head.number, limits: limits)
        guard decision == .append || decision == .mailboxFull && header.kind == .groupEvent else { return decision }
        entries.values[index].mailbox.append(
            key, from: head.group, author: head.author, number: head.number, bodyHash: 0,
            bodyBytes: bodyBytes, sentAt: head.sentAt, expiry: head.expiry)
        noteUnread(header, key, number: head.number, from: head.group, to: recipient.member, at: index)
        expiryQueue.note(head.expiry, in: recipient.member)
        return .append
    }

    /// Removes messages that the log refused: they were never stored.
    mutating func withdraw(_ heads: [ReplicaRecord.FanOutHead], of fanOut: FanOut) {
        for head in heads.reversed() {
            for recipient in head.recipients {
                let key = StreamKey.ofGroup(head.group, since: recipient.since)
                withdraw(key, number: head.number, from: recipient.member)
            }
        }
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
        for recipient in fanOut.recipients
        where !isCurrent(recipient.version, of: recipient.slot) || !isLogged(fanOut, for: recipient) {
            lacking.insert(recipient.slot)
        }
        let kept = lacking.isEmpty ? slots : slots.filter { !lacking.contains($0) }
        reply(.fanOutStored(kept), token: fanOut.token, to: gateway, into: &actions)
        notifySessions(of: fanOut, heads, bodies: bodies, isDurable: true, into: &actions)
    }

    private func isLogged(_ fanOut: FanOut, for recipient: FanOut.Recipient) -> Bool {
        guard let index = entries.index(forKey: recipient.member) else { return false }
        // Deleted accounts need no messages.
        guard !entries.values[index].accountState.isDeleted else { return true }
        let key = StreamKey.ofGroup(fanOut.group, since: recipient.since)
        guard let stream = entries.values[index].mailbox.streams[key] else { return false }
        // Messages that are lost for good cannot be sent again.
        return fanOut.messages.allSatisfy { stream.isLogged($0.number) || stream.isLost($0.number) }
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
            guard !appended.isEmpty, let entry = entries.index(forKey: recipient.member) else { continue }
            if isDurable { noteArrival(at: entry) }
            guard !entries.values[entry].subscriptions.isEmpty else { continue }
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
