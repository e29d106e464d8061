import Foundation

/// The result of a run, as JSON and for people.
package struct NemesisReport: Codable, Sendable {
    /// The host of a node, as `roost status` reports it.
    package struct Host: Codable, Sendable {
        /// The address at which other nodes reach it.
        package let address: String
        /// How far its clock is ahead of the others; 0 if the difference is harmless.
        package let clockAheadSeconds: Int

        var text: String { clockAheadSeconds == 0 ? address : "\(address) (clock off by \(clockAheadSeconds) s)" }
    }

    /// The settings of the run.
    package var options: NemesisOptions
    /// Nemeses that could not run on this machine, with the reasons.
    package var leftOut: [String]
    /// The hosts at the beginning.
    package var hosts: [Host] = []
    /// The duration of the run.
    package var seconds = 0.0
    /// Every strike, in order.
    package var strikes: [FaultRecord] = []
    /// The counts of the workload.
    package var totals = WorkloadTotals()
    /// Files that the nodes have stored during the run.
    package var filesStored = 0
    /// Stored files that were read back, unchanged.
    package var filesChecked = 0
    /// Files that the nodes did not take.
    package var filesRefused = 0
    /// How often nodes have read an idle account from disk. The last loads of a killed process are missing.
    package var accountLoads: Int = 0
    /// Whether no node had any message at the end, in memory or in an idle account.
    package var queuesAreEmpty = false
    /// Broken promises, except for those about single messages.
    package var violations: [String] = []

    /// Whether every promise was kept.
    package var isFaultless: Bool { totals.isFaultless && violations.isEmpty && queuesAreEmpty }

    /// The report for a person.
    package var text: String {
        var lines = [
            "\(options.form.rawValue) form, seed \(options.seed): \(options.nodes) nodes, \(options.workload.pairs) pairs, "
                + "window \(options.workload.window), \(options.workload.bytes) B, \(Int(seconds)) s"
        ]
        lines.append("hosts: " + hosts.map(\.text).joined(separator: ", "))
        lines += leftOut.map { "left out: \($0)" }
        lines.append("")
        lines.append(row("nemesis", "strikes", "stall during", "stall after", "p99 before", "p99 during"))
        for name in names {
            let mine = strikes.filter { $0.nemesis == name }
            lines.append(
                row(
                    name, "\(mine.count)", seconds(mine.map(\.during.longestStallSeconds)),
                    seconds(mine.map(\.after.longestStallSeconds)), median(mine.map(\.before.p99Milliseconds)),
                    median(mine.map(\.during.p99Milliseconds))))
        }
        lines.append("")
        if let joins = joinLatency { lines.append(joins) }
        lines += totals.lines
        lines.append("files stored \(filesStored), read back \(filesChecked), refused \(filesRefused)")
        lines.append("idle accounts were loaded at least \(accountLoads) times")
        lines.append(queuesAreEmpty ? "the queues are empty" : "the queues are NOT empty")
        lines += (violations + totals.violations).map { "BROKEN: \($0)" }
        lines.append(isFaultless ? "every promise was kept" : "a promise was BROKEN")
        return lines.joined(separator: "\n")
    }

    /// The names of the nemeses, in the order in which they first struck.
    private var names: [String] {
        strikes.reduce(into: []) { names, strike in
            if !names.contains(strike.nemesis) { names.append(strike.nemesis) }
        }
    }

    /// The effect of joins on the latency of senders, as medians over all joins.
    private var joinLatency: String? {
        let joins = strikes.filter { $0.nemesis == Join().name }
        guard !joins.isEmpty else { return nil }
        return "send latency before a join: p50 \(median(joins.map(\.before.p50Milliseconds))), p99 "
            + "\(median(joins.map(\.before.p99Milliseconds))); during it: p50 \(median(joins.map(\.during.p50Milliseconds))), "
            + "p99 \(median(joins.map(\.during.p99Milliseconds)))"
    }

    private func seconds(_ values: [Double]) -> String { String(format: "%.2f s", values.max() ?? 0) }

    private func median(_ values: [Double]) -> String {
        values.isEmpty ? "" : String(format: "%.1f ms", values.sorted()[values.count / 2])
    }

    private func row(_ name: String, _ columns: String...) -> String {
        let first = name.padding(toLength: 42, withPad: " ", startingAt: 0)
        return columns.reduce(first) { line, column in
            line + String(repeating: " ", count: max(1, 13 - column.count)) + column
        }
    }
}
