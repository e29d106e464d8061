import ArgumentParser
import RoostBackup
import RoostOperator

extension BackupCommand {
    struct Prune: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "prune",
            abstract: "Delete older backups, also on a full target. Later runs keep as many as before.",
            discussion: """
                It first reads the newest whole backups that stay. It exits with 2 if it finds damage, if a backup \
                stays that is known to be damaged, or if the target has lost its newest backup or changes. It deletes \
                nothing and exits with 1 while the cluster has an open loss or cannot say whether it has one, while it \
                may be behind the target, while the newest packs have no index, and after a jump of the clock. It also \
                exits with 1 if older packs without an index must stay.
                """)

        @OptionGroup var options: TargetOptions
        @OptionGroup var keeping: KeepOptions
        @Option(help: "Delete only this backup, even if it is the last whole one.")
        var number: Int?
        @Flag(help: "Do not ask the cluster for losses, ignore a jump of the clock, and delete packs without an index.")
        var force: Bool = false
        @Flag(help: "Show what would be deleted.")
        var dryRun: Bool = false
        @OptionGroup var node: NodeOption

        func validate() throws {
            guard number == nil || (keeping.keep ?? keeping.keepWeekly ?? keeping.keepMonthly) == nil else {
                throw ValidationError("Give either --number, or the options that begin with --keep.")
            }
        }

        func run() async throws {
            try await options.open { opened in
                guard !force else { return try await prune(opened, asking: nil) }
                let found: NodeOption.Found
                do {
                    found = try await node.find(toChange: true)
                } catch {
                    throw Refused("\(error)\nNothing was deleted. To prune without asking for losses, add --force.")
                }
                try await found.withAdmin(opened.patience) {
                    try await prune(opened, asking: ClusterRestoration(admin: $0))
                }
            }
        }

        private func prune(_ opened: TargetOptions.Opened, asking cluster: ClusterRestoration?) async throws {
            var run = PruneRun(opened.target, asking: cluster, observer: opened.display)
            (run.keys, run.change, run.only, run.isDryRun) = (opened.keys, keeping.change, number, dryRun)
            run.changes = opened.changes
            run.search = cluster.map {
                SetbackSearch(
                    cluster: ClusterHistory(admin: $0.admin, target: options.fullName),
                    accounts: ClusterAccounts(admin: $0.admin))
            }
            let herald = BackupHerald(target: options.fullName, display: opened.display)
            let outcome: PruneRun.Outcome
            do {
                outcome = try await run.run()
            } catch {
                if !dryRun, !opened.display.lastingWarnings.isEmpty { await herald.tellOfDamage(node) }
                throw error
            }
            let report = PruneReport(outcome)
            var lines: [String] = report.lines(isDone: !dryRun) + ["Later runs keep as many as before."]
            lines.append(
                "Not checked: whether all that stays can be read back. "
                    + "This has read \(ByteCount.text(outcome.readBytes)), and roost backup verify reads all.")
            if force { lines.append("Not checked: whether the cluster or the target has lost data.") }
            try opened.display.result(report, text: lines.joined(separator: "\n"))
            if outcome.hasFoundDamage {
                if let hold = report.hold { opened.display.remark(hold) }
                if !dryRun { await herald.tellOfDamage(node) }
                throw BackupDisplay.unusable
            }
            if outcome.keepsStrays { throw ExitCode.failure }
            guard let hold = report.hold else { return }
            if outcome.hold == .unproven, !dryRun {
                opened.display.warn("The cluster may run on an older copy of its data. A backup checks that.")
                await herald.tellOfDamage(node)
            }
            if case .unread = outcome.hold { throw Refused(hold) }
            throw Refused("\(hold)\nTo delete them all the same, add --force.")
        }
    }
}
