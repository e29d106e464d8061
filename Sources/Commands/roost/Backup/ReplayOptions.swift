import ArgumentParser
import Foundation
import RoostBackup
import RoostCore

/// Which of the changes of `roost backup --follow` a restore takes.
struct ReplayOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Take no backup and no change from after this time, such as 2030-01-31T14:05:00Z.", valueName: "time"))
    var until: String?
    @Flag(help: "Take only the backup, and none of the changes after it.")
    var withoutChanges: Bool = false

    func validate() throws { _ = try end() }

    private func end() throws -> WallTime? {
        guard let until else { return nil }
        let invalid = ValidationError(
            "--until must be a time with its zone, such as 2030-01-31T14:05:00Z or 2030-01-31T15:05:00+01:00.")
        guard until.wholeMatch(of: /2\d{3}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)/) != nil else {
            throw invalid
        }
        do {
            let style = Date.ISO8601FormatStyle(
                timeZoneSeparator: .colon, includingFractionalSeconds: until.contains("."))
            return WallTime(clamping: UInt64(max(0, try style.parse(until).timeIntervalSince1970 * 1000)))
        } catch {
            throw invalid
        }
    }

    /// The backup of this number, or else the newest that is old enough.
    func backup(_ number: Int?, in archive: BackupArchive) async throws -> BackupIndex {
        guard let end = try end() else { return try await archive.chosen(number) }
        let chosen: Int? = if let number { number } else { try await archive.number(at: end) ?? archive.numbers.last }
        let index: BackupIndex = try await archive.chosen(chosen)
        guard index.time <= end else {
            throw Refused(
                "Backup \(index.number) began at \(index.time.utcText), after --until. See roost backup list.")
        }
        return index
    }

    /// `nil` unless the target has a backup from the other side of a setback.
    func choice(
        beside index: BackupIndex, in archive: BackupArchive, _ saved: ChangeArchive
    ) async throws -> RestoreChoice? {
        RestoreChoice(
            index, beside: try await Stretch.beside(index, in: archive, with: saved, until: end() ?? .highest))
    }

    /// Reads the changes, and says how far they reach.
    func changes(
        after index: BackupIndex, in archive: BackupArchive, _ saved: ChangeArchive, on display: BackupDisplay,
        isPartial: Bool
    ) async throws -> ChangeReplay? {
        guard !withoutChanges else { return nil }
        let replay = try await ChangeReplay(saved, after: index, in: archive, extent: .until(end() ?? .highest))
        let reach: String = (replay.savedAt ?? index.time).utcText
        if let fault = replay.fault {
            guard isPartial, fault.isLost || fault.fault == .notEncrypted else {
                Output.warning("Error: \(fault) Nothing was changed.")
                if fault.isLost || fault.fault == .notEncrypted {
                    Output.warning("To take the changes up to \(reach), add --partial.")
                }
                Output.warning("To take only the backup, add --without-changes.")
                throw BackupDisplay.unusable
            }
            display.warn("\(fault) The restore takes no change from after \(reach).")
        }
        if let base = replay.laterBase {
            display.warn("This backup reaches up to \(reach). The newest changes need backup \(base).")
        }
        if replay.savedAt != nil { display.say("It is continued by the changes up to \(reach).") }
        return replay
    }
}
