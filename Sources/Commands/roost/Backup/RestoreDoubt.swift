import ArgumentParser
import RoostBackup

/// A backup that is about to be restored has met a loss, so an earlier one may be the better choice.
struct RestoreDoubt {
    /// The newest earlier backup without a known fault.
    private(set) var whole: BackupReport?
    /// If the chosen one has no users, the newest earlier one that has some.
    private var withUsers: BackupReport?
    private var unread: [String] = []
    private let chosen: BackupReport
    private let earlier: [Int]

    /// `nil` if the backup tells of no loss, like all those of release 0.7.
    init?(_ index: BackupIndex, in archive: BackupArchive) async {
        guard index.notes?.lacksData == true else { return nil }
        chosen = BackupReport(index)
        earlier = archive.numbers.filter { $0 < index.number }
        for number in earlier {
            do {
                let other: BackupIndex = try await archive.index(number)
                var report = BackupReport(other)
                report.isDamaged = archive.isDamaged(other)
                if whole == nil, report.isDamaged == false, other.notes?.lacksData != true { whole = report }
                if withUsers == nil, chosen.users == 0, report.users > 0 { withUsers = report }
            } catch {
                unread.append("Backup \(number) cannot be read: \(error)")
            }
            if whole != nil, chosen.users > 0 || withUsers != nil { break }
        }
    }

    /// Warns. It refuses a backup without users beside earlier ones, unless the operator has chosen the number.
    func raise(on display: BackupDisplay, isChosen: Bool) throws {
        var lines: [String] = ["Backup \(chosen.number) may lack data, after a loss or a failed read."]
        lines += whole.map { Self.offer($0, as: "without a known fault") } ?? ["No earlier one is known to be whole."]
        if let withUsers, withUsers.number != whole?.number { lines += Self.offer(withUsers, as: "with users") }
        display.warn((lines + unread).joined(separator: " "))
        guard !isChosen, chosen.users == 0, !earlier.isEmpty else { return }
        Output.warning("Error: backup \(chosen.number) has no users. Nothing was changed. Choose with --number.")
        throw BackupDisplay.unusable
    }

    private static func offer(_ backup: BackupReport, as kind: String) -> [String] {
        let partial: String = backup.isDamaged == true ? " --partial" : ""
        return [
            "The newest earlier one \(kind) is backup \(backup.number) of \(backup.shownTime),",
            "with \(backup.contents). To restore it instead, use --number \(backup.number)\(partial).",
        ] + backup.reservations
    }
}
