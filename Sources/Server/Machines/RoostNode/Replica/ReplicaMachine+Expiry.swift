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
    /// Messages that expired before any device stored them. Their sender must be told.
    struct ExpiredMessages: Equatable, Sendable {
        let user: Address
        let sender: Address
        let key: StreamKey
        var numbers: NumberRuns
    }

    /// Maximum number of messages that expire in one append.
    static let expiriesAtOnce = 1024
    /// Maximum size of the group messages that are read for one append.
    private static let originBytesAtOnce = 4 << 20
    private static let expiryLoadsAtOnce = 64

    /// Seconds until the next attempt after the log refused an expiry notice.
    static let expiryPause: UInt32 = 1

    /// When a message in a mailbox expires. Messages in a group's own mailbox only wait to be sequenced and do not
    /// expire.
    static func expiry(of body: [UInt8], sentAt: WallTime, for recipient: Address) -> MessageExpiry {
        guard !recipient.isGroup else { return .never }
        return MessageContent.expiry(of: body, sentAt: sentAt)
    }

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
            guard let entry = entries[user] else {
                loadToExpire(user, wallTime: wallTime, into: &actions)
                bytesLeft -= ReplicaMachine.originBytesAtOnce / ReplicaMachine.expiryLoadsAtOnce
                continue
            }
            // Another region may deliver these.
            guard !isFenced(user) else {
                if !hasLeft(user) { expiryQueue.note(.soon(after: wallTime), in: user) }
                continue
            }
            let limit = ReplicaMachine.expiriesAtOnce - records.count
            let (due, next) = entry.mailbox.expiring(wallTime: wallTime, limit: limit)
            // Messages that are not on disk yet are checked again a moment later.
            if let next {
                expiryQueue.note(due.count == limit ? next : max(next, .soon(after: wallTime)), in: user)
            }
            for ending in due {
                guard bytesLeft > 0 else {
                    expiryQueue.note(ending.message.expiry, in: user)
                    continue
                }
                if let location = ending.message.location.map({ place(of: $0, for: user) }), ending.sender.isGroup,
                    ending.message.number > stream(ending.key, of: user)?.deliveredUpTo ?? 0
                {
                    if origins[location] == nil { bytesLeft -= Int(ending.message.bodyBytes) }
                    origins[location, default: ExpiringInGroup(number: ending.message.number)].members.append(user)
                }
                let head = ReplicaRecord.MessageHead(
                    recipient: user, sender: ending.sender, key: ending.key, number: ending.message.number,
                    bodyHash: ending.message.bodyHash, sentAt: ending.message.sentAt,
                    expiry: .expired)
                records.append(.message(head))
                logRecords.append(
                    ReplicaRecord.message(head).logRecord(slot: entry.slot, body: MessageContent.expired.bytes))
            }
        }
        guard !records.isEmpty else { return bytesLeft <= 0 }
        if !origins.isEmpty { read(origins.keys.elements, for: .origins(origins.values.elements), into: &actions) }
        let token = newToken()
        appends[token] = .expired(records, wallTime: wallTime)
        actions.append(.append(logRecords, isDurable: true, token: token))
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

    /// Handles expiry notices that are on disk.
    mutating func expiryDurable(_ records: [ReplicaRecord], locations: [LogLocation]) {
        for (record, location) in zip(records, locations) {
            setLocation(record, bodyBytes: MessageContent.expired.bytes.count, at: location)
            if case .message(let head) = record { noteExpired(head) }
        }
    }

    /// Notes an expired message for its sender. On replay it may be an old one: the node may have stopped before it
    /// told the sender.
    mutating func noteExpired(_ head: ReplicaRecord.MessageHead) {
        noteLoss(from: head.number, upTo: head.number, head.key, sender: head.sender, user: head.recipient)
    }

    /// Schedules another attempt after the log refused the expiry notices.
    mutating func expiryRefused(_ records: [ReplicaRecord], wallTime: WallTime) {
        for case .message(let head) in records {
            expiryQueue.note(.soon(after: wallTime), in: head.recipient)
        }
    }
}

extension MessageExpiry {
    /// The time of the next attempt for messages that could not expire at the given time.
    static func soon(after wallTime: WallTime) -> MessageExpiry {
        // Expiry times have 32 bits: a clock set beyond 2106 must not crash the process.
        let second = wallTime.seconds + UInt64(ReplicaMachine.expiryPause)
        return MessageExpiry(seconds: UInt32(min(second, UInt64(MessageExpiry.expired.seconds - 1))))
    }
}
