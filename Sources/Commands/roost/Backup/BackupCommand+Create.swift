import ArgumentParser
import Foundation
import Glibc
import RoostBackup
import RoostCore
import RoostOperator
import RoostTransport

extension BackupCommand {
    struct Create: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create", abstract: "Add a backup to a target, and delete the oldest.")
        /// With much more, a backup on a busy host would take hours.
        private static let niceness: Int32 = 5
        /// Guesses at a command, which must not become folders full of secrets.
        private static let verbs: Set<String> = [
            "-", "check", "follow", "help", "info", "ls", "now", "prune", "restore", "run", "show", "start", "status",
            "stop",
        ]

        @OptionGroup var options: TargetOptions
        @OptionGroup var keeping: KeepOptions
        @Flag(help: "Keep running, and save each change of accounts, keys and groups within seconds.")
        var follow: Bool = false
        @Flag(help: "Fetch everything, and build on no earlier backup.")
        var full = false
        @Flag(help: "Leave out the files that users have sent.")
        var withoutMedia = false
        @Option(help: ArgumentHelp("The share of the time in which it works. 100 never rests.", valueName: "percent"))
        var pace = "50"
        @Option(
            help: ArgumentHelp(
                "How much of the older files to read again, such as 500M or 0. (default: 4G, or a thirtieth if more)",
                valueName: "bytes"))
        var recheck: String?
        @OptionGroup var node: NodeOption

        private var percent: Int { Int(pace.filter { !"% ".contains($0) }) ?? 0 }

        func validate() throws {
            guard !Create.verbs.contains(options.target) else {
                throw ValidationError(
                    "There is no such command: see roost backup --help. For a folder, write ./\(options.target)")
            }
            guard (1...100).contains(percent) else { throw ValidationError("--pace must be 1 to 100 percent.") }
            _ = try recheckBytes()
        }

        private func recheckBytes() throws -> Int? {
            guard let recheck else { return nil }
            guard let amount = Quantity(recheck), let bytes = amount.unit.isEmpty ? amount.amount : amount.bytes,
                bytes < 0x1p60
            else { throw ValidationError("--recheck must be an amount of bytes, such as 500M or 0.") }
            return Int(bytes)
        }

        func run() async throws {
            // A limit on the size of files then fails the write, and the run can clean up.
            signal(SIGXFSZ, SIG_IGN)
            if follow { return try await runFollower() }
            if percent < 100 { Create.lowerPriority() }
            let display = BackupDisplay(isJSON: options.json)
            let herald = BackupHerald(target: options.fullName, display: display)
            var isUsable: Bool = true
            do {
                try await options.open(showingOn: display) { opened in
                    let found: NodeOption.Found = try await node.find(toChange: true)
                    try await (opened.target as? FolderTarget)?.spare(found.directory)
                    try await found.withAdmin(opened.patience) {
                        isUsable = try await save(opened, $0, herald)
                    }
                }
            } catch {
                if error as? ExitCode != BackupDisplay.busy {
                    await herald.tell(node, ofFailure: display.failure ?? "\(error)")
                }
                throw error
            }
            await RegionRemarks(node: node).printScope()
            if !isUsable { throw ExitCode.failure }
        }

        private func runFollower() async throws {
            try await options.open { opened in
                let found: NodeOption.Found = try await node.find(toChange: true)
                for part in [opened.target, opened.changes] {
                    try await (part as? FolderTarget)?.spare(found.directory)
                }
                try await found.withAdmin(opened.patience) { admin in
                    var loop = FollowLoop(opened, admin, target: options.fullName, pacePercent: percent)
                    try await loop.run {
                        var own: TargetOptions.Opened = opened
                        own.display = BackupDisplay(isJSON: options.json)
                        _ = try await save(own, admin, BackupHerald(target: options.fullName, display: own.display))
                    } warn: { text in
                        let display = BackupDisplay(isJSON: options.json)
                        display.warn(text)
                        await BackupHerald(target: options.fullName, display: display)
                            .tellOfDamage(node, foundBy: "the follower")
                    }
                }
            }
        }

        /// Returns false if the backup lacks an account, or is damaged.
        private func save(
            _ opened: TargetOptions.Opened, _ admin: AdminClient, _ herald: BackupHerald
        ) async throws -> Bool {
            let accounts = ClusterAccounts(admin: admin, repairWait: try TargetOptions.limit(ofWait: options.wait))
            let cluster = ClusterRestoration(admin: admin)
            var run = BackupRun(
                to: opened.target, cluster: cluster, accounts: accounts,
                files: withoutMedia ? nil : ClusterFiles(admin: admin), observer: opened.display)
            (run.keys, run.change, run.isFull, run.pacePercent) = (opened.keys, keeping.change, full, percent)
            run.recheckBytes = try recheckBytes()
            run.changes = opened.changes
            run.search = SetbackSearch(
                cluster: ClusterHistory(admin: admin, target: options.fullName), accounts: accounts)
            let outcome: BackupRun.Outcome = try await run.run(now: WallClock.now)
            var report = BackupReport(outcome.index)
            (report.pruned, report.recheckedBytes) = (outcome.pruned.map(PruneReport.init), outcome.recheckedBytes)
            if outcome.isDamaged { report.isDamaged = true }
            if let setback = outcome.index.newSetback {
                opened.display.warn(
                    "The cluster has lost data that backup \(setback.before) and its changes may have. "
                        + "People who were disabled or deleted may be back: see roost backup list.")
            }
            if let hold = report.pruned?.hold {
                // The status shows a loss or a doubt while it lasts. A rolling upgrade must leave no warning behind.
                switch outcome.pruned?.hold {
                case .openLoss?, .unknownLosses?, .setback?: opened.display.remark(hold)
                default: opened.display.warn(hold)
                }
            }
            report.isOnNodeDisk = await (opened.target as? FolderTarget)?.sharesDisk
            if report.isOnNodeDisk == true {
                opened.display.remark("The backup is on the same disk as the node. Copy it to another machine.")
            }
            report.hasBegunAnew = await herald.tell(admin, of: report)
            report.warnings = opened.display.warnings
            try opened.display.result(report, text: text(of: report, in: "\(opened.target)"))
            return !outcome.isDamaged && report.lacks?.accounts.isEmpty != false
        }

        private func text(of report: BackupReport, in target: String) -> String {
            let older: Int = report.bytes - report.writtenBytes
            let reading: String =
                older == 0
                ? "" : " It read \(ByteCount.text(report.recheckedBytes ?? 0)) of the older part again."
            let secrecy: String =
                report.key.map { "It is encrypted with key \($0). Keep a copy of the key on another machine." }
                ?? "It is not encrypted, and contains the cluster's secrets. To encrypt, use --key."
            var lines: [String] = ["Backup \(report.number) in \(target) has \(report.contents)."]
            lines += report.reservations
            lines += [
                "This run wrote \(ByteCount.text(report.writtenBytes)) of its \(ByteCount.text(report.bytes))."
                    + reading,
                "Not checked: whether all of it can be read back. roost backup verify does that.",
            ]
            lines += report.pruned?.lines() ?? []
            return (lines + [secrecy]).joined(separator: "\n")
        }

        /// On Linux each thread has its own priority, and passes it on to new ones.
        private static func lowerPriority() {
            var threads: [id_t] = [0]
            do {
                threads += try FileManager.default.contentsOfDirectory(atPath: "/proc/self/task").compactMap {
                    id_t($0)
                }
            } catch {
                // Without /proc, only this thread is known.
            }
            let kind = Int32(PRIO_PROCESS.rawValue)
            for thread in threads where getpriority(kind, thread) < niceness { setpriority(kind, thread, niceness) }
        }
    }
}
