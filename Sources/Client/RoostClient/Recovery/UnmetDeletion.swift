import Foundation
import GRDB
import RoostEncryption

/// A deletion for everyone whose message a device lacks. The backup of a lost device may still have it.
package struct UnmetDeletion: Codable, Equatable, Sendable {
    private static let never: Int64 = .max
    private static let countMax: Int = 2000

    let id: Data
    let chat: String
    /// The deletion counts only for a message of this person: its sender, or whom an admin has named.
    let author: String
    package let atMs: Int64

    /// The latest ones; `nil` for none.
    package static func all(in history: History) throws -> [UnmetDeletion]? {
        let rows: [Row] = try history.rows("SELECT * FROM earlyChange ORDER BY time DESC, rowid").filter(isDeletion)
        guard !rows.isEmpty else { return nil }
        return rows.prefix(countMax).map {
            UnmetDeletion(id: $0["target"], chat: $0["conversation"], author: $0["author"], atMs: $0["time"])
        }
    }

    /// Ends the early changes that meet an SQL condition. The latest deletions among them stay for good.
    static func endChanges(where condition: String, _ values: StatementArguments, in history: History) throws {
        let sql: String = "SELECT rowid, content FROM earlyChange WHERE endsAt < \(never) AND \(condition)"
        let rows: [Row] = try history.rows(sql, values)
        for row in rows {
            let change: String =
                isDeletion(row) ? "UPDATE earlyChange SET endsAt = \(never)" : "DELETE FROM earlyChange"
            try history.run("\(change) WHERE rowid = ?", [row[0] as Int64])
        }
        guard !rows.isEmpty else { return }
        try history.run(
            """
            DELETE FROM earlyChange
            WHERE rowid IN (SELECT rowid FROM earlyChange WHERE endsAt = ? ORDER BY time DESC LIMIT -1 OFFSET ?)
            """, [never, countMax])
    }

    /// Drops the changes that this account has sent, also as an admin: the thief of an own device can have sent them.
    static func forgetDoubtful(of hash: Data, in history: History) throws {
        for row in try history.rows("SELECT rowid, author, content FROM earlyChange WHERE target = ?", [hash]) {
            let (author, change): (String, Content) = (row[1], Content(Array(row[2] as Data)))
            let sender: String = if case .deletion(_, let admin?) = change { admin } else { author }
            guard sender == history.user else { continue }
            try history.run("DELETE FROM earlyChange WHERE rowid = ?", [row[0] as Int64])
        }
    }

    private static func isDeletion(_ row: Row) -> Bool {
        if case .deletion = Content(Array(row["content"] as Data)) { true } else { false }
    }

    /// Leaves only the id of each message that one of them deletes.
    package static func apply(
        _ deletions: [UnmetDeletion], to backups: [[BackupFormat.Record]]
    ) -> [[BackupFormat.Record]] {
        guard !deletions.isEmpty else { return backups }
        let byID: [Data?: [UnmetDeletion]] = Dictionary(grouping: deletions, by: \.id)
        return backups.map { (records: [BackupFormat.Record]) -> [BackupFormat.Record] in
            records.map { record in
                byID[record.id]?.contains { $0.deletes(record) } == true ? BackupFormat.Record(id: record.id) : record
            }
        }
    }

    private func deletes(_ record: BackupFormat.Record) -> Bool {
        guard let place = record.place else { return false }
        return place.chat == chat && place.author == author && atMs <= place.time + AdminDeletions.windowMs
    }
}
