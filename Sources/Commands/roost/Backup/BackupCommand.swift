import ArgumentParser
import RoostBackup

/// `roost backup`
struct BackupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Back up the whole cluster while it serves, to a folder or to S3.",
        discussion: """
            A backup has the accounts, devices, groups, waiting messages and files. Each run adds only what is new.

              roost key new backup.key
              roost backup /mnt/backup --key backup.key
              roost backup verify /mnt/backup --key backup.key

            `roost backup create --help` lists the options. `roost restore` fills a new cluster.

            Exit codes: 0 done, 1 failed, 2 a backup is unusable, 64 wrong usage, 75 another backup is running.
            """,
        subcommands: [Create.self, Verify.self, List.self], defaultSubcommand: Create.self)

    struct Verify: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Read all backups of a target, and name each file that is unusable. It needs no cluster.")

        @OptionGroup var options: TargetOptions
        @Option(help: "Check only this backup.")
        var number: Int?

        func run() async throws {
            try await options.open { opened in
                var check = BackupCheck(
                    try await BackupArchive(opened.target, keys: opened.keys), accounts: ClusterAccounts.self,
                    files: ClusterFiles.self, observer: opened.display)
                let verdicts: [BackupCheck.Verdict] = try await check.verdicts(only: number)
                var listing = BackupListing()
                for verdict in verdicts.reversed() {
                    if let index = verdict.index, verdict.faults.isEmpty { listing.backups.append(BackupReport(index)) }
                    for fault in verdict.faults { listing.add(fault, of: verdict.number) }
                }
                try opened.display.result(
                    listing,
                    text: listing.backups.isEmpty ? "No backup has passed." : "These are whole:\n\(listing.table)")
                let needsNew: Bool = verdicts.first?.faults.contains(where: \.isLost) ?? false
                try listing.requireNoFault(
                    advice: needsNew ? "If the cluster still runs, make a new backup with --full." : nil)
            }
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "List the backups of a target. It checks no data.")

        @OptionGroup var options: TargetOptions

        func run() async throws {
            try await options.open { opened in
                let archive = try await BackupArchive(opened.target, keys: opened.keys)
                if archive.numbers.isEmpty { throw BackupError.noBackup(target: "\(opened.target)", number: nil) }
                var listing = BackupListing()
                for number in archive.numbers.reversed() {
                    do {
                        listing.backups.append(BackupReport(try await archive.index(number)))
                    } catch let file as UnusableFile {
                        listing.add(file, of: number)
                    }
                }
                try opened.display.result(listing, text: listing.table)
                try listing.requireNoFault()
            }
        }
    }
}
