import RoostConnection

/// The checked workload on a cluster that somebody else runs and disturbs.
package struct LoadRun: Sendable {
    private var options: NemesisOptions
    private let nodes: [NodeAddress]

    /// Prepares a run. `urls` are the nodes' client addresses, separated by commas.
    package init(_ options: NemesisOptions, urls: String) throws {
        try options.validate()
        self.options = options
        // Like real clients, all readers keep a watermark.
        self.options.workload.forgetfulEvery = 0
        nodes = try urls.split { $0 == "," || $0 == " " }.map { try NodeAddress(String($0)) }
        guard !nodes.isEmpty else { throw NemesisError.invalidOption("name at least one node") }
    }

    /// Sends until the stop request, then waits for all messages. `progress` gets a line when the load runs.
    package func run(until stopRequest: StopRequest, progress: (String) -> Void) async throws -> LoadReport {
        // The accounts outlive the run, so neither names nor passwords follow from the seed.
        let accounts: WorkloadAccounts = WorkloadAccounts(
            nodes: nodes, prefix: "load-" + String(UInt32.random(in: 0 ... .max), radix: 36),
            password: "load-\(UInt64.random(in: 1000 ... .max))")
        let users: [Credentials] = try await accounts.make(options.workload.pairs)
        let workload: Workload = try await Workload(options.workload, nodes: nodes, users: users, seed: options.seed)
        try await workload.start()
        try await wait(for: "all clients to be online") { try await workload.onlineCount() == users.count }
        try await wait(for: "the first message") { try await workload.totals().received > 0 }
        try await workload.beginPeriod()
        progress("the load runs: \(users.count) users write to each other")
        try await wait(for: "a signal", seconds: 365 * 86_400) { stopRequest.isMade }
        try await workload.stopComposing()
        do {
            try await wait(for: "all messages to arrive") { try await workload.isDrained() }
        } catch let error as NemesisError {
            // The final totals name what is missing.
            progress("\(error)")
        }
        let report: LoadReport = LoadReport(
            totals: try await workload.finalTotals(), reading: try await workload.reading())
        try await workload.end()
        return report
    }
}
