import Foundation
import GRDB
import RoostCore
import RoostEncryption
import RoostFiles

/// The history as the records of a backup.
extension History {
    private static let marks: [String: Message.Status] = ["delivered": .delivered, "read": .read]

    /// The next lasting messages and events, with the ids of their files.
    func backupRecords(after last: Message.ID) throws -> [(id: Message.ID, BackupFormat.Record?, file: FileID?)] {
        let sql = """
            SELECT *, (SELECT json_group_object(author, reaction.text) FROM reaction
                WHERE reaction.message = message.id AND reaction.text <> '') AS reactions
            FROM message WHERE id > ? AND lifetime = 0
            AND (status IS NULL OR status IN (1, 2, 3) OR loss IS NOT NULL) ORDER BY id LIMIT 500
            """
        return try rows(sql, [last]).map { row in
            (row["id"], try record(of: row), (row["fileID"] as Data?).flatMap { FileID(Array($0)) })
        }
    }

    private func record(of row: Row) throws -> BackupFormat.Record? {
        var record = BackupFormat.Record(chat: row["conversation"], author: row["author"], atMs: row["time"])
        guard let text: Data = row["text"] else {
            guard let json: Data = row["body"],
                case .groupChanged(let change) = try JSONDecoder().decode(Message.Body.self, from: json)
            else { return nil }
            record.event = try History.json(change)
            return record
        }
        var content: Content =
            (row["file"] as Data?).map { Content(Array($0)) } ?? .text(String(decoding: text, as: UTF8.self))
        content.marks = Content.Marks(about: MessageID(column: row["replyToHash"]), isForwarded: row["isForwarded"])
        record.id = row["hash"]
        do {
            record.content = Data(try content.json())
        } catch {
            return nil  // One message that no reader would accept must not stop all backups.
        }
        record.mark = History.marks.first { $0.value.rawValue == row["status"] as Int? }?.key
        if row["editedAt"] as Int64? != nil { record.edited = true }
        if row["isUnread"] as Bool { record.unread = true }
        if row["note"] as String? == Message.Note.notFromAdmin.rawValue { record.folded = true }
        let reactions: Data = row["reactions"]
        if reactions.count > 2 { record.reactions = try JSONDecoder().decode([String: String].self, from: reactions) }
        return record
    }

    /// The payloads that this device has had and no longer shows. The backup of another device may still have them.
    func goneRecords() throws -> [BackupFormat.Record] {
        let sql = """
            SELECT hash FROM payload WHERE NOT EXISTS (
                SELECT 1 FROM message WHERE message.hash = payload.hash AND body IS NOT ?) ORDER BY hash
            """
        return try rows(sql, [try History.json(Message.Body.deleted)]).map { BackupFormat.Record(id: $0[0]) }
    }

    /// Adds a record, unless this device has had it. It causes no event.
    func restore(_ record: BackupFormat.Record) throws {
        if let id = record.id, try run("INSERT OR IGNORE INTO payload (hash) VALUES (?)", [id]) == 0 { return }
        let content: Content? = record.content.map { Content(Array($0)) }
        guard let chat = record.chat, Address(chat) != nil, let author = record.author, let time = record.atMs,
            (0..<1 << 53).contains(time), let body = content?.body ?? record.event.flatMap(History.groupChange)
        else { return }
        let twin = "SELECT 1 FROM message WHERE hash IS NULL AND +conversation = ? AND time = ?"
        if record.id == nil, try !rows(twin, [chat, time]).isEmpty { return }
        let status: Message.Status? = author == user ? History.marks[record.mark ?? ""] ?? .sent : nil
        let note: String? = record.folded == true ? Message.Note.notFromAdmin.rawValue : nil
        try addConversation(chat)
        try run("DELETE FROM message WHERE hash = ? AND text IS NULL", [record.id])
        try run(
            """
            INSERT INTO message (conversation, author, time, hash, status, editedAt, note)
            VALUES (?, ?, ?, ?, ?, ?, ?)
            """,
            [chat, author, time, record.id, status?.rawValue, record.edited == true ? time : nil, note])
        let id: Message.ID = db.lastInsertedRowID
        try fill(id, with: body, content, isUnread: record.unread == true)
        try run("UPDATE payload SET message = ? WHERE hash = ?", [id, record.id])
        for (person, text) in record.reactions ?? [:] {
            try run("INSERT INTO reaction VALUES (?, ?, ?, 0)", [id, person, text])
        }
    }

    private static func groupChange(_ json: Data) -> Message.Body? {
        do {
            return .groupChanged(try JSONDecoder().decode(RoostClient.GroupChange.self, from: json))
        } catch {
            return nil  // Other apps have further events.
        }
    }

    // MARK: Contacts as witnesses

    /// The people to whom this account has written last.
    func witnesses() throws -> [String] {
        let sql = """
            SELECT conversation FROM message WHERE author = ?1 AND conversation <> ?1 AND conversation NOT LIKE '~%'
            GROUP BY conversation ORDER BY max(id) DESC LIMIT 20
            """
        return try rows(sql, [user]).map { $0[0] }
    }

    /// The latest lasting message that a person had written to this account before a time.
    func latestMessage(of person: String, before time: UInt64) throws -> MessageID? {
        let sql = """
            SELECT hash FROM message WHERE conversation = ?1 AND author = ?1 AND text IS NOT NULL AND lifetime = 0
            AND time < ?2 ORDER BY id DESC LIMIT 1
            """
        return MessageID(column: try rows(sql, [person, Int64(remote: time)]).first?[0])
    }

    /// Tells the person if a contact who was asked has a message of theirs that the backups lacked.
    func compare(latest id: MessageID, of witness: String) throws {
        guard try value(Bool.self, named: "witness \(witness)") == true else { return }
        try setValue(nil, named: "witness \(witness)")
        if try !hasRead(id) { try addLine(.unknown, note: .backupOlder, in: witness, by: witness) }
    }
}
