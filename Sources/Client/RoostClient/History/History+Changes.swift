import Foundation
import GRDB
import RoostEncryption

/// Edits, deletions and reactions. The nodes cannot see them, so only these rules protect a message.
extension History {
    /// How many changes of one author may wait for their messages.
    private static let earlyChangesMax = 200
    /// How long they wait: after 14 days the sender can no longer repair a message.
    private static let earlyChangeLifetime: Int64 = 14 * 24 * 3600 * 1000

    func receive(change: Content, of target: MessageID, _ arrival: Arrival) throws {
        guard try hasRead(target), try change != .deletion(target) || !BackupRecords(self).mayBringBack(target) else {
            return try keep(change, of: target, by: arrival.author, in: arrival.conversation, at: arrival.time)
        }
        let sql = "SELECT id FROM message WHERE hash = ? AND +conversation = ? AND text IS NOT NULL"
        guard let id = try numbers(sql, [target.data, arrival.conversation]).first,
            try objection(to: change, of: id, by: arrival.author, at: arrival.time) == nil
        else { return }
        try apply(change, to: id, by: arrival.author, at: arrival.time)
        try report(id, as: RoostClient.Event.changed)
    }

    /// Why a change does not count; `nil` if it does.
    func objection(to change: Content, of id: Message.ID, by author: String, at time: Int64) throws -> Failure? {
        guard let row = try rows("SELECT * FROM message WHERE id = ?", [id]).first else { return .unknownMessage }
        // The nodes may have dropped a deletion, so the person can repeat it.
        let isOpen: Bool =
            try row["text"] as Data? != nil || change == .deletion(.pending) && message(id)?.body == .deleted
        guard isOpen else { return .invalid(reason: "this message has no content to change") }
        if MessageID(column: row["hash"])?.isOfUnencrypted == true {
            return .invalid(reason: "this message was not encrypted, so other devices cannot find it: write a new one")
        }
        guard let window = change.changeTimeMilliseconds else { return nil }
        guard row["author"] as String == author else { return .notYours }
        if case .edit = change, row["file"] as Data? != nil { return .invalid(reason: "a file cannot be edited") }
        // The window of an own message begins when it is sent.
        let isSent = row["hash"] as Data? != nil
        return isSent && time - (row["time"] as Int64) > Int64(window) ? .tooLate : nil
    }

    /// Two devices of one author write on different streams, so the time decides which change is the latest. A change
    /// that is made on this device has no time yet, and is the latest.
    func apply(_ change: Content, to id: Message.ID, by author: String, at time: Int64?) throws {
        let before: Message? = try message(id)
        effects.trail.willChange(before, isLocal: time == nil && author == user)
        switch change {
        case .edit(_, let text):
            try run(
                """
                UPDATE message SET text = ?1, editedAt = coalesce(?2, editedAt, 0)
                WHERE id = ?3 AND coalesce(editedAt <= ?2, 1)
                """, [Data(text.utf8), time, id])
            try setNeedsScrub()
        case .deletion(_, let named):
            if named != nil { try AdminDeletions(self).mark(id) }
            try releaseFiles(of: [id])
            try forgetContent(of: id)
            try fill(id, with: .deleted, nil, isUnread: false)
            try run("DELETE FROM reaction WHERE message = ?", [id])
            try startLifetime(of: id)
        case .reaction(_, let text):
            try run(
                """
                INSERT INTO reaction VALUES (?1, ?2, ?3, coalesce(?4, 0))
                ON CONFLICT DO UPDATE SET text = ?3, time = coalesce(?4, time) WHERE coalesce(time <= ?4, 1)
                """, [id, author, text, time])
        default: break
        }
    }

    func keep(_ change: Content, of target: MessageID, by author: String, in chat: String, at time: Int64) throws {
        // The text of an edit must not stay for long where messages disappear.
        let lifetime = Int64(try lifetime(in: chat)) * 1000
        let end = now + min(History.earlyChangeLifetime, lifetime > 0 ? max(lifetime, 60_000) : .max)
        try run(
            "INSERT INTO earlyChange VALUES (?, ?, ?, ?, ?, ?)",
            [target.data, chat, author, time, Data(try change.json()), end])
        let oldest: String = """
            rowid IN (SELECT rowid FROM earlyChange WHERE author = ? ORDER BY rowid DESC LIMIT -1 OFFSET ?)
            """
        try UnmetDeletion.endChanges(where: oldest, [author, History.earlyChangesMax], in: self)
    }

    /// Returns whether the message has changed.
    @discardableResult
    func applyEarlyChanges(of hash: MessageID, to id: Message.ID, in conversation: String) throws -> Bool {
        var hasChanged = false
        let sql = "SELECT * FROM earlyChange WHERE target = ? AND conversation = ? ORDER BY rowid"
        for row in try rows(sql, [hash.data, conversation]) {
            let change = Content(Array(row["content"] as Data))
            guard try objection(to: change, of: id, by: row["author"], at: row["time"]) == nil else { continue }
            try apply(change, to: id, by: row["author"], at: row["time"])
            hasChanged = true
        }
        try run("DELETE FROM earlyChange WHERE target = ?", [hash.data])
        return hasChanged
    }
}
