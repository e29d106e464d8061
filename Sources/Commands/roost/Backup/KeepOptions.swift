import ArgumentParser
import RoostBackup

/// Which backups stay.
struct KeepOptions: ParsableArguments {
    @Option(help: "How many of the newest backups stay. (default: as in the last run, at first \(Retention().last))")
    var keep: Int?
    @Option(help: "Also keep the first backup of this many weeks. (default: as in the last run, at first 0)")
    var keepWeekly: Int?
    @Option(help: "Also keep the first backup of this many months. (default: as in the last run, at first 0)")
    var keepMonthly: Int?

    var change: Retention.Change { Retention.Change(last: keep, weekly: keepWeekly, monthly: keepMonthly) }

    func validate() throws {
        guard (1...BackupIndex.keptMax).contains(keep ?? 1) else {
            throw ValidationError("--keep must be 1 to \(BackupIndex.keptMax).")
        }
        guard [keepWeekly, keepMonthly].allSatisfy({ (0...BackupIndex.keptMax).contains($0 ?? 0) }) else {
            throw ValidationError("--keep-weekly and --keep-monthly must be 0 to \(BackupIndex.keptMax).")
        }
    }
}
