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
              roost backup /mnt/backup --key backup.key --follow
              roost backup verify /mnt/backup --key backup.key

            `roost backup create --help` lists the options. `roost restore` fills a new cluster.

            Exit codes: 0 done, 1 failed, 2 a backup is unusable, 64 wrong usage, 75 another backup is running.
            """,
        subcommands: [Create.self, Verify.self, List.self, Prune.self, Unfollow.self], defaultSubcommand: Create.self)

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List the backups of a target. It checks no data.")

        @OptionGroup var options: TargetOptions

        func run() async throws {
            try await options.open { opened in
                let archive = try await BackupArchive(opened.target, keys: opened.keys)
                if archive.numbers.isEmpty { throw BackupError.noBackup(target: "\(opened.target)", number: nil) }
                var listing = BackupListing()
                let catalog = try await BackupCatalog(archive) { index in
                    listing.backups.insert(BackupReport(index), at: 0)
                    if let flaw = index.flaw { listing.add(flaw, of: index.number) }
                }
                let damaged = Set<Int>(catalog.backups.filter(\.isDamaged).map(\.number))
                for place in listing.backups.indices where damaged.contains(listing.backups[place].number) {
                    listing.backups[place].isDamaged = true
                }
                for (number, file) in catalog.unusable.reversed() { listing.add(file, of: number) }
                if let index = catalog.newest {
                    let changes = try await ChangeArchive(opened.changes, keys: opened.keys)
                    listing.add(try await ChangeReplay(changes, after: index, in: archive, extent: .end), after: index)
                }
                try opened.display.result(
                    listing, text: "\(listing.table)\nNot checked: their contents. roost backup verify reads them.")
                try listing.requireNoFault()
            }
        }
    }
}
