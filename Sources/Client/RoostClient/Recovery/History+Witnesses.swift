import Foundation
import GRDB
import RoostCore
import RoostEncryption

/// Contacts as witnesses of the latest backup.
extension History {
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
