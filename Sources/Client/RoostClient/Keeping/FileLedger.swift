import Foundation
import GRDB
import RoostFiles

/// Which files of the history deserve a copy on this device, and which of them the nodes no longer have.
struct FileLedger {
    /// A message whose file is loaded without a question.
    struct Entry {
        let message: RoostClient.Message.ID
        let conversation: String
        let file: FileID
    }

    private static let budgetName: String = "fileBudget"
    private static let askingPauseMs: Int64 = 7 * 24 * 3_600_000

    private let history: History

    init(_ history: History) { self.history = history }

    /// What the person has chosen.
    func budget() throws -> Int? { try history.value(Int.self, named: FileLedger.budgetName) }

    func setBudget(_ bytes: Int) throws { try history.setValue(bytes, named: FileLedger.budgetName) }

    /// The oldest first. Messages that disappear do not count, and folded or freed ones only after a transfer.
    func entries(of file: FileID? = nil) throws -> [Entry] {
        let sql: String = """
            SELECT id, conversation, fileID FROM message INDEXED BY messageByFile
            WHERE fileID \(file == nil ? "IS NOT NULL AND ? IS NULL" : "= ?") AND lifetime = 0 AND (
                note IS NOT ? AND time > coalesce(
                    (SELECT CAST(CAST(json AS TEXT) AS INTEGER) FROM setting WHERE name = 'freed ' || conversation), -1)
                OR EXISTS (SELECT 1 FROM setting WHERE name = 'taken ' || hex(fileID)))
            ORDER BY id
            """
        let id: Data? = file.map { Data($0.bytes) }
        return try history.rows(sql, [id, RoostClient.Message.Note.notFromAdmin.rawValue]).compactMap { row in
            FileID(Array(row[2] as Data)).map { Entry(message: row[0], conversation: row[1], file: $0) }
        }
    }

    /// What the first such message says of a file.
    func file(_ id: FileID, in conversation: String? = nil) throws -> SharedFile? {
        let entry: Entry? = try entries(of: id).first { conversation == nil || $0.conversation == conversation }
        return try entry.flatMap { try history.file(of: $0.message) }
    }

    /// The files that a conversation has now no longer count.
    func free(_ conversation: String) throws {
        let sql: String = "SELECT max(time) FROM message WHERE conversation = ? AND fileID IS NOT NULL"
        guard let time = try history.numbers(sql, [conversation]).first else { return }
        try history.setValue(time, named: "freed \(conversation)")
        let names: String = "SELECT 'taken ' || hex(fileID) FROM message WHERE conversation = ? AND fileID IS NOT NULL"
        try history.run("DELETE FROM setting WHERE name IN (\(names))", [conversation])
    }

    /// Another own device hands this file over, and may then give up its copy.
    func take(_ id: FileID) throws {
        try setExpired(id, false)
        guard try entries(of: id).isEmpty, try !history.messages(withFile: id).isEmpty else { return }
        let values: StatementArguments = [Data(id.bytes), try History.json(true)]
        try history.run("INSERT OR IGNORE INTO setting VALUES ('taken ' || hex(?), ?)", values)
    }

    /// The nodes then keep the file for this account too.
    func noteSupplying(_ id: FileID) throws { try history.setValue(true, named: "supplied \(id)") }

    /// Whether this account has uploaded the file of a message.
    func isHeld(_ id: FileID, of message: RoostClient.Message.ID) throws -> Bool {
        try history.message(message)?.isOwn == true || history.value(Bool.self, named: "supplied \(id)") == true
    }

    /// The nodes lacked these, and the account's other devices were asked.
    func expired() throws -> Set<FileID> { Set(try history.settings("expired").compactMap { FileID($0) }) }

    func setExpired(_ id: FileID, _ isExpired: Bool) throws {
        try history.setValue(isExpired ? true : nil, named: "expired \(id)")
    }

    /// Returns whether a file's conversations may be asked for it again.
    func noteAsking(for id: FileID) throws -> Bool {
        let last: Int64 = try history.value(Int64.self, named: "asked \(id)") ?? 0
        guard abs(history.now - last) > FileLedger.askingPauseMs else { return false }
        try history.setValue(history.now, named: "asked \(id)")
        return true
    }

    /// The file is back, or its messages are gone.
    func forget(_ id: FileID) throws {
        try setExpired(id, false)
        try history.setValue(nil, named: "asked \(id)")
        guard try history.messages(withFile: id).isEmpty else { return }
        try history.setValue(nil, named: "supplied \(id)")
        try history.run("DELETE FROM setting WHERE name = 'taken ' || hex(?)", [Data(id.bytes)])
    }
}
