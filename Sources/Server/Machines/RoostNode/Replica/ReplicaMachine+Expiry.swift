import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// Messages that expire undelivered. Each owner drops what is due by its own clock. It logs an expiry notice under the
/// message's number and frees the message's space in the log. Readers get the notice instead of the message, and the
/// sender is told.
extension ReplicaMachine {
    /// Maximum number of messages that expire in one append.
    static let expiriesAtOnce = 1024
    /// Maximum size of the group messages that are read for one append.
    private static let originBytesAtOnce = 4 << 20
    private static let expiryLoadsAtOnce = 64

    /// Seconds until the next attempt after the log refused an expiry notice.
    static let expiryPause: UInt32 = 1

    /// Replaces messages that are due by their expiry notices.
    /// - Returns: whether more may be due.
    mutating func expireMessages(wallTime: WallTime, into actions: inout [ShardAction]) -> Bool {
        var records: [ReplicaRecord] = []
        var logRecords: [LogRecord] = []
        var origins: OrderedDictionary<BodyPlace, ExpiringInGroup> = [:]
        var bytesLeft = ReplicaMachine.originBytesAtOnce
        while records.count < ReplicaMachine.expiriesAtOnce, bytesLeft > 0,
            let user = expiryQueue.next(wallTime: wallTime)
        {
            guard let entry = accounts[user] else {
                loadToExpire(user, wallTime: wallTime, into: &actions)
                bytesLeft -= ReplicaMachine.originBytesAtOnce / ReplicaMachine.expiryLoadsAtOnce
                continue
            }
            // Another region may deliver these.
            guard !accounts.isFenced(user) else {
                if !accounts.hasLeft(user) { expiryQueue.note(.soon(after: wallTime), in: user) }
                continue
            }
            let limit = ReplicaMachine.expiriesAtOnce - records.count
            let (due, next) = entry.mailbox.expiring(wallTime: wallTime, limit: limit)
            // Messages that are not on disk yet are checked again a moment later.
            if let next { expiryQueue.note(due.count == limit ? next : max(next, .soon(after: wallTime)), in: user) }
            for ending in due {
                guard bytesLeft > 0 else {
                    expiryQueue.note(ending.message.expiry, in: user)
                    continue
                }
                if ending.sender.isGroup, let stored = ending.message.location,
                    ending.message.number > accounts.stream(ending.key, of: user)?.deliveredUpTo ?? 0
                {
                    let location: BodyPlace = bundles.place(of: stored, in: Whole(of: user, in: entry.slot))
                    if origins[location] == nil { bytesLeft -= Int(ending.message.bodyBytes) }
                    origins[location, default: ExpiringInGroup(number: ending.message.number)].members.append(user)
                }
                let head = ReplicaRecord.MessageHead(
                    recipient: user, sender: ending.sender, key: ending.key, number: ending.message.number,
                    bodyHash: ending.message.bodyHash, sentAt: ending.message.sentAt, expiry: .expired)
                records.append(.message(head))
                logRecords.append(
                    ReplicaRecord.message(head).logRecord(slot: entry.slot, body: MessageContent.expired.bytes))
            }
        }
        guard !records.isEmpty else { return bytesLeft <= 0 }
        if !origins.isEmpty { log.read(origins.keys.elements, for: .origins(origins.values.elements), into: &actions) }
        log.append(logRecords, for: .expired(records, wallTime: wallTime), into: &actions)
        return records.count == ReplicaMachine.expiriesAtOnce || bytesLeft <= 0
    }

    private mutating func loadToExpire(_ user: Address, wallTime: WallTime, into actions: inout [ShardAction]) {
        guard let slot = ring?.slot(of: user) else { return expiryQueue.note(.soon(after: wallTime), in: user) }
        guard let row = bundles[user, in: slot], row.isIdle else { return }
        guard row.summary.expiry.isDue(wallTime: wallTime) else {
            return expiryQueue.note(row.summary.expiry, in: user)
        }
        // In case the load fails.
        expiryQueue.note(.soon(after: wallTime), in: user)
        let whole = Whole(of: user, in: slot)
        if !loads.isLoading(whole) { _ = admit(.expire(user), about: [whole], into: &actions) }
    }
}

extension MessageExpiry {
    /// When a message in a mailbox expires. Messages in a group's own mailbox only wait to be sequenced and do not
    /// expire.
    init(of body: [UInt8], sentAt: WallTime, for recipient: Address) {
        self = recipient.isGroup ? .never : MessageContent.expiry(of: body, sentAt: sentAt)
    }

    /// The time of the next attempt for messages that could not expire at the given time.
    static func soon(after wallTime: WallTime) -> MessageExpiry {
        // Expiry times have 32 bits: a clock set beyond 2106 must not crash the process.
        let second = wallTime.seconds + UInt64(ReplicaMachine.expiryPause)
        return MessageExpiry(seconds: UInt32(min(second, UInt64(MessageExpiry.expired.seconds - 1))))
    }
}
