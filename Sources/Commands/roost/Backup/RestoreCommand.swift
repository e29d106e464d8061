import ArgumentParser
import RoostBackup
import RoostCore
import RoostRing

/// `roost restore`
struct RestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Fill a new, empty cluster from a backup.",
        discussion: """
            Start any number of nodes with empty data directories, and give their number as --expect. Do not run \
            `roost init`: an empty cluster that serves tells devices that they are logged out. The restore checks the \
            whole backup before it writes. If it is interrupted, run it again.

            What happened after the backup is lost. Accounts and devices that were removed since then come back.

            Exit codes: 0 done, 1 failed, 2 the backup is unusable, 64 wrong usage.
            """)

    @OptionGroup var options: TargetOptions
    @Option(help: "The backup, as `roost backup list` shows it. (default: the newest)")
    var number: Int?
    @Option(help: "Create the cluster from this many waiting nodes. (default: fill an empty cluster that exists)")
    var expect: Int?
    @Option(help: "With --expect: the number of slots. (default: as in the backup)")
    var slots: Int?
    @Flag(help: "Let a region serve without the others: in a drill, or if all regions are lost.")
    var alone: Bool = false
    @OptionGroup var node: NodeOption

    func validate() throws {
        guard expect ?? 1 >= 1 else { throw ValidationError("--expect must be at least 1.") }
        guard let slots else { return }
        guard expect != nil else { throw ValidationError("--slots needs --expect.") }
        guard SlotCount(slots) != nil else {
            throw ValidationError("--slots must be a power of two from \(SlotCount.least) to \(SlotCount.most).")
        }
    }

    func run() async throws {
        try await options.open { opened in
            let archive = try await BackupArchive(opened.target, keys: opened.keys)
            let index: BackupIndex = try await archive.chosen(number)
            let report = BackupReport(index)
            opened.display.say("Backup \(report.number) of \(report.shownTime) has \(report.contents).")
            var region: String?
            try await node.find(toChange: true).withAdmin(opened.patience) { admin in
                let interruption = Interruption(
                    saying: "\nThe restore is not complete. Run the command again, with --number \(index.number).")
                defer { interruption.end() }
                let cluster = ClusterRestoration(admin: admin, expect: expect, slots: slots, isAlone: alone)
                try await RestoreRun(
                    from: archive, cluster: cluster,
                    accounts: ClusterAccounts(admin: admin), files: ClusterFiles(admin: admin), observer: opened.display
                ).run(index)
                if index.facts.clusterVersion >= EpochRecord.regionsVersion { region = try await cluster.finish() }
            }
            try opened.display.result(report, text: "The cluster is restored. Devices go on without a new login.")
            if let region { opened.display.warn(RestoreCommand.linkAdvice(for: region)) }
            opened.display.say(RestoreCommand.losses(since: report.shownTime))
        }
    }

    private static func linkAdvice(for region: String) -> String {
        """
        It serves nobody until it is linked again. Run in another region: roost region link HOST:PORT --name \(region). \
        To serve without the other regions, repeat the restore with --alone.
        """
    }

    private static func losses(since time: String) -> String {
        """

        The cluster has forgotten what happened after \(time):
          Lost: newer accounts, devices, groups and files, and newer messages that were not delivered yet.
          Back: accounts and devices that were removed since then. They can log in again.
          Undone: newer passwords, suspensions, blocks and changes of groups.
        Repeat your deletions and suspensions now. Ask people to check their devices, passwords and groups.
        """
    }
}
