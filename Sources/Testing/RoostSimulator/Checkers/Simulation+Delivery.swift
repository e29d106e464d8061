import RoostCore
import RoostFrames

/// I2 and I11: every message that a person gets was sent to that person and is unchanged, and first deliveries have no
/// gaps.
extension Simulation {
    /// Checks a message that has arrived. False if it breaks a rule.
    mutating func checkDelivery(_ message: ServerFrame.Message, to reader: Int) -> Bool {
        guard !message.key.isCopy else { return checkCopy(message, to: reader) }
        let name = people[reader].name
        let account = first(of: reader)
        guard let from = people.firstIndex(where: { $0.user == message.from && $0.device == message.key.device }),
            let stream = people[from].outbox.first(where: { $0.to == account })
        else {
            violate(.delivery, "\(name) got a message from a person who never writes to it")
            return false
        }
        let sender = people[from].name
        let hasExpired = message.content == .expired
        if hasExpired, !mayHaveExpired(from: from, to: account, number: message.number) {
            violate(.expiry, "\(name) was told that \(message.number) of \(sender) has expired, before its time")
        }
        guard hasExpired || message.content == content(from: from, to: account, number: message.number) else {
            violate(.delivery, "\(name) got a message that differs from the sent one: \(sender) \(message.number)")
            return false
        }
        guard message.number <= stream.written else {
            violate(.delivery, "\(name) got \(message.number) of \(sender), who wrote \(stream.written)")
            return false
        }
        let watermark = people[reader].watermarks[message.key] ?? 0
        // Messages from before the device was linked may have gaps: the device got those that were still stored.
        let owed = owed(message.key, to: reader) ?? 1
        guard
            message.number <= owed || isNotifiedOfMissing(message, on: reader)
                || mayFollow(watermark, message, from: from, to: account)
        else {
            violate(.order, "\(name) has stored \(watermark) and got \(message.number) of \(sender)")
            return false
        }
        return true
    }

    /// Whether a message is the next one for the device. If not, all messages between must have been lost with their
    /// owners, and no remaining owner may have them.
    private mutating func mayFollow(
        _ watermark: StreamNumber, _ message: ServerFrame.Message, from sender: Int, to reader: Int
    ) -> Bool {
        guard message.number > watermark.next else { return true }
        let stream = RunRecord.Stream(sender: sender, reader: reader)
        let lost = (watermark.next..<message.number).filter { !isWaived(stream, $0) }
        guard !lost.isEmpty else { return true }
        guard message.lostFrom > 0, message.lostFrom <= watermark.next else { return false }
        record.reportedLost[stream, default: []].formUnion(lost)
        if losses.isBeyondPromises {
            return lost.allSatisfy { $0 > record.sent[stream] ?? 0 || losses.mayBeLost(self.message($0, of: stream)) }
        }
        return record.sentAtLoss[stream] != nil && record.kept[stream]?.isDisjoint(with: lost) != false
    }
}
