extension PopulationRun {
    /// Two senders write to the same people. The earlier message finds its recipient on disk, the later one in memory.
    func firstMessages() async throws -> [Figure] {
        // Other recipients in each run: those of an earlier one may still be in memory.
        let circles = population.circles(.writtenTo, count: .max).shuffled().prefix(options.sample)
        let recipients = try circles.compactMap { try Circle($0, .idle).members.randomElement() }
        var senders: [ResidentSession] = []
        for sender in try Circle(0, .active).members.prefix(2) {
            senders.append(try await ResidentSession(sender, at: cluster.node(1).address))
        }
        for node in cluster.nodes { node.dropCachedPages() }
        try await Task.sleep(for: .seconds(min(options.rest, NodeMetrics.ageSecondsMax)))
        let before = try await loads()
        var times: [[Double]] = [[], []]
        for recipient in recipients {
            for (turn, sender) in senders.enumerated() {
                // The third owner and the sender's list of people finish their writes meanwhile.
                try await Task.sleep(for: .milliseconds(25))
                times[turn].append(try await sender.timeOfFirstMessage(to: recipient).seconds * 1000)
            }
            senders.reverse()
        }
        try await Task.sleep(for: .seconds(NodeMetrics.ageSecondsMax))
        let loaded = try await loads() - before
        guard loaded > 0 else { throw BenchFailure("all recipients were in memory: use more --accounts") }
        let figures: [Figure] = zip(["idle", "cached"], times.map { $0.sorted() }).map { name, sorted in
            let note = "median; p95 \(decimal(sorted[sorted.count * 95 / 100], 2)) ms"
            return Figure("sent, to somebody \(name)", sorted[sorted.count / 2], .milliseconds, note: note)
        }
        return figures + [
            Figure("copies loaded from disk", loaded, .count, note: "for \(recipients.count) recipients"),
            Figure("delay for somebody idle", figures[0].value - figures[1].value, .milliseconds, atMost: 5),
        ]
    }

    private func loads() async throws -> Double {
        try await cluster.values("roost_account_loads_total").reduce(0, +)
    }
}
