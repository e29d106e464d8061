import Foundation
import GRDB
import RoostEncryption

/// A deletion for everyone whose message a device lacks. The backup of a lost device may still have it.
package struct UnmetDeletion: Codable, Equatable, Sendable {
    private static let savedMax: Int = 2000

    let id: Data
    let chat: String
    /// The deletion counts only for a message of this person: its sender, or whom an admin has named.
    let author: String
    let atMs: Int64

    /// `nil` for none.
    package static func all(in history: History) throws -> [UnmetDeletion]? {
        let sql: String = """
            SELECT target, conversation, author, time FROM earlyChange WHERE endsAt = ? ORDER BY rowid DESC LIMIT ?
            """
        let rows: [Row] = try history.rows(sql, [History.never, savedMax])
        return rows.isEmpty ? nil : rows.map { UnmetDeletion(id: $0[0], chat: $0[1], author: $0[2], atMs: $0[3]) }
    }

    /// Leaves only the id of each message that one of them deletes.
    package static func apply(_ deletions: [UnmetDeletion], to records: [BackupFormat.Record]) -> [BackupFormat.Record]
    {
        guard !deletions.isEmpty else { return records }
        let byID: [Data?: [UnmetDeletion]] = Dictionary(grouping: deletions, by: \.id)
        return records.map { record in
            byID[record.id]?.contains { $0.deletes(record) } == true ? BackupFormat.Record(id: record.id) : record
        }
    }

    private func deletes(_ record: BackupFormat.Record) -> Bool {
        guard let place = record.place else { return false }
        return place.chat == chat && place.author == author && atMs <= place.time + AdminDeletions.windowMs
    }
}
