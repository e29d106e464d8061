import ArgumentParser
import RoostBackup

/// A backup that is about to be restored has met a loss, so an earlier one may be the better choice.
struct RestoreDoubt {
    /// The newest earlier backup without a known fault. One with media comes first.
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
        var hasMedia: Bool = false
        for number in earlier {
            do {
                let other: BackupIndex = try await archive.index(number)
                var report = BackupReport(other)
                report.isDamaged = archive.isDamaged(other)
                let isBetter: Bool = whole == nil || !hasMedia && !other.isWithoutMedia
                if isBetter, report.isDamaged == false, other.notes?.lacksData != true {
                    (whole, hasMedia) = (report, !other.isWithoutMedia)
                }
                if withUsers == nil, chosen.users == 0, report.users > 0 { withUsers = report }
            } catch {
                unread.append("Backup \(number) cannot be read: \(error)")
            }
            if hasMedia, chosen.users > 0 || withUsers != nil { break }
        }
    }

    /// The warning if another backup may have data that the chosen one lacks, although its notes name none.
    static func leftBehind(by index: BackupIndex, in archive: BackupArchive) async -> String? {
        guard index.isWithoutMedia || index.notes == nil else { return nil }
        let previous: Int? = archive.numbers.first { $0 < index.number }
        for number in archive.numbers where index.isWithoutMedia || number == previous {
            let other: BackupIndex
            do {
                other = try await archive.index(number)
            } catch {
                guard index.notes?.isWithoutMedia == true, (error as? UnusableFile)?.isLost != true else { continue }
                return "Backup \(index.number) has no files, and backup \(number) may have some: \(error)"
            }
            let offer: String = "Backup \(number) has \(BackupReport(other).contents): see --number \(number)."
            if index.isWithoutMedia, other.counts.files > 0, index.notes != nil || number < index.number {
                return "Backup \(index.number) has no files. \(offer)"
            }
            // Release 0.7 writes no notes. After a backup that has some, they are probably lost.
            guard index.notes == nil, number == previous, let notes = other.notes else { continue }
            let (old, new): (BackupCounts, BackupCounts) = (other.counts, index.counts)
            if notes.lacksData || old.users > new.users || old.groups > new.groups || old.files > new.files {
                return "Backup \(index.number) may have been made during a loss. \(offer)"
            }
        }
        return nil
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
