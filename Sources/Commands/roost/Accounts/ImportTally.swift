import Foundation
import RoostAdmin
import RoostOperator
import RoostTransport

/// Counts and shows the results of an import: links on standard output, and all else on standard error.
struct ImportTally {
    private(set) var bad: Int
    private let rows: Int
    private var done = 0
    private var created = 0
    private var existing: [String] = []
    private var waiting = 0
    private var links = 0
    private var shownStep = 0
    private let isTerminal: Bool = isatty(STDERR_FILENO) == 1

    /// Without a terminal, the progress gets a line after this many rows.
    private static let rowsPerLine = 500

    init(rows: Int, bad: Int) {
        (self.rows, self.bad) = (rows, bad)
    }

    mutating func add(_ result: AccountImport.Outcome, of user: UserRow, row: Int) {
        done += 1
        clearProgress()
        switch result.result {
        case .created: created += 1
        case .exists: existing.append(user.name)
        case .waiting:
            existing.append(user.name)
            waiting += 1
        case .failed:
            bad += 1
            Output.warning("row \(row) (\(user.name)): \(result.error?.text ?? "failed")")
        }
        guard let link = result.link else { return }
        if links == 0 { Output.write(Spreadsheet.header(["user", "display name", "email", "link"])) }
        Output.write(Spreadsheet.line([user.name, user.displayName, user.email ?? "", link]))
        links += 1
    }

    mutating func showProgress() {
        let text = "\(done) of \(rows) rows"
        if isTerminal {
            Output.write("\r\(ProgressBar.text(done: done, of: rows, width: 20)) \(text)", to: .standardError)
        } else if done / Self.rowsPerLine > shownStep {
            shownStep = done / Self.rowsPerLine
            Output.warning(text)
        }
    }

    func finish() {
        clearProgress()
        Output.warning("Rows: \(created) created, \(existing.count) existed already, \(bad) bad.")
        if !existing.isEmpty {
            Output.warning("Existed: \(existing.prefix(20).joined(separator: ", "))\(existing.count > 20 ? ", …" : "")")
        }
        if links > 0 { Output.warning("Links: \(links). Each sets a password once: send it only to its person.") }
        if waiting > 0 {
            Output.warning("Earlier links that are not used yet: \(waiting). If they are lost, add --new-links.")
        }
    }

    private func clearProgress() {
        if isTerminal { Output.write("\r\u{1B}[K", to: .standardError) }
    }
}
