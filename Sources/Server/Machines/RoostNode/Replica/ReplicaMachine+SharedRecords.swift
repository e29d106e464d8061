import RoostCore
import RoostMailbox
import RoostServerCore

/// Group messages in the log: all mailboxes of a shard share one record.
extension ReplicaMachine {
    /// Notes a record's location for all mailboxes that still need it.
    mutating func setLocation(_ head: ReplicaRecord.FanOutHead, bytes: UInt32, at location: LogLocation) {
        var mailboxes = 0
        for recipient in head.recipients {
            let key = StreamKey.ofGroup(head.group, since: recipient.since)
            guard let index = entries.index(forKey: recipient.member) else { continue }
            let known = entries.values[index].mailbox.streams[key]?.entry(head.number)
            guard entries.values[index].mailbox.setLocation(location, key: key, number: head.number, isShared: true)
            else { continue }
            mailboxes += 1
            if let known { freed.add(known) }
        }
        if mailboxes == 0 {
            freed.add(segment: location.segment, bytes: bytes)
        } else {
            shared[location] = Share(mailboxes: mailboxes, bytes: bytes)
        }
    }

    /// Subtracts mailboxes that no longer need their records. A record that no mailbox needs is dead.
    mutating func takeShares() {
        for location in freed.takeShares() {
            guard var share = shared[location] else { continue }
            share.mailboxes -= 1
            if share.mailboxes == 0 {
                shared.removeValue(forKey: location)
                freed.add(segment: location.segment, bytes: share.bytes)
            } else {
                shared[location] = share
            }
        }
    }

    /// The record, reduced to the recipients that still need it at this location.
    func stillNeeded(
        _ head: ReplicaRecord.FanOutHead, at location: LogLocation
    ) -> ReplicaRecord.FanOutHead {
        var head = head
        head.recipients.removeAll { recipient in
            let key = StreamKey.ofGroup(head.group, since: recipient.since)
            let entry = stream(key, of: recipient.member)?.entry(head.number)
            return entry?.location != location
        }
        return head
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
