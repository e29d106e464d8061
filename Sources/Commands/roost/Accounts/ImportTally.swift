import Foundation
import RoostAPI
import RoostAdmin
import RoostOperator
import RoostTransport

/// Counts and shows the results of an import: links on standard output, and all else on standard error. A dry run has
/// no links, and prints what would change there.
struct ImportTally {
    private(set) var bad: Int
    /// With `--json`, this takes the place of the links.
    private(set) var report: ImportReport?
    private(set) var disabled: [String] = []
    private(set) var renamed: RenamedPeople = RenamedPeople()
    private let rows: Int
    private let updates: Bool
    private let isDryRun: Bool
    private var corrected: Int = 0
    private var done = 0
    private var created = 0
    private var existing: [String] = []
    private var waiting = 0
    private var links = 0
    private var shownStep = 0
    private let isTerminal: Bool = isatty(STDERR_FILENO) == 1

    /// Without a terminal, the progress gets a line after this many rows.
    private static let rowsPerLine = 500

    init(_ sheet: UserSheet, report: ImportReport?, updates: Bool, isDryRun: Bool) {
        (self.updates, self.isDryRun) = (updates, isDryRun)
        (rows, bad, self.report) = (sheet.rows.count, sheet.mistakes.count, report)
    }

    mutating func note(_ text: String, about entry: UserSheet.Entry) {
        note("row \(entry.number) (\(entry.user.name)): \(text)")
    }

    mutating func note(_ text: String) {
        clearProgress()
        Output.warning(text)
        report?.notes.append(text)
    }

    mutating func add(_ result: AccountImport.Outcome, of entry: UserSheet.Entry) {
        let user: UserRow = entry.user
        report?.users.append(ImportReport.User(entry, result))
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
            Output.warning("row \(entry.number) (\(user.name)): \(result.error?.text ?? "failed")")
        }
        showChanges(result, of: entry)
        if updates { renamed.add(result, of: entry) }
        if result.disables { disabled.append(user.name) }
        guard let link = result.link else { return }
        links += 1
        guard report == nil else { return }
        if links == 1 { Output.write(Spreadsheet.header(["user", "display name", "email", "link"])) }
        Output.write(Spreadsheet.line([user.name, user.displayName, user.email ?? "", link]))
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
        guard !isDryRun else {
            return Output.warning(
                "Rows: \(created) to create, \(corrected) to correct, \(existing.count - corrected) need no "
                    + "correction, \(bad) bad. Nothing was changed.")
        }
        Output.warning("Rows: \(created) created, \(existing.count) existed already, \(bad) bad.")
        if updates {
            Output.warning("Corrected: \(corrected).")
        } else if !existing.isEmpty {
            Output.warning("Existed: \(NameList.abridged(existing))")
            Output.warning("To correct their details from this file, add --update.")
        }
        if links > 0 { Output.warning("Links: \(links). Each sets a password once: send it only to its person.") }
        if waiting > 0 {
            Output.warning("Earlier links that are not used yet: \(waiting). If they are lost, add --new-links.")
        }
    }

    private mutating func showChanges(_ result: AccountImport.Outcome, of entry: UserSheet.Entry) {
        var texts: [String] = (result.changes ?? []).map(\.text)
        if !texts.isEmpty { corrected += 1 }
        if isDryRun, result.result == .created {
            texts.append("the account is created\(entry.user.disabled ? ", and disabled" : "")")
        }
        if result.getsLink == true { texts.append("the person gets a new link") }
        for text in texts {
            let line: String = "row \(entry.number) (\(entry.user.name)): \(text)"
            if isDryRun, report == nil { Output.line(line) } else { Output.warning(line) }
        }
        if let text = result.note { note(text, about: entry) }
    }

    private func clearProgress() {
        if isTerminal { Output.write("\r\u{1B}[K", to: .standardError) }
    }
}
