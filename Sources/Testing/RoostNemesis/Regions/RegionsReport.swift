import Foundation

/// The result of a `RegionsRun`.
package struct RegionsReport: Encodable, Sendable {
    /// The counts of each kind of people.
    var totals: [String: WorkloadTotals] = [:]
    /// Messages to another region, before any fault.
    var abroad: WorkloadReading?
    var strikes: [String] = []
    /// Moves whose command has seen the user arrive.
    var moves: Int = 0
    var violations: [String] = []

    /// Whether every promise was kept.
    package var isFaultless: Bool { violations.isEmpty && totals.values.allSatisfy(\.isFaultless) }

    /// The report for a person.
    package var text: String {
        var lines: [String] = ["three regions, a round trip of \(World.roundTripMilliseconds) ms apart"]
        if let abroad {
            lines.append(
                String(
                    format: "to another region, at the median: shown after %.1f ms, sent after %.1f ms",
                    abroad.shownP50Milliseconds ?? 0, abroad.p50Milliseconds))
        }
        lines += strikes + ["\(moves) moves finished"]
        for (name, counts) in totals.sorted(by: { $0.key < $1.key }) {
            lines += ["\(name):"] + counts.lines.map { "  \($0)" } + counts.violations.map { "BROKEN: \($0)" }
        }
        lines += violations.map { "BROKEN: \($0)" }
        return (lines + [isFaultless ? "every promise was kept" : "a promise was BROKEN"]).joined(separator: "\n")
    }
}
