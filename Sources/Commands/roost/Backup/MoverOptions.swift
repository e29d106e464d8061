import ArgumentParser
import RoostBackup
import RoostCore

/// Where the restore of a region finds the people who have moved into it since its backup.
struct MoverOptions: ParsableArguments {
    static let advice: String = """
        People who have moved here since the backup are lost with the link. To keep them, back up the other regions, \
        and restore again on empty nodes with --movers-from TARGET for each.
        """
    private static let shownMax: Int = 20

    @Option(
        help: ArgumentHelp(
            "The target of another region, with the same --key. Adds those who have moved from there since the backup. "
                + "Repeat it for each region.", valueName: "target"))
    var moversFrom: [String] = []

    /// Returns them with their names, or `nil` without the option.
    func movers(
        into index: BackupIndex, of archive: BackupArchive, _ replay: ChangeReplay?, options: TargetOptions,
        display: BackupDisplay
    ) async throws -> (all: Movers, names: [String])? {
        guard !moversFrom.isEmpty else { return nil }
        var (movers, times): (Movers, [String: WallTime]) = (Movers(into: index), [:])
        try await open(with: options, display) { target, other, saved in
            guard try await other.chosen(nil).facts.origin != index.facts.origin else {
                throw Refused("\(target) has backups of this region. --movers-from needs the target of another one.")
            }
            let time: WallTime = try await movers.note(in: other, saved)
            display.say("\(target) knows the moves up to \(time.utcText).")
        }
        try await movers.compare(with: archive, replay)
        try await open(with: options, display) { _, other, saved in
            times.merge(try await movers.search(in: other, saved)) { $1 }
        }
        let names: [String] = times.keys.sorted()
        if let oldest = times.values.min() {
            display.warn(
                "These have moved here since the backup: \(Self.list(names)). Their accounts are as of "
                    + "\(oldest.utcText), or as they left: repeat later deletions and suspensions.")
        } else if movers.missing.isEmpty {
            display.say("The backup lacks nobody who had moved here by then.")
        }
        if !movers.missing.isEmpty {
            display.warn("These have moved here, and none of the backups has them: \(Self.list(movers.missing)).")
        }
        return (movers, names)
    }

    private func open(
        with options: TargetOptions, _ display: BackupDisplay,
        _ work: (String, BackupArchive, ChangeArchive) async throws -> Void
    ) async throws {
        for target in moversFrom {
            try await options.with(target: target).open(showingOn: display) { opened in
                let archive: BackupArchive = try await BackupArchive(opened.target, keys: opened.keys)
                try await work(target, archive, try await ChangeArchive(opened.changes, keys: opened.keys))
            }
        }
    }

    private static func list(_ names: [String]) -> String {
        names.prefix(shownMax).joined(separator: ", ") + (names.count > shownMax ? ", \(names.count) in all" : "")
    }
}
