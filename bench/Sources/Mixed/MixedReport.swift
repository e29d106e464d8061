/// The result of `mixed`, and of the scenarios that add events to it.
struct MixedReport: KeptReport {
    var facts: RunFacts
    var people: Int
    var ratePerSecond: Int
    var bodyBytes: Int
    var leavingPercent: Double
    var awayPercent: Int
    var warmupSeconds: Int
    var seed: UInt64
    /// The duration, including the time at the end in which everybody reads the remaining messages.
    var seconds = 0.0
    var counts = MixedCounts()
    /// Messages that did not reach one of their recipients.
    var missing = 0
    /// The deliveries that the written messages call for.
    var due: Int?
    var sent: LatencyResult?
    var delivered: LatencyResult?
    /// The latency for recipients who were online, from one person and in a group.
    var shown: LatencyResult?
    var shownInGroups: LatencyResult?
    var incidents: [IncidentRecord] = []
    var servers: [ServerUse] = []
    var generator: GeneratorUse?
    /// The time from when a message was due until the generator got to it. It reads answers about as late.
    var generatorLateness: LatencyResult?
    /// The work of all servers together for one written message, as far as it is known.
    var perMessage: [NodeWork.Kind: Double] = [:]
    var timeline = Timeline()

    init(facts: RunFacts, options: MixedOptions) {
        self.facts = facts
        people = options.people
        ratePerSecond = options.rate
        bodyBytes = options.bytes
        leavingPercent = options.leaving
        awayPercent = options.away
        warmupSeconds = options.warmup
        seed = options.seed
    }

    /// Whether every message reached all of its recipients, once, in order and unchanged.
    var isFaultless: Bool { missing == 0 && counts.duplicates + counts.misordered + counts.damaged == 0 }

    /// The CPU time of the servers in seconds; `nil` if one was killed, because its use is unknown.
    private var cpuSeconds: Double? {
        servers.isEmpty || servers.contains { $0.hasEnded } ? nil : servers.reduce(0) { $0 + $1.cpuSeconds }
    }

    var serverCPUMicrosecondsPerMessage: Double? {
        cpuSeconds.map { $0 * 1e6 / Double(max(1, counts.written)) }
    }

    var serverCPUMicrosecondsPerDelivery: Double? {
        cpuSeconds.map { $0 * 1e6 / Double(max(1, counts.received)) }
    }

    private var crowd: String { "\(people) people" + (awayPercent > 0 ? ", \(awayPercent) % away" : "") }

    var text: String {
        var lines = [
            "\(facts.scenario): \(crowd), \(ratePerSecond) messages/s of \(bodyBytes) B, "
                + "\(decimal(leavingPercent, 1)) % disconnect in a second, \(decimal(seconds, 1)) s",
            facts.text,
            "written    \(counts.written): \(counts.toPeople) to one person, \(counts.toSmallGroups) to groups of up to "
                + "\(MixedPlan.smallSize), \(counts.toLargeGroups) to larger ones",
            "received   \(counts.received), \(Int(Double(counts.received) / max(seconds, 0.001))) a second",
        ]
        if let sent { lines.append("sent       \(counts.sent); \(sent.text)") }
        if let delivered {
            lines.append(
                "delivered  \(counts.deliveredTicks) receipts for direct messages, online or not; \(delivered.text)")
        }
        if let shown { lines.append("shown      from one person, to online readers; \(shown.text)") }
        if let shownInGroups { lines.append("           in groups; \(shownInGroups.text)") }
        lines.append(
            "besides    \(counts.readTicks) read receipts, \(counts.typingSeen) of \(counts.typed) typing notices seen, "
                + "\(counts.presenceSeen) presence changes, \(counts.departures) disconnects")
        let refusals = counts.refusals.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }
        lines.append(
            "faults     \(missing) missing, \(counts.duplicates) duplicates, \(counts.misordered) out of order, "
                + "\(counts.damaged) damaged; refusals: "
                + (refusals.isEmpty ? "none" : refusals.joined(separator: ", "))
                + "; \(counts.disconnects) disconnects")
        if counts.stale > 0 { lines.append("\(counts.stale) messages of an earlier run were still pending") }
        lines += incidents.map { "at \($0.text)" }
        for server in servers {
            lines.append(
                "server     \(server.name): "
                    + (server.hasEnded
                        ? "killed meanwhile"
                        : "\(decimal(server.cpuSeconds, 2)) CPU s, \(server.residentBytes / 1_048_576) MiB resident"))
        }
        if let message = serverCPUMicrosecondsPerMessage, let delivery = serverCPUMicrosecondsPerDelivery {
            lines.append(
                "server CPU \(decimal(message, 1)) µs a message with all that belongs to it, \(decimal(delivery, 1)) µs a delivery"
            )
        }
        let work: [String] = NodeWork.Kind.allCases.map { kind in
            "\(kind.name) \(perMessage[kind].map { decimal($0, 2) } ?? "–")"
        }
        if !perMessage.isEmpty { lines.append("a message  " + work.joined(separator: ", ")) }
        if let generator { lines.append(generator.text) }
        if let generatorLateness { lines.append("generator late by \(generatorLateness.text)") }
        return lines.joined(separator: "\n")
    }

    var row: TableRow {
        var parts = ["every message arrived once and in order"]
        if !isFaultless {
            parts = ["FAULTS: \(missing) missing, \(counts.duplicates) twice, \(counts.misordered) out of order"]
        }
        if let cost = serverCPUMicrosecondsPerMessage { parts.append("\(decimal(cost, 0)) µs of server CPU a message") }
        if let shown { parts.append("shown p99 \(decimal(Double(shown.percentiles.p99Microseconds) / 1000, 0)) ms") }
        parts += incidents.map { "\($0.name) \(decimal($0.tookSeconds, 1)) s" }
        return TableRow(
            what: "`\(facts.scenario)`, \(facts.nodes.count) node(s): \(crowd), \(ratePerSecond) messages/s of "
                + "\(bodyBytes) bytes",
            result: parts.joined(separator: "; "))
    }

    var page: Page {
        var charts = timeline.charts
        let spreads = [("sent", sent), ("shown", shown), ("shown in groups", shownInGroups)].compactMap {
            name, result in
            result.map { (name: name, spread: $0.spread) }
        }
        charts.append(HistogramChart(title: "Latency", spreads: spreads))
        return Page(text: text, charts: charts)
    }
}
