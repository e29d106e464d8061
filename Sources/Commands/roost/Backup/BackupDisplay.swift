import ArgumentParser
import Foundation
import RoostBackup
import RoostOperator
import Synchronization

/// Shows the progress, the warnings and the end of a backup, a check or a restore.
final class BackupDisplay: BackupObserver {
    static let unusable = ExitCode(2)
    /// `EX_TEMPFAIL` of sysexits.h.
    static let busy = ExitCode(75)
    private static let redrawPause = Duration.milliseconds(200)
    private static let warningsMax = 100

    private struct State {
        var lines: ProgressDisplay
        var stage: BackupProgress.Stage?
        var began: ContinuousClock.Instant = .now
        var drawn: ContinuousClock.Instant = .now
        var warnings: [String] = []
        var lasting: [String] = []
        var failure: String?
    }

    private let isJSON: Bool
    private let state: Mutex<State>

    init(isJSON: Bool) {
        self.isJSON = isJSON
        state = Mutex(State(lines: ProgressDisplay(isJSON: isJSON)))
    }

    func show(_ progress: BackupProgress) {
        state.withLock { state in
            if progress.stage != state.stage {
                (state.stage, state.began, state.lines) = (progress.stage, .now, ProgressDisplay(isJSON: isJSON))
            } else if state.drawn.duration(to: .now) < BackupDisplay.redrawPause {
                return
            }
            state.drawn = .now
            let seconds: Double = state.began.duration(to: .now) / Duration.seconds(1)
            do {
                try state.lines.show(progress) { BackupDisplay.line(progress, seconds: seconds, barWidth: $0) }
            } catch {
                Output.warning("Warning: cannot show the progress: \(error)")
            }
        }
    }

    /// All that it has shown.
    var warnings: [String] { state.withLock { $0.warnings } }
    /// Those for the cluster's status.
    var lastingWarnings: [String] { state.withLock { $0.lasting } }
    /// The error with which the command has ended.
    var failure: String? { state.withLock { $0.failure } }

    func warn(_ text: String) {
        state.withLock { if $0.lasting.count < BackupDisplay.warningsMax { $0.lasting.append(text) } }
        remark(text)
    }

    func remark(_ text: String) {
        state.withLock { state in
            guard state.warnings.count < BackupDisplay.warningsMax, !state.warnings.contains(text) else { return }
            state.warnings.append(text)
            state.lines.close()
            Output.warning("Warning: \(text)")
            if state.warnings.count == BackupDisplay.warningsMax { Output.warning("Further warnings are not shown.") }
        }
    }

    /// Prints a text for people; with `--json`, to standard error.
    func say(_ text: String) {
        state.withLock { $0.lines.close() }
        if isJSON { BackupDisplay.complain(text) } else { print(text) }
    }

    func result(_ value: some Encodable, text: String) throws {
        if isJSON { Output.json(Data(try JSONLine.text("result", value).utf8)) } else { say(text) }
    }

    /// Prints a failure, and returns its exit code.
    func end(with error: any Error) -> ExitCode {
        state.withLock { $0.lines.close() }
        if let code = error as? ExitCode { return code }
        state.withLock { $0.failure = "\(error)" }
        BackupDisplay.complain("Error: \(error)")
        switch error {
        case let file as UnusableFile:
            let advice = " Copy the file again, or find a whole backup with roost backup verify and use its --number."
            Output.warning("Nothing was changed." + (file.isLost ? advice : ""))
            if file.isLost, file.path.hasSuffix(".pack") {
                Output.warning("To restore all that is whole of this backup, and list the rest, add --partial.")
            }
            return BackupDisplay.unusable
        case BackupError.noBackup, BackupError.noFolder: return BackupDisplay.unusable
        case BackupError.busy: return BackupDisplay.busy
        default: return .failure
        }
    }

    private static func complain(_ text: String) {
        for line in text.split(separator: "\n") { Output.warning(String(line)) }
    }

    private static func line(_ progress: BackupProgress, seconds: Double, barWidth: Int) -> String {
        let share: Double = Double(progress.done) / Double(max(1, progress.total))
        let parts: [String?] = [
            progress.stage.rawValue,
            barWidth == 0 ? nil : ProgressBar.text(done: progress.done, of: progress.total, width: barWidth),
            "\(Int(share * 100)) %", ByteCount.text(progress.bytes),
            seconds < 1 ? nil : TimeLeft.text(seconds: seconds / share - seconds).map { "\($0) left" },
        ]
        return parts.compactMap { $0 }.joined(separator: "  ")
    }
}
