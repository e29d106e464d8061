import ArgumentParser
import RoostAdmin
import RoostBackup
import RoostCore
import RoostRing

/// `roost restore`
struct RestoreCommand: AsyncParsableCommand {
    static let undoAdvice: String =
        "To undo what roost backup --follow has saved, restore with --until TIME or --without-changes."
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Fill a new, empty cluster from a backup.",
        discussion: """
            Start any number of nodes with empty data directories, and give their number as --expect. Do not run \
            `roost init`: an empty cluster that serves tells devices that they are logged out. The restore checks the \
            whole backup before it writes. If it is interrupted, run it again.

            If the newest backup was made after a loss, it warns, and names the last one from before. If no user is \
            left in it, or if the cluster has lost what an earlier backup or `roost backup --follow` had saved, \
            you must choose with --number.

            To go back on a host that has data, begin with: roost setup --restore --set-aside

            It adds the changes that `roost backup --follow` has saved, also to an older --number. All else that \
            happened after the backup is lost: accounts and devices that were removed since then come back.

            \(undoAdvice)

            Exit codes: 0 done, 1 failed, 2 the backup is unusable or must be chosen, 64 wrong usage.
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
    @Flag(help: "If the backup is damaged, restore all that is whole, and list the rest.")
    var partial: Bool = false
    @OptionGroup var replaying: ReplayOptions
    @OptionGroup var moving: MoverOptions
    @Flag(help: "Keep people out until you have looked, and run `roost reopen`.")
    var closed: Bool = false
    @OptionGroup var node: NodeOption

    func validate() throws {
        guard expect ?? 1 >= 1 else { throw ValidationError("--expect must be at least 1.") }
        guard !closed || !alone else { throw ValidationError("With --closed, give --alone to roost reopen.") }
        guard !partial || moving.moversFrom.isEmpty else {
            throw ValidationError("--movers-from needs a whole backup: leave out --partial, and choose a --number.")
        }
        for target in moving.moversFrom { _ = try options.with(target: target) }
        guard let slots else { return }
        guard expect != nil else { throw ValidationError("--slots needs --expect.") }
        guard SlotCount(slots) != nil else {
            throw ValidationError("--slots must be a power of two from \(SlotCount.least) to \(SlotCount.most).")
        }
    }

    func run() async throws {
        try await options.open { opened in
            let archive = try await BackupArchive(opened.target, keys: opened.keys)
            let index: BackupIndex = try await replaying.backup(number, in: archive)
            let report = BackupReport(index)
            opened.display.say("Backup \(report.number) of \(report.shownTime) has \(report.contents).")
            for line in report.reservations { opened.display.say(line) }
            let saved = try await ChangeArchive(opened.changes, keys: opened.keys)
            let choice: RestoreChoice? = try await replaying.choice(beside: index, in: archive, saved)
            if number == nil { try choice?.refuse() }
            opened.display.say("Clients up to release 0.7 neither repeat nor mark their lost messages.")
            for line in choice?.omissions ?? [] { opened.display.warn(line) }
            let doubt: RestoreDoubt? = await RestoreDoubt(index, in: archive)
            try doubt?.raise(on: opened.display, isChosen: number != nil)
            let replay: ChangeReplay? = try await replaying.changes(
                after: index, in: archive, saved, on: opened.display, isPartial: partial)
            let movers: Movers? = try await moving.movers(
                into: index, of: archive, replay, options: options, display: opened.display)
            let leftBehind: String? = await RestoreDoubt.leftBehind(by: index, in: archive)
            if let leftBehind { opened.display.warn(leftBehind) }
            var former: FormerCluster?
            do {
                former = try await FormerCluster(in: archive, saved)
            } catch {
                opened.display.warn("The target may have newer data than this restore can read: \(error)")
            }
            var region: String?
            var loss: String?
            var outcome: RestoreRun.Outcome?
            try await node.find(toChange: true).withAdmin(opened.patience) { admin in
                let interruption = Interruption(
                    saying: "\nThe restore is not complete. Run the command again, with --number \(index.number).")
                defer { interruption.end() }
                let cluster = ClusterRestoration(
                    admin: admin, expect: expect, slots: slots, isAlone: alone, staysClosed: closed,
                    hasChanges: replay != nil, observer: opened.display)
                var run = RestoreRun(
                    from: archive, cluster: cluster,
                    accounts: ClusterAccounts(admin: admin), files: ClusterFiles(admin: admin), observer: opened.display
                )
                (run.isPartial, run.replay, run.leavesDataBehind) = (partial, replay, leftBehind != nil)
                run.movers = movers
                run.stamp = former.map { ($0, ClusterHistory(admin: admin, target: options.fullName)) }
                outcome = try await run.run(index)
                if !closed, index.facts.clusterVersion >= EpochRecord.regionsVersion {
                    let end: ClusterFactsAnswer = try await cluster.finish()
                    (region, loss) = (end.awaitsLinkAs, end.lossReport)
                }
                if let warning = await RestoredInvitations(admin: admin).warning() { opened.display.warn(warning) }
            }
            var restored = BackupReport(index, counts: outcome?.counts)
            let gaps: BackupGaps = outcome?.gaps ?? BackupGaps()
            if !gaps.isEmpty {
                restored.lacks = gaps
                opened.display.warn(RestoreCommand.advice(on: gaps, isRecorded: outcome?.isRecorded == true))
            } else if outcome?.isRecorded == true {
                let reason: String =
                    leftBehind == nil
                    ? "The former cluster had an open loss that this restore may not have mended."
                    : "The cluster may lack data of other backups, which is an open loss."
                opened.display.warn("\(reason) No backup is deleted until you accept it: see roost losses.")
            }
            let rebuilt: Set<String> = outcome?.rebuiltFiles ?? []
            if !rebuilt.isEmpty {
                restored.filesWithoutRecord = rebuilt.sorted()
                opened.display.warn(RestoreCommand.rebuiltAdvice)
            }
            if let loss { opened.display.warn(loss) }
            (restored.lastWholeNumber, restored.otherNumbers) = (doubt?.whole?.number, choice?.otherNumbers)
            (restored.changesUntil, restored.isClosed) = (replay?.savedAt?.utcText, closed ? true : nil)
            (restored.movers, restored.missingMovers) = (movers?.found.keys.sorted(), movers?.missing)
            restored.warnings = opened.display.warnings
            try opened.display.result(restored, text: RestoreCommand.text(of: restored, lacking: gaps))
            if let region { opened.display.warn(RestoreCommand.linkAdvice(for: region)) }
            let hadLoss: Bool = index.notes?.setback != nil || !gaps.isEmpty
            let since: String = movers?.oldestAt.flatMap { $0 < index.time ? $0.utcText : nil } ?? report.shownTime
            opened.display.say(
                RestoreCommand.losses(since: since, changesUntil: restored.changesUntil, hadLoss: hadLoss))
            opened.display.say(
                "Links for new passwords have ended. roost user reset-password and import make new ones.")
            for line in choice?.omissions ?? [] { opened.display.say(line) }
            if closed { opened.display.say("\nNobody can connect yet. To let people in: roost reopen") }
        }
    }

    private static func text(of report: BackupReport, lacking gaps: BackupGaps) -> String {
        guard !gaps.isEmpty else { return "The cluster is restored. Devices go on without a new login." }
        var lines: [String] = ["The cluster is restored in part, with \(report.contents). Missing or outdated:"]
        let rebuilt = Set<String>(report.filesWithoutRecord ?? [])
        lines += gaps.accounts.sorted().map { "  the account \($0)" }
        lines += gaps.files.sorted().map { "  \(rebuilt.contains($0) ? "only the record of " : "")the file \($0)" }
        if gaps.hasUnknown { lines.append("  changes, accounts or files whose names are lost too") }
        return lines.joined(separator: "\n")
    }

    private static func advice(on gaps: BackupGaps, isRecorded: Bool) -> String {
        let next: String =
            isRecorded
            ? "Lost names stay closed until you accept the loss: see roost losses."
            : "The node's release records no losses, so anybody who may sign up can take a lost name. Keep this list."
        return "The restore lacks \(gaps.summary). \(next)"
    }

    private static let rebuiltAdvice: String = """
        Files that lack only their record are restored, and end after \(ClusterFiles.rebuiltDays) days. \
        That includes pictures of profiles and groups, and backups of chats.
        """

    static func linkAdvice(for region: String, repeating command: String = "the restore") -> String {
        """
        It serves nobody until it is linked again. Run in another region: roost region link HOST:PORT --name \(region). \
        To serve without the other regions, repeat \(command) with --alone. \
        Before the link: who has moved here too late for the backup and its changes needs a restore with \
        --movers-from, on empty nodes. See roost restore --help.
        """
    }

    private static func losses(since time: String, changesUntil: String?, hadLoss: Bool) -> String {
        if let changesUntil {
            let limit: String = hadLoss ? ", apart from what was lost before" : ""
            return """

                Accounts, devices, keys and groups are as of \(changesUntil)\(limit). \
                Repeat later deletions and suspensions.
                Messages and files are as of \(time). The cluster has forgotten newer ones.
                """
        }
        return """

            The cluster has forgotten what happened after \(time):
              Lost: newer accounts, devices, groups and files, and newer messages that were not delivered yet.
              Back: accounts and devices that were removed since then. They can log in again.
              Undone: newer passwords, recovery codes, suspensions, blocks and changes of groups.
            Repeat your deletions and suspensions now. Ask people to check their devices, passwords and groups.
            """
    }
}
