import Foundation
import GRDB
import RoostEncryption

/// The person's own messages and changes. They are shown at once, and wait in the outbox.
extension History {
    /// Asks the machine to drop a draft. Returns `false` if it may have left the device.
    package typealias Withdraw = (UInt64) -> Bool

    /// Below the machine's limit, which also counts the messages with keys.
    private static let outboxMax = EncryptedSession.draftsMax / 2

    /// Returns the new entry of the history, if the content has one.
    @discardableResult
    package func write(_ content: Content, to conversation: String, replyingTo target: Message.ID? = nil) throws
        -> Message?
    {
        if let target, try message(target)?.conversation != conversation { throw Failure.unknownMessage }
        // Others can cause such answers. They must neither fill the outbox nor fail the step that has read the request.
        if content.isControl, try unsentCount >= History.outboxMax / 2 { return nil }
        var content = content
        content.marks?.lifetimeSeconds = try lifetime(in: conversation)
        try check(content, in: conversation)
        guard let body = content.body else {
            try enqueue(content, in: conversation, message: nil, target: nil)
            return nil
        }
        try addConversation(conversation)
        try run(
            "INSERT INTO message (conversation, author, time, replyTo, status, isLocal) VALUES (?, ?, ?, ?, 0, 1)",
            [conversation, user, try nodeTime, target])
        let id = db.lastInsertedRowID
        try fill(id, with: body, content, isUnread: false)
        try enqueue(content, in: conversation, message: id, target: try target.flatMap { try hasName($0) ? $0 : nil })
        if case .lifetime(let seconds) = content {
            try setLifetime(seconds, in: conversation, changedAt: nil, isLocal: true)
        }
        let message = try message(id)
        if let message { emit(.message(message)) }
        return message
    }

    /// Edits, deletes or reacts. The deletion of a message that has not left the device removes it without a trace.
    package func write(change: Content, of id: Message.ID, withdraw: Withdraw) throws {
        guard let message = try message(id) else { throw Failure.unknownMessage }
        if let objection = try objection(to: change, of: id, by: user, at: try nodeTime) { throw objection }
        if case .deletion = change {
            if try self.withdraw(id, withdraw) || !hasName(id) { return try remove([id], from: message.conversation) }
        } else {
            try check(change, in: message.conversation)
            guard try hasName(id) else { throw Failure.invalid(reason: "this message was not sent: write it again") }
        }
        try enqueue(change, in: message.conversation, message: nil, target: id)
        try apply(change, to: id, by: user, at: nil)
        try report(id, as: RoostClient.Event.changed)
    }

    /// Removes messages from this device, and stops those that have not left it.
    func removeLocally(_ ids: [Message.ID], from conversation: String, withdraw: Withdraw) throws {
        for id in ids { _ = try self.withdraw(id, withdraw) }
        try remove(ids, from: conversation)
    }

    /// Empties a conversation, and tells the devices of both people to do the same.
    package func writeErasure(of conversation: String, withdraw: Withdraw) throws {
        let ids = try numbers("SELECT id FROM message WHERE conversation = ?", [conversation])
        let times: [Int64] = try numbers("SELECT max(time) FROM message WHERE conversation = ?", [conversation])
        // The minute allows for the error of `nodeTime`.
        let limit: Int64 = max(try nodeTime, times.first ?? 0) + 60_000
        try TransferredRecords(self).noteErasure(of: conversation, upTo: try nodeTime)
        try write(.erasure(upToMs: UInt64(clamping: limit)), to: conversation)
        try releaseFiles(of: ids)
        try removeLocally(ids, from: conversation, withdraw: withdraw)
        try erase(conversation, upTo: .max)
        try setDraft("", in: conversation)
    }

    private func withdraw(_ id: Message.ID, _ withdraw: Withdraw) throws -> Bool {
        guard let entry = try outbox(where: "message = ?", [id]).first, entry.draft.map(withdraw) ?? true else {
            return false
        }
        try drop(entry)
        try releaseFiles(of: [id])
        try removeFromBatch(id)
        return true
    }

    /// Whether other devices know the message by a hash, or will.
    private func hasName(_ id: Message.ID) throws -> Bool {
        try !rows("SELECT 1 FROM message WHERE id = ? AND (hash IS NOT NULL OR status = 0)", [id]).isEmpty
    }

    private func check(_ content: Content, in conversation: String) throws {
        try WriterRule(self).checkOwn(content, in: conversation)
        let length: Int
        do {
            length = try content.about(.pending).json().count
        } catch {
            length = .max
        }
        guard length <= EncryptedSession.contentBytesMax else {
            switch content {
            case .reaction: throw Failure.invalid(reason: "reaction too long: use one emoji")
            case .lifetime: throw Failure.invalid(reason: "lifetime too long: the limit is 365 days")
            default: throw Failure.tooLong
            }
        }
        guard try unsentCount < History.outboxMax else { throw Failure.outboxFull }
    }

    func enqueue(_ content: Content, in conversation: String, message: Message.ID?, target: Message.ID?) throws {
        try run(
            """
            INSERT INTO outbox (conversation, content, message, target, targetHash)
            VALUES (?1, ?2, ?3, ?4, (SELECT hash FROM message WHERE id = ?4))
            """, [conversation, Data(try content.json()), message, target])
    }
}
