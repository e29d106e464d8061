import Foundation
import Glibc
import RoostOperator

/// Shows progress: one line that is redrawn on a terminal, a line every few seconds elsewhere, or JSON.
struct ProgressDisplay {
    private let isJSON: Bool
    private let isTerminal = isatty(STDOUT_FILENO) == 1
    private var shown: ContinuousClock.Instant?

    /// The interval between lines without a terminal.
    private static let linePause = Duration.seconds(5)
    private static let jsonPause = Duration.seconds(1)

    init(isJSON: Bool) {
        self.isJSON = isJSON
    }

    /// Shows `report` as JSON, or else the line. That gets the width of its bar; 0 for none.
    mutating func show(_ report: some Encodable, as line: (Int) -> String) throws {
        if isTerminal && !isJSON {
            Output.write("\r\u{1B}[K" + String(line(20).prefix(ProgressDisplay.columns - 1)))
            return
        }
        let pause = isJSON ? ProgressDisplay.jsonPause : ProgressDisplay.linePause
        if let shown, .now - shown < pause { return }
        shown = .now
        Output.line(try isJSON ? JSONLine.text("progress", report) : line(0))
    }

    /// Clears the line that was redrawn.
    func close() {
        if isTerminal && !isJSON { Output.write("\r\u{1B}[K") }
    }

    private static var columns: Int {
        var size = winsize()
        guard ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 20 else { return 80 }
        return Int(size.ws_col)
    }
}
