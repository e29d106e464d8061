import Foundation

/// The result of a command.
protocol Report: Encodable {
    /// The report as text.
    var text: String { get }
    /// The report as a page with plots.
    var page: Page { get }
}

/// The result of a scenario that can be saved.
protocol KeptReport: Report {
    /// The facts about the run.
    var facts: RunFacts { get }
    /// The row for the table of results.
    var row: TableRow { get }
}

extension Report {
    /// Writes the report as JSON.
    func write(to path: String) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        do {
            try encoder.encode(Drafts.Labelled(content: self)).write(to: URL(fileURLWithPath: path))
        } catch {
            throw BenchFailure("the report cannot be written to \(path): \(error.localizedDescription)")
        }
    }

    /// The text alone, for a report without plots.
    var page: Page { Page(text: text, charts: []) }
}
