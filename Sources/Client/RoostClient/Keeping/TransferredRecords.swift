import Foundation
import GRDB
import RoostCore
import RoostEncryption

/// Adds the records of another own device as read. What was deleted or erased here stays away.
package struct TransferredRecords {
    package struct Count: Equatable {
        /// Those that are here, or were deleted.
        package var messages: Int = 0
        /// Those of them that were deleted or erased here.
        package var deleted: Int = 0
    }

    private let history: History

    package init(_ history: History) { self.history = history }

    /// Call it for each erasure that this device obeys, before it has a line.
    func noteErasure(of chat: String, upTo time: Int64) throws {
        try history.setValue(max(time, try erasedUpTo(in: chat)), named: "erased \(chat)")
    }

    /// Release 0.7 has kept only the line of an erasure.
    private func erasedUpTo(in chat: String) throws -> Int64 {
        if let time = try history.value(Int64.self, named: "erased \(chat)") { return time }
        let sql: String = "SELECT max(time) FROM message WHERE conversation = ? AND body = ? AND hash IS NOT NULL"
        let erased: Data = try History.json(RoostClient.Message.Body.erased)
        return try history.numbers(sql, [chat, erased]).first ?? -1
    }

    package func take(_ records: [BackupFormat.Record]) throws -> Count {
        var (count, erasures): (Count, [String: Int64]) = (Count(), [:])
        for chat in Set(records.compactMap(\.chat)) { erasures[chat] = try erasedUpTo(in: chat) }
        for record in LineIDs.renew(records) {
            // A record that cannot be stored must not count, and must not keep a later copy out.
            guard let place = record.place, record.content.map({ Content(Array($0)).marks != nil }) != false
            else { continue }
            let isHere: Bool = try place.time > erasures[place.chat] ?? -1 && take(record, place.chat, place.author)
            guard record.content != nil else { continue }
            count.messages += 1
            if !isHere { count.deleted += 1 }
        }
        return count
    }

    /// The line of an admin's deletion takes no message that is here: a stolen device could send it.
    private func take(_ record: BackupFormat.Record, _ chat: String, _ author: String) throws -> Bool {
        guard record.deleted == nil || Address(chat)?.isGroup == true else { return false }
        let hash: MessageID? = MessageID(column: record.id ?? record.deleted)
        guard let hash, try history.hasRead(hash) else {
            var read: BackupFormat.Record = record
            read.unread = nil
            try BackupRecords(history).restore(read)
            return true
        }
        let sql: String = "SELECT id FROM message WHERE hash = ? AND +conversation = ? AND author = ? AND body IS NOT ?"
        let deleted: Data = try History.json(RoostClient.Message.Body.deleted)
        return try !history.numbers(sql, [hash.data, chat, author, deleted]).isEmpty
    }
}
