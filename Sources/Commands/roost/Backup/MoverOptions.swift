import ArgumentParser
import RoostBackup
import RoostCore

/// Where the restore of a region finds the people who have moved into it since its backup.
struct MoverOptions: ParsableArguments {
    private static let shownMax: Int = 20

    @Option(
        help: ArgumentHelp(
            "The target of another region, with the same --key. Adds those who have moved from there since the backup. "
                + "Without a follower there, first back that region up into a new folder, and name both.",
            valueName: "target"))
    var moversFrom: [String] = []

    /// `nil` without the option.
    func movers(
        into index: BackupIndex, of archive: BackupArchive, _ replay: ChangeReplay?, options: TargetOptions,
        display: BackupDisplay
    ) async throws -> Movers? {
        guard !moversFrom.isEmpty else { return nil }
        var movers: Movers = try await Movers(into: index, of: archive)
        try await open(with: options, display) { target, other, saved in
            guard !other.numbers.isEmpty else { throw BackupError.noBackup(target: target, number: nil) }
            guard let time = try await movers.note(in: other, saved) else {
                throw Refused("\(target) has no usable backup. \(movers.doubts.sorted().joined(separator: " "))")
            }
            guard !movers.hasReadOwnRegion else {
                throw Refused("\(target) has backups of this region. --movers-from needs the target of another one.")
            }
            display.say("\(target) knows the moves up to \(time.utcText).")
        }
        try await movers.compare(with: archive, replay)
        try await open(with: options, display) { _, other, saved in try await movers.search(in: other, saved) }
        let warnings: [String] = Self.warnings(about: movers)
        for warning in warnings { display.warn(warning) }
        if warnings.isEmpty { display.say("The backup lacks nobody who had moved here from there by then.") }
        return movers
    }

    private static func warnings(about movers: Movers) -> [String] {
        var lines: [String] = movers.doubts.sorted().map { "\($0) Somebody who has moved may be missing or outdated." }
        if let oldest = movers.found.values.map(\.savedAt).min() {
            lines.append(
                "These have moved here since the backup: \(list(movers.found.keys.sorted())). Their accounts are as "
                    + "of \(oldest.utcText), or as they left: repeat later deletions and suspensions.")
        }
        if !movers.missing.isEmpty {
            lines.append("These have moved here, and cannot be brought back: \(list(movers.missing)).")
        }
        if movers.hasUnknownTarget {
            lines.append(
                "Some have moved to a cluster of which none of these targets has a backup. If that was this region "
                    + "after an earlier restore, they are missing.")
        }
        return lines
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
