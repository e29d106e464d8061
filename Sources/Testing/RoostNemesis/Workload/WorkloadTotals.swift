/// The counters of a run.
package struct WorkloadTotals: Codable, Equatable, Sendable {
    /// Messages that were sent, without retries.
    package var written = 0
    /// Messages that were answered with `sent`.
    package var acknowledged = 0
    /// Messages that reached their reader.
    package var received = 0
    /// Messages that were `sent` but had not reached their reader at the end.
    package var lost = 0
    /// Messages that arrived after one with a higher number of the same stream.
    package var misordered = 0
    /// Messages that arrived with a wrong body.
    package var damaged = 0
    /// Messages that were never sent, or were for another reader.
    package var foreign = 0
    /// Messages from hostile clients.
    package var fromHostileClients = 0
    /// Refusals that a correct client must never get.
    package var wrongRefusals = 0
    /// Messages that were delivered again to readers with a watermark, which discarded them.
    package var duplicatesDiscarded = 0
    /// Messages that were delivered again to readers without a watermark, which would show them twice.
    package var duplicatesShown = 0
    /// Connections that ended for any reason.
    package var reconnects = 0
    /// Expected refusals, by their code.
    package var refusals: [String: Int] = [:]
    /// Descriptions of the first errors.
    package var violations: [String] = []

    /// The maximum number of descriptions: thousands would not help.
    package static let violationsMax = 40

    /// Creates counters at zero.
    package init() {}

    /// Whether every message arrived once, in order and unchanged.
    package var isFaultless: Bool {
        lost + misordered + damaged + foreign + wrongRefusals == 0 && violations.isEmpty
    }

    /// The counters for a person.
    var lines: [String] {
        let codes: [String] = refusals.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }
        let expected: String = codes.isEmpty ? "none" : codes.joined(separator: ", ")
        return [
            """
            acknowledged \(acknowledged), received \(received), lost \(lost), misordered \(misordered), damaged \
            \(damaged), foreign \(foreign), wrong refusals \(wrongRefusals)
            """,
            """
            delivered again: \(duplicatesDiscarded) to readers with a watermark, which discarded them; \
            \(duplicatesShown) to readers without one
            """,
            "connections lost \(reconnects); expected refusals: \(expected)",
        ]
    }

    mutating func violated(_ text: @autoclosure () -> String) {
        if violations.count < WorkloadTotals.violationsMax { violations.append(text()) }
    }
}
