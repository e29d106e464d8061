import ArgumentParser
import Glibc
import RoostBackup

/// A backup that is about to be restored has met a loss, so an earlier one may be the better choice.
struct RestoreDoubt {
    /// The newest earlier backup without a known fault.
    let whole: BackupReport?
    private let chosen: BackupReport

    /// `nil` if the backup tells of no loss, like all those of release 0.7.
    init?(_ index: BackupIndex, in archive: BackupArchive) async throws {
        guard index.notes?.lacksData == true else { return nil }
        let backups: [Retention.Backup] = try await BackupCatalog(archive).backups
        var found: BackupReport?
        if let earlier = backups.first(where: { $0.number < index.number && $0.isWhole }) {
            found = BackupReport(try await archive.index(earlier.number))
        }
        (chosen, whole) = (BackupReport(index), found)
    }

    /// Warns. Unless the operator has chosen the number, it refuses a backup without users, and asks on a terminal.
    /// Scripts go on otherwise, as with release 0.7.
    func raise(on display: BackupDisplay, isChosen: Bool) throws {
        let subject: String = "Backup \(chosen.number) lacks data that the cluster had lost or could not read."
        guard let whole else { return display.warn("\(subject) No earlier backup is known to be whole.") }
        let offer: String = """
            \(subject) The newest one from before that was found is backup \(whole.number) of \(whole.shownTime), \
            with \(whole.contents). To restore it instead, use --number \(whole.number).
            """
        display.warn(([offer] + whole.reservations).joined(separator: " "))
        guard !isChosen else { return }
        guard chosen.users > 0 || whole.users == 0 else {
            Output.warning("Error: backup \(chosen.number) has no users. Nothing was changed. Choose with --number.")
            throw BackupDisplay.unusable
        }
        if isatty(STDIN_FILENO) == 1, isatty(STDOUT_FILENO) == 1 { try ChangeOptions.ask() }
    }
}
