import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Group messages in the log: all mailboxes of a shard share one record. A mailbox that arrives with a later slot joins
/// as a *guest*, through a record without a body.
extension ReplicaMachine {
    /// A record that several mailboxes need, or that a bundle refers to.
    struct Share: Equatable, Sendable {
        var mailboxes: Int
        let bytes: UInt32
        /// Whether the record came with a slot, and the cleaner has not reached it.
        var takesGuests: Bool = false
        var guests: [Address: Guest] = [:]
    }

    struct Guest: Equatable, Sendable {
        let slot: Slot
        /// The segment of the record that says so.
        var segment: UInt32
    }

    /// Notes a record's location for all mailboxes that still need it.
    mutating func setLocation(_ head: ReplicaRecord.FanOutHead, bytes: UInt32, at location: LogLocation) {
        let mailboxes: Int = point(head, to: location)
        if mailboxes == 0 {
            freed.add(segment: location.segment, bytes: bytes)
        } else {
            shared[location] = Share(mailboxes: mailboxes, bytes: bytes)
        }
    }

    /// Notes the location of a guest's record.
    mutating func setLocation(guest head: ReplicaRecord.FanOutHead, of body: LogLocation, at location: LogLocation) {
        guard shared[body] != nil, let guest = head.recipients.first, point(head, to: body) > 0 else {
            return freed.add(segment: location.segment, bytes: PendingMessage.headBytesEstimate)
        }
        freed.add(segment: shared[body]?.guests[guest.member]?.segment, bytes: PendingMessage.headBytesEstimate)
        shared[body]?.mailboxes += 1
        shared[body]?.guests[guest.member] = Guest(slot: guest.slot, segment: location.segment)
    }

    /// Sets a message's location in the mailboxes that still hold it, and returns their number.
    mutating func point(_ head: ReplicaRecord.FanOutHead, to location: LogLocation) -> Int {
        var mailboxes: Int = 0
        for recipient in head.recipients {
            let key = StreamKey.ofGroup(head.group, since: recipient.since)
            guard let index = entries.index(forKey: recipient.member) else { continue }
            noteRecord(at: index)
            let known: PendingMessage? = entries.values[index].mailbox.streams[key]?.entry(head.number)
            guard entries.values[index].mailbox.setLocation(location, key: key, number: head.number, isShared: true)
            else { continue }
            mailboxes += 1
            if let known { freed.add(known) }
        }
        return mailboxes
    }

    /// Keeps a message's record alive for the bundle of an entry.
    mutating func refer(to held: Mailbox.Held, at location: LogLocation, from index: Int) {
        if !held.message.isShared {
            shared[location] = Share(mailboxes: 1, bytes: held.message.logBytes)
            entries.values[index].mailbox.setLocation(
                location, key: held.key, number: held.message.number, isShared: true)
        }
        let user: Address = entries.keys[index]
        freed.add(segment: shared[location]?.guests[user]?.segment, bytes: PendingMessage.headBytesEstimate)
        shared[location]?.guests[user]?.segment = LogLocation.bundleSegment
        shared[location]?.mailboxes += 1
    }

    /// Subtracts mailboxes that no longer need their records.
    mutating func takeShares() {
        for location in freed.takeShares() { releaseShare(at: location) }
    }

    /// A record that no mailbox needs is dead.
    mutating func releaseShare(at location: LogLocation) {
        guard let index = shared.index(forKey: location) else { return }
        shared.values[index].mailboxes -= 1
        guard shared.values[index].mailboxes <= 0 else { return }
        let share: Share = shared.remove(at: index).value
        freed.add(segment: location.segment, bytes: share.bytes)
        guard !share.guests.isEmpty else { return }
        for segment in share.guests.values.map(\.segment).sorted() {
            freed.add(segment: segment, bytes: PendingMessage.headBytesEstimate)
        }
    }

    func guests(of location: LogLocation) -> [Whole] {
        (shared[location]?.guests ?? [:]).sorted { $0.key < $1.key }.map { Whole(of: $0.key, in: $0.value.slot) }
    }

    func isLive(guest head: ReplicaRecord.FanOutHead, of body: LogLocation, in segment: UInt32) -> Bool {
        head.recipients.contains { shared[body]?.guests[$0.member]?.segment == segment && needs($0, head, at: body) }
    }

    /// The record with exactly the recipients that still need it at this location, guests included.
    func stillNeeded(
        _ head: ReplicaRecord.FanOutHead, at location: LogLocation
    ) -> ReplicaRecord.FanOutHead {
        var needed: ReplicaRecord.FanOutHead = head
        for guest in guests(of: location) {
            needed.recipients.removeAll { $0.member == guest.address }
            needed.recipients += (entries[guest.address]?.mailbox.streams.keys ?? []).compactMap {
                FanOut.Recipient(guest.address, in: guest.slot, reading: $0, of: head.group)
            }
        }
        needed.recipients.removeAll { !needs($0, head, at: location) }
        return needed
    }

    private func needs(_ reader: FanOut.Recipient, _ head: ReplicaRecord.FanOutHead, at location: LogLocation) -> Bool {
        stream(.ofGroup(head.group, since: reader.since), of: reader.member)?.entry(head.number)?.location == location
    }

    /// Replays a record at startup.
    mutating func replay(_ head: ReplicaRecord.FanOutHead, bodyBytes: Int) {
        for recipient in head.recipients {
            let index = enter(recipient.member, of: recipient.slot)
            entries.values[index].mailbox.append(
                .ofGroup(head.group, since: recipient.since), from: head.group, author: head.author,
                number: head.number, bodyHash: 0, bodyBytes: bodyBytes, sentAt: head.sentAt,
                expiry: head.expiry)
            expiryQueue.note(head.expiry, in: recipient.member)
        }
    }
}

extension FanOut.Recipient {
    /// `nil` if the stream is not one of the group.
    fileprivate init?(_ member: Address, in slot: Slot, reading key: StreamKey, of group: Address) {
        guard group.isGroup, let since = GroupVersion(exactly: key.stream.rawValue),
            StreamKey.ofGroup(group, since: since) == key
        else { return nil }
        self.init(slot: slot, version: 0, member: member, since: since, floor: 0)
    }
}

extension ReplicaRecord.FanOutHead {
    /// One mailbox's message in the form that can be shared; `nil` if it is not from a group, or has expired.
    init?(_ head: ReplicaRecord.MessageHead, author: Address?, slot: Slot) {
        guard head.expiry != .expired,
            let recipient = FanOut.Recipient(head.recipient, in: slot, reading: head.key, of: head.sender)
        else { return nil }
        self.init(
            group: head.sender, author: author ?? head.sender, number: head.number, sentAt: head.sentAt,
            expiry: head.expiry, recipients: [recipient])
    }
}
