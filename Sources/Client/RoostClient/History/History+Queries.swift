import Foundation
import GRDB
import RoostEncryption
import RoostFiles

extension History {
    package func message(_ id: Message.ID) throws -> Message? {
        try messages("WHERE id = ?", [id]).first
    }

    package func messages(in conversation: String?, before: Message.ID? = nil, limit: Int = 50) throws -> [Message] {
        let filter = conversation == nil ? "? IS NULL" : "conversation = ?"
        return try messages(
            "WHERE \(filter) AND id < ? ORDER BY id DESC LIMIT ?", [conversation, before ?? .max, max(0, limit)]
        ).reversed()
    }

    func unreadMessages(limit: Int) throws -> [Message] {
        try messages("INDEXED BY unreadMessage WHERE isUnread = 1 ORDER BY id LIMIT ?", [max(0, limit)])
    }

    func messages(withFile id: FileID) throws -> [Message] {
        try messages("WHERE fileID = ? ORDER BY id", [Data(id.bytes)])
    }

    func file(of id: Message.ID) throws -> SharedFile? {
        guard let json: Data = try rows("SELECT file FROM message WHERE id = ?", [id]).first?[0],
            case .file(let file, _) = Content(Array(json))
        else { return nil }
        return file
    }

    package func search(
        _ words: String, in conversation: String? = nil, before: Message.ID? = nil, limit: Int = 50
    ) throws -> [Message] {
        // Quotes keep the person's words from being read as operators.
        let terms = words.unicodeScalars.split { $0.properties.isWhitespace || $0 == "\"" || $0 == "\0" }
        guard !terms.isEmpty else { return [] }
        return try messages(
            """
            JOIN search ON search.rowid = id WHERE search MATCH ? AND search.rowid < ?
            AND conversation = coalesce(?, conversation) ORDER BY search.rowid DESC LIMIT ?
            """,
            [SearchQuery.matching(terms.map { String($0) }), before ?? .max, conversation, max(0, limit)])
    }

    private func messages(_ clauses: String, _ arguments: StatementArguments) throws -> [Message] {
        let sql = """
            SELECT message.*, (
                SELECT id FROM message AS other WHERE +other.conversation = message.conversation
                AND (other.id = message.replyTo OR other.hash = message.replyToHash)) AS answered
            FROM message \(clauses)
            """
        return try rows(sql, arguments).map(message(from:))
    }

    private func message(from row: Row) throws -> Message {
        let id: Message.ID = row["id"]
        var reactions: [String: String] = [:]
        for reaction in try rows("SELECT author, text FROM reaction WHERE message = ? AND text <> ''", [id]) {
            reactions[reaction[0]] = reaction[1] as String
        }
        let body = try (row["body"] as Data?).map { try JSONDecoder().decode(Message.Body.self, from: $0) }
        // As bytes, because a text may contain a zero.
        let text = String(decoding: row["text"] as Data? ?? Data(), as: UTF8.self)
        let status = (row["status"] as Int?).flatMap(Message.Status.init)
        let end = (row["disappearsAt"] as Int64?).map(Date.init(milliseconds:))
        return Message(
            id: id, conversation: row["conversation"], author: row["author"], body: body ?? .text(text),
            time: Date(milliseconds: row["time"]), status: status, failure: row["failure"],
            isFromThisDevice: row["isLocal"], isUnread: row["isUnread"], isEdited: row["editedAt"] as Int64? != nil,
            isForwarded: row["isForwarded"], replyTo: row["answered"], reactions: reactions,
            lifetimeSeconds: row["lifetime"], disappearsAt: end,
            loss: try (row["loss"] as Data?).map { try JSONDecoder().decode(Message.Loss.self, from: $0) },
            note: (row["note"] as String?).map(Message.Note.init),
            isEncrypted: MessageID(column: row["hash"])?.isOfUnencrypted != true)
    }

    // MARK: Conversations

    package func conversations() throws -> [RoostClient.Conversation] {
        try rows(
            """
            SELECT id FROM conversation
            ORDER BY (SELECT max(id) FROM message WHERE message.conversation = conversation.id) DESC, id
            """
        ).map { try conversation($0[0]) }
    }

    package func conversation(_ id: String) throws -> RoostClient.Conversation {
        let row = try rows("SELECT * FROM conversation WHERE id = ?", [id]).first
        let unread = try numbers("SELECT count(*) FROM message WHERE conversation = ? AND isUnread = 1", [id])
        return RoostClient.Conversation(
            id: id, title: row?["title"] ?? id, unreadCount: Int(unread.first ?? 0),
            lastMessage: try messages(in: id, limit: 1).first, draft: row?["draft"] ?? "",
            lifetimeSeconds: row?["lifetime"] ?? 0)
    }

    func addConversation(_ id: String) throws {
        try run("INSERT OR IGNORE INTO conversation (id) VALUES (?)", [id])
    }

    func setTitle(_ title: String, of id: String) throws {
        try addConversation(id)
        if try run("UPDATE conversation SET title = ?1 WHERE id = ?2 AND title IS NOT ?1", [title, id]) > 0 {
            emit(.conversation(try conversation(id)))
        }
    }

    package func setDraft(_ text: String, in id: String) throws {
        if !text.isEmpty { try addConversation(id) }
        try run("UPDATE conversation SET draft = ?1 WHERE id = ?2 AND draft <> ?1", [text, id])
    }
}
