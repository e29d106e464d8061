import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Group messages that a member's mailbox has no room for. The sequence cannot refuse one member's copy, so they keep
/// their numbers as lost ones. The latest of them becomes a notice, which tells the reader without a further message.
extension ReplicaMachine {
    /// Leaves messages of a fan-out out of one mailbox, and tells their authors and the group.
    /// - Returns: the records to log with the fan-out.
    mutating func leaveOut(
        _ numbers: NumberRuns, of fanOut: FanOut, for recipient: FanOut.Recipient
    ) -> [(record: ReplicaRecord, slot: Slot)] {
        let (group, member) = (fanOut.group, recipient.member)
        let index = enter(member, of: recipient.slot)
        let key = StreamKey.ofGroup(group, since: recipient.since)
        var records: [ReplicaRecord] = []
        for run in numbers.runs {
            var (from, upTo) = (run.from, run.upTo)
            if let last = fanOut.messages.last, last.number == upTo {
                // The notice replaces the one before it, so a flood leaves only one.
                if stream(key, of: member)?.entry(from.previous)?.expiry == .expired { from = from.previous }
                upTo = upTo.previous
                entries.values[index].mailbox.append(
                    key, from: group, number: last.number, bodyHash: 0, bodyBytes: last.leftOutNotice.count,
                    sentAt: last.sentAt, expiry: .expired)
                records.append(
                    .message(
                        .init(
                            recipient: member, sender: group, key: key, number: last.number, bodyHash: 0,
                            sentAt: last.sentAt, expiry: .expired)))
            }
            guard from > 0, from <= upTo,
                let lost = entries.values[index].mailbox.lose(
                    key, from: group, LostNumbers(from: from, upTo: upTo), freed: &freed)
            else { continue }
            records.append(.lost(of: member, key, from: group, lost))
        }
        lossReports.append(LossReport(mailbox: group, key: key, reader: member, numbers: numbers))
        for message in fanOut.messages where numbers.contains(message.number) {
            entries.values[index].mailbox.doNotCount(key, number: message.number)
            if let origin = MessageContent(bytes: message.body).header.origin { tellAuthor(origin, lostFor: member) }
        }
        return records.map { ($0, recipient.slot) }
    }

    /// Handles a notice that is on disk: notes its location, and informs the sessions.
    mutating func leftOutDurable(
        _ head: ReplicaRecord.MessageHead, of fanOut: FanOut, at location: LogLocation,
        into actions: inout [ShardAction]
    ) {
        let body = fanOut.messages.last?.leftOutNotice ?? []
        setLocation(.message(head), bodyBytes: body.count, at: location)
        guard let index = entries.index(forKey: head.recipient) else { return }
        let batch = ReplicaRequest.Replicate(
            token: 0, recipient: head.recipient, sender: head.sender, key: head.key,
            messages: [.init(number: head.number, bodyHash: 0, sentAt: head.sentAt, isRetry: true, body: body)])
        notifySessions(of: batch, appended: [0], at: index, into: &actions)
    }
}

extension FanOut.Message {
    /// What a reader gets in place of this message: an expiry notice with the origin.
    var leftOutNotice: [UInt8] {
        let origin = MessageContent(bytes: body).header.origin
        return MessageContent(MessageHeader(kind: .expired, origin: origin), body: []).bytes
    }
}
