import Foundation
import RoostBackup
import RoostCore
import RoostOperator

/// One backup, as the commands print it.
struct BackupReport: Encodable {
    let number: Int
    /// RFC 3339, in UTC.
    let time: String
    let cluster: String
    let key: String?
    let users: Int
    let groups: Int
    let messages: Int
    let files: Int
    let bytes: Int
    let writtenBytes: Int

    init(_ index: BackupIndex) {
        number = index.number
        time = Date(timeIntervalSince1970: TimeInterval(index.time.seconds)).formatted(.iso8601)
        cluster = "\(index.facts.origin)"
        key = index.keyID.map { "\($0)" }
        (users, groups) = (index.counts.users, index.counts.groups)
        (messages, files) = (index.counts.messages, index.counts.files)
        (bytes, writtenBytes) = (index.bytes, index.writtenBytes)
    }

    var shownTime: String { "\(time.prefix(10)) \(time.dropFirst(11).dropLast()) UTC" }

    var contents: String {
        let counts: [(Int, String)] = [
            (users, "user"), (groups, "group"), (messages, "waiting message"), (files, "file"),
        ]
        return counts.map { "\($0) \($1)\($0 == 1 ? "" : "s")" }.joined(separator: ", ")
    }
}

/// The backups of a target, the oldest first.
struct BackupListing: Encodable {
    struct Fault: Encodable {
        let number: Int
        let file: String
        let text: String
    }

    var backups: [BackupReport] = []
    private(set) var faults: [Fault] = []

    mutating func add(_ file: UnusableFile, of number: Int) {
        faults.append(Fault(number: number, file: file.path, text: "\(file)"))
    }

    var table: String {
        let rows: [[String]] = backups.map { backup in
            [
                "\(backup.number)", backup.shownTime, "\(backup.users)", "\(backup.groups)", "\(backup.messages)",
                "\(backup.files)", ByteCount.text(backup.bytes), ByteCount.text(backup.writtenBytes),
                backup.key ?? "none",
            ]
        }
        let headings: [String] = ["NUMBER", "TIME", "USERS", "GROUPS", "MESSAGES", "FILES", "SIZE", "WRITTEN", "KEY"]
        return rows.isEmpty ? "" : TextTable(headings, rows).lines.joined(separator: "\n")
    }

    /// Names each unusable file once, and then fails.
    func requireNoFault(advice: String? = nil) throws {
        guard !faults.isEmpty else { return }
        for (text, same) in Dictionary(grouping: faults, by: \.text).sorted(by: { $0.key < $1.key }) {
            Output.warning(
                "Error: \(text) Backups that need it: \(same.map { "\($0.number)" }.joined(separator: ", "))")
        }
        if let advice { Output.warning(advice) }
        throw BackupDisplay.unusable
    }
}
