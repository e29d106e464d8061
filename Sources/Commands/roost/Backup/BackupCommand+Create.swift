import ArgumentParser
import Foundation
import Glibc
import RoostBackup
import RoostCore
import RoostOperator

extension BackupCommand {
    struct Create: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Add a backup to a target, and delete the oldest.")
        /// With much more, a backup on a busy host would take hours.
        private static let niceness: Int32 = 5
        /// Guesses at a command, which must not become folders full of secrets.
        private static let verbs: Set<String> = [
            "-", "check", "help", "info", "ls", "now", "prune", "restore", "run", "show", "start", "status", "stop",
        ]

        @OptionGroup var options: TargetOptions
        @Option(help: "How many backups stay. (default: as in the last run, at first \(BackupRun.keptDefault))")
        var keep: Int?
        @Flag(help: "Fetch everything, and build on no earlier backup.")
        var full = false
        @Flag(help: "Leave out the files that users have sent.")
        var withoutMedia = false
        @Option(help: ArgumentHelp("The share of the time in which it works. 100 never rests.", valueName: "percent"))
        var pace = "50"
        @OptionGroup var node: NodeOption

        private var percent: Int { Int(pace.filter { !"% ".contains($0) }) ?? 0 }

        func validate() throws {
            guard !Create.verbs.contains(options.target) else {
                throw ValidationError(
                    "There is no such command: see roost backup --help. For a folder, write ./\(options.target)")
            }
            guard (1...100).contains(percent) else { throw ValidationError("--pace must be 1 to 100 percent.") }
            guard (1...BackupIndex.keptMax).contains(keep ?? 1) else {
                throw ValidationError("--keep must be 1 to \(BackupIndex.keptMax).")
            }
        }

        func run() async throws {
            // A limit on the size of files then fails the write, and the run can clean up.
            signal(SIGXFSZ, SIG_IGN)
            if percent < 100 { Create.lowerPriority() }
            try await options.open { opened in
                let found: NodeOption.Found = try await node.find(toChange: true)
                let folder = opened.target as? FolderTarget
                try await folder?.spare(found.directory)
                try await found.withAdmin(opened.patience) { try await save(opened, $0) }
                if await folder?.sharesDisk == true {
                    opened.display.warn("The backup is on the same disk as the node. Copy it to another machine.")
                }
            }
        }

        private func save(_ opened: TargetOptions.Opened, _ admin: AdminClient) async throws {
            let facts: ClusterFacts = try await ClusterRestoration(admin: admin).facts()
            var run = BackupRun(
                to: opened.target, accounts: ClusterAccounts(admin: admin),
                files: withoutMedia ? nil : ClusterFiles(admin: admin), observer: opened.display)
            (run.keys, run.keep, run.isFull, run.pacePercent) = (opened.keys, keep, full, percent)
            let now = WallTime(clamping: UInt64(Date().timeIntervalSince1970 * 1000))
            let report = BackupReport(try await run.run(facts, now: now))
            await tell(admin, of: report, opened)
            let secrecy: String =
                report.key.map { "It is encrypted with key \($0). Keep a copy of the key on another machine." }
                ?? "It is not encrypted, and contains the cluster's secrets. To encrypt, use --key."
            try opened.display.result(
                report,
                text: """
                    Backup \(report.number) in \(opened.target) has \(report.contents).
                    This run wrote \(ByteCount.text(report.writtenBytes)) of its \(ByteCount.text(report.bytes)).
                    \(secrecy)
                    """)
        }

        private func tell(_ admin: AdminClient, of report: BackupReport, _ opened: TargetOptions.Opened) async {
            struct Notice: Encodable {
                let target: String
                let bytes: Int
                let accounts: Int
            }
            let place: String = opened.target is FolderTarget ? URL(filePath: options.target).path : "\(opened.target)"
            do {
                try await admin.post(
                    "/admin/v1/last-backup", json: Notice(target: place, bytes: report.bytes, accounts: report.users))
            } catch {
                opened.display.warn("The backup is complete, but the cluster does not know its age: \(error)")
            }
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
