import GRDB
import RoostCore
import RoostEncryption

/// The lifetime of new messages in each conversation, and who tells it to those who have not seen its change.
extension History {
    /// The latest change counts. One that is made on this device has no time yet, and is the latest.
    func setLifetime(_ seconds: UInt32, in id: String, changedAt time: Int64?, isLocal: Bool = false) throws {
        try addConversation(id)
        let before = try lifetime(in: id)
        try run(
            """
            UPDATE conversation SET lifetime = ?1, lifetimeChangedAt = coalesce(?2, max(lifetimeChangedAt, 1)),
            isLifetimeLocal = ?4 OR (isLifetimeLocal AND lifetimeChangedAt = ?2)
            WHERE id = ?3 AND coalesce(lifetimeChangedAt <= ?2, 1)
            """, [seconds, time, id, isLocal])
        if try lifetime(in: id) != before { emit(.conversation(try conversation(id))) }
    }

    func lifetime(in id: String) throws -> UInt32 {
        UInt32(clamping: try numbers("SELECT lifetime FROM conversation WHERE id = ?", [id]).first ?? 0)
    }

    /// Only this account can speak of other conversations than the message's own.
    func receive(_ lifetimes: [ChatLifetime], _ arrival: Arrival) throws {
        let isOwn = arrival.author == user
        for told in isOwn ? lifetimes : Array(lifetimes.prefix(1)) {
            let conversation = isOwn ? told.chat.text : arrival.conversation
            let before = try lifetime(in: conversation)
            // A time in the future would outlast all later changes.
            try setLifetime(told.seconds, in: conversation, changedAt: min(Int64(remote: told.changedAt), arrival.time))
            guard !isOwn, try lifetime(in: conversation) != before else { continue }
            try addLine(.lifetimeChanged(seconds: told.seconds), in: conversation, by: arrival.author)
        }
    }

    /// Somebody is new in a group. The device that has added them tells them, and the one that has set the lifetime.
    package func tellLifetime(inGroup group: String, hasAddedPeople: Bool) throws {
        if try WriterRule(self).bars(.lifetimes([]), by: user, in: group) { return }
        try tell(lifetimesWhere: "id = ? AND (isLifetimeLocal OR ?)", [group, hasAddedPeople], to: group)
    }

    func tellLifetime(to person: String) throws {
        try tell(lifetimesWhere: "id = ?", [person], to: person)
    }

    package func tellOwnDevicesLifetimes() throws {
        try tell(lifetimesWhere: "1", [], to: user)
    }

    private func tell(lifetimesWhere condition: String, _ arguments: StatementArguments, to recipient: String) throws {
        for content in try lifetimes(where: "lifetime > 0 AND \(condition)", arguments) {
            try write(content, to: recipient)
        }
    }

    func lifetimes(where condition: String, _ arguments: StatementArguments) throws -> [Content] {
        let sql = "SELECT * FROM conversation WHERE \(condition) ORDER BY id"
        let all = try rows(sql, arguments).compactMap { row in
            Address(row["id"] as String).map {
                ChatLifetime(chat: $0, seconds: row["lifetime"], changedAt: row["lifetimeChangedAt"])
            }
        }
        return stride(from: 0, to: all.count, by: Content.listMax).map {
            .lifetimes(Array(all[$0...].prefix(Content.listMax)))
        }
    }
}
