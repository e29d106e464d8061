import Foundation

/// The result of a `LoadRun`.
package struct LoadReport: Encodable, Sendable {
    /// The counts of the workload.
    package let totals: WorkloadTotals
    let reading: WorkloadReading

    /// The report for a person.
    package var text: String {
        let waits: String = String(
            format: "time until sent: p50 %.1f ms, p99 %.1f ms; longest stall %.2f s", reading.p50Milliseconds,
            reading.p99Milliseconds, reading.longestStallSeconds)
        let verdict: String = totals.isFaultless ? "every promise was kept" : "a promise was BROKEN"
        let broken: [String] = totals.violations.map { "BROKEN: \($0)" }
        return (totals.lines + [waits] + broken + [verdict]).joined(separator: "\n")
    }
}
