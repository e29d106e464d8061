import Foundation
import GRDB
import RoostCore
import RoostEncryption

/// What readers and nodes say of messages that have not arrived.
extension History {
    /// After 14 days the author can no longer repair a message.
    private static let reportLifetime: Int64 = 14 * 24 * 3600 * 1000
    /// How many reports of one person are kept, beside those that explain a loss.
    private static let reportsMax = 5000

    /// Takes a report of somebody else, or of any device of this account.
    package func receive(_ report: Report, by reader: String, in conversation: String) throws {
        if report.state == .lost {
            try UnmarkedSends(self).giveUp(report.ids.map(\.data), by: reader, in: conversation)
        }
        for hash in report.ids {
            let values: StatementArguments = [
                report.state.rawValue, report.state == .lost, now + History.reportLifetime,
            ]
            let changed = try run(
                """
                INSERT INTO report VALUES (?1, ?2, ?3, ?4, ?5, ?6)
                ON CONFLICT DO UPDATE SET state = max(state, ?4), wasLost = max(wasLost, ?5), endsAt = ?6
                WHERE state < ?4 OR wasLost < ?5
                """, [hash.data, conversation, reader] + values)
            if reader == user {
                if try hasRead(hash) { try confirmOpened(hash, in: conversation) }
            } else if changed > 0 {
                try settle(where: "hash = ? AND +conversation = ?", [hash.data, conversation])
            }
        }
        try run(
            """
            DELETE FROM report WHERE rowid IN (
                SELECT rowid FROM report WHERE reader = ? AND endsAt IS NOT NULL ORDER BY rowid DESC LIMIT -1 OFFSET ?)
            """, [reader, History.reportsMax])
    }

    /// This device has opened a message. If its account has reported the opposite, the author must be told.
    func confirmOpened(_ hash: MessageID, in conversation: String) throws {
        let sql = "UPDATE report SET state = ?1 WHERE hash = ?2 AND conversation = ?3 AND reader = ?4 AND state < ?1"
        if try run(sql, [Report.State.opened.rawValue, hash.data, conversation, user]) > 0 {
            effects.opened.append((hash, conversation))
        }
    }

    /// A reader whose device has waited for so long has lost the device, and with it the message.
    func endReports() throws {
        for row in try rows("SELECT rowid, * FROM report WHERE endsAt <= ?", [now]) {
            let rowid: Int64 = row["rowid"]
            if row["state"] as UInt8 == Report.State.waiting.rawValue {
                try run("UPDATE report SET state = ? WHERE rowid = ?", [Report.State.lost.rawValue, rowid])
                try UnmarkedSends(self).giveUp([row["hash"] as Data], by: row["reader"], in: row["conversation"])
                try settle(
                    where: "hash = ? AND +conversation = ?", [row["hash"] as Data, row["conversation"] as String])
            }
            try run("DELETE FROM report WHERE rowid = ? AND endsAt IS NOT NULL", [rowid])
        }
    }

    /// The nodes have dropped messages of this account before any device of a reader got them.
    func noteDropped(_ numbers: NumberRuns.Run, on key: StreamKey, for reader: String) throws {
        let range: StatementArguments = [Int64(remote: numbers.from), Int64(remote: numbers.upTo)]
        let sql = "INSERT INTO dropped VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE SET last = ?4 WHERE last < ?4"
        guard try run(sql, [key.column, reader] + range) > 0 else { return }
        try settle(where: "sentOn = ? AND sentNumber BETWEEN ? AND ?", [key.column] + range)
        let destroyed = try self.numbers(
            "SELECT id FROM message WHERE conversation = ? AND status IS NOT NULL AND originNumber BETWEEN ? AND ?",
            [Address(group: GroupID(key.device.rawValue)).text] + range)
        for id in destroyed.sorted() { try settle(id) }
    }

    /// Shows a new identity in each conversation with its person. What they could not open so far is lost.
    package func receiveNewIdentity(of person: String, groups: [String], mayWrite: Bool) throws {
        for conversation in try existingConversation(with: person) + groups {
            try addLine(.unknown, note: .newIdentity, in: conversation, by: person)
            try endRepairs(for: person, in: conversation)
        }
        if mayWrite { try tellLifetime(to: person) }
        for group in groups { try tellLifetime(inGroup: group, hasAddedPeople: false) }
    }

    /// A new identity gets no copies of what was sent so far.
    func endRepairs(for person: String, in conversation: String) throws {
        try run(
            """
            INSERT OR REPLACE INTO identity SELECT ?1, ?2, coalesce(max(id), 0) FROM (
                SELECT id FROM message WHERE conversation = ?1 AND status > 0
                UNION ALL SELECT id FROM vanished WHERE conversation = ?1)
            """, [conversation, person])
        try settle(
            where: "+conversation = ?1 AND hash IN (SELECT hash FROM report WHERE reader = ?2)", [conversation, person])
    }

    func receiveReplacedDevices(of person: String, groups: [String]) throws {
        for conversation in try existingConversation(with: person) + groups {
            try addLine(.unknown, note: .devicesReplaced, in: conversation, by: person)
        }
    }

    private func existingConversation(with person: String) throws -> [String] {
        try rows("SELECT 1 FROM conversation WHERE id = ?", [person]).isEmpty ? [] : [person]
    }
}
