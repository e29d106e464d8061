import Foundation
import GRDB
import RoostConnection
import RoostEncryption

/// The lifetimes of texts and files that were written before this device had caught up.
struct WaitingLifetimes {
    private let history: History

    init(_ history: History) { self.history = history }

    /// A change from elsewhere holds for each message that was written after it. For an earlier message it holds only
    /// if it shortens the lifetime: the author has relied on that one.
    func renew() throws {
        // A change that waits here will be the latest one, and the messages behind it follow it already.
        var changedHere: Set<String> = []
        for entry in try history.outbox(where: "1") {
            if case .lifetime = entry.content { changedHere.insert(entry.conversation) }
            guard entry.draft == nil, !changedHere.contains(entry.conversation), let id = entry.message,
                let old = entry.content.marks?.lifetimeSeconds, let new = try lifetime(of: id, replacing: old)
            else { continue }
            var content: Content = entry.content
            content.marks?.lifetimeSeconds = new
            let whole: Content = entry.waitsForTarget ? content.about(.pending) : content
            guard try whole.json().count <= EncryptedSession.contentBytesMax else {
                try history.fail(entry, reason: RoostClient.Failure.tooLong.description)
                continue
            }
            try history.run("UPDATE outbox SET content = ? WHERE id = ?", [Data(try content.json()), entry.id])
            try history.run("UPDATE message SET lifetime = ? WHERE id = ?", [new, id])
        }
    }

    /// The nodes keep a file by the lifetime of its message, which is written after the upload. So that waits too.
    static func renew(_ file: OutgoingFile, of client: isolated RoostClient) async throws -> OutgoingFile {
        guard file.repeatedMessage == nil else { return file }
        await Backlog.wait(in: client)
        var renewed: OutgoingFile = file
        renewed.follow(lifetimeSeconds: try client.read { try $0.lifetime(in: file.to) })
        return renewed
    }

    /// `nil` if the old one stays.
    private func lifetime(of id: RoostClient.Message.ID, replacing old: UInt32) throws -> UInt32? {
        let sql: String = """
            SELECT c.lifetime FROM conversation c JOIN message m ON m.conversation = c.id
            WHERE m.id = ?1 AND c.lifetime != ?2 AND NOT c.isLifetimeLocal
            AND (c.lifetimeChangedAt <= m.time OR c.lifetime > 0 AND (?2 = 0 OR c.lifetime < ?2))
            """
        return try history.numbers(sql, [id, old]).first.map { UInt32(clamping: $0) }
    }
}
