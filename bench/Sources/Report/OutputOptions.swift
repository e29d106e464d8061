import ArgumentParser

/// Additional outputs for a report.
struct OutputOptions: ParsableArguments {
    @Option(help: "Write the report as JSON to this file.")
    var json: String?

    @Option(help: "Write the report as one HTML page with plots to this file.")
    var html: String?

    @Flag(help: "Save the run in bench/results, for the tables of bench/README.md.")
    var save = false

    /// Prints a report and writes the requested files.
    func show(_ report: some KeptReport) throws {
        print(Drafts.labelled(report.text))
        if let json { try report.write(to: json) }
        if let html { try report.page.write(to: html) }
        try validate()
        if save { print("kept in \(try ResultsFolder().save(report))") }
    }

    /// Runs before the measurement, and again after it, when the drafts among the nodes are known.
    func validate() throws {
        guard save, !Drafts.names.isEmpty else { return }
        throw BenchFailure("--save refuses the figures of a draft. Use --json, or start the nodes without --draft")
    }
}
