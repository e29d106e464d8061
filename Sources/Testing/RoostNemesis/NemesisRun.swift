import Foundation
import RoostConnection
import RoostCore

/// Runs a cluster, a workload, and one nemesis after the other.
package struct NemesisRun {
    private let options: NemesisOptions
    private let progress: (String) -> Void
    private var report: NemesisReport
    private let stopRequest: StopRequest
    private var violationsShown = 0
    /// The latest count of each process of a node.
    private var loads: [String: Int] = [:]
    private let began = ContinuousClock.now

    /// The longest time after a heal until all senders make progress.
    static let resumeSecondsMax = 10.0

    /// Prepares a run. `progress` gets a line for each event. After a stop request the run ends with a report of the
    /// results so far.
    package init(
        _ options: NemesisOptions, stopRequest: StopRequest = StopRequest(), progress: @escaping (String) -> Void
    ) throws(NemesisError) {
        try options.validate()
        self.options = options
        self.progress = progress
        self.stopRequest = stopRequest
        report = NemesisReport(options: options, leftOut: [])
    }

    /// Runs everything. Throws if no cluster could be created; later errors are in the report.
    package mutating func run() async throws -> NemesisReport {
        let facilities: Facilities = try await Facilities(
            roost: options.roost, isolated: options.isIsolated, hosts: HostPlan(seed: options.seed))
        let cluster: Cluster = try await Cluster(facilities.plan, nodes: options.nodes)
        let schedule: Schedule = Schedule(options, cluster: cluster)
        report.leftOut = facilities.limitations + schedule.leftOut
        do {
            progress("forming a cluster of \(options.nodes)")
            try await cluster.start()
            try await cluster.form()
            try await cluster.ready()
            report.hosts = try await cluster.status().map {
                .init(address: $0.address, clockAheadSeconds: $0.clockAheadMs / 1000)
            }
            progress("making \(options.workload.pairs) accounts")
            let users = try await WorkloadAccounts(nodes: cluster.addresses).make(options.workload.pairs)
            let workload = try await Workload(
                options.workload, nodes: cluster.addresses, users: users, seed: options.seed)
            let files = try FileWorkload(user: users[0], nodes: cluster.addresses, seed: options.seed)
            await files.start()
            await runNemeses(schedule, cluster, workload, users, files)
            await files.setNodes(cluster.addresses)
            let fileTotals = try await files.finish()
            report.filesStored = fileTotals.stored
            report.filesChecked = fileTotals.checked
            report.filesRefused = fileTotals.refused
            report.violations += fileTotals.violations
            report.totals = try await workload.finalTotals()
            try await workload.end()
        } catch {
            await cluster.close(keeping: options.keepsFiles ? .logsAndData : .logs)
            throw error
        }
        report.seconds = elapsed
        await cluster.close(keeping: options.keepsFiles ? .logsAndData : report.isFaultless ? .nothing : .logs)
        return report
    }

    private var elapsed: Double { began.duration(to: .now) / .seconds(1) }

    /// Runs the nemeses. Every sent message must arrive, however this ends.
    private mutating func runNemeses(
        _ schedule: Schedule, _ cluster: Cluster, _ workload: Workload, _ users: [Credentials], _ files: FileWorkload
    ) async {
        do {
            try await strikeAll(schedule, cluster, workload, users, files)
        } catch NemesisError.interrupted {
            report.leftOut.append("all further strikes: the run was interrupted")
            await recover(cluster, workload)
        } catch {
            report.violations.append("the run was aborted: \(error)")
            await recover(cluster, workload)
        }
        do {
            try await finish(cluster, workload)
        } catch {
            report.violations.append("the final checks failed: \(error)")
        }
    }

    private mutating func recover(_ cluster: Cluster, _ workload: Workload) async {
        do {
            try await workload.setBytes(nil)
            try await workload.release(Array(0..<options.workload.pairs))
            try await cluster.recover()
        } catch {
            report.violations.append("the cluster did not recover: \(error)")
        }
    }

    private mutating func strikeAll(
        _ schedule: Schedule, _ cluster: Cluster, _ workload: Workload, _ users: [Credentials], _ files: FileWorkload
    ) async throws {
        let context = NemesisContext(
            cluster: cluster, workload: workload, users: users, random: SeededRandom(seed: options.seed),
            isBrief: options.form == .short, stopRequest: stopRequest)
        try await workload.start()
        try await wait(for: "all clients to be online") { try await workload.onlineCount() == users.count }
        defer { report.violations += context.violations }
        var schedule: Schedule = schedule
        guard !schedule.isEmpty else { throw NemesisError.invalidOption("no nemesis of this name can run here") }
        while true {
            let totals = try await workload.totals()
            guard let nemesis = schedule.next(&context.random, acknowledged: totals.acknowledged) else { break }
            try await strike(nemesis, context)
            await files.setNodes(cluster.addresses)
        }
    }

    private mutating func strike(_ nemesis: any Nemesis, _ context: NemesisContext) async throws {
        var nemesis = nemesis
        let workload = context.workload
        let count = context.users.count
        try await workload.returnToFirstNode()
        try await wait(for: "all clients to be online") { try await workload.onlineCount() == count }
        try await workload.beginPeriod()
        try await context.stopRequest.sleep(seconds: context.isBrief ? 0.7 : 2)
        let before = try await workload.reading()
        try await countLoads(context.cluster)
        let at = elapsed
        try await workload.beginPeriod()
        let detail = try await nemesis.inject(context)
        let during = try await workload.reading()
        try await workload.beginPeriod()
        let healed = ContinuousClock.now
        try await nemesis.heal(context)
        var isMoving = false
        while !isMoving, healed.duration(to: .now) < .seconds(hangSeconds) {
            try await Task.sleep(for: .milliseconds(20))
            isMoving = try await workload.reading().pairsNotMoving == 0
        }
        let resumed = healed.duration(to: .now) / .seconds(1)
        if !isMoving { report.violations.append("\(nemesis.name): senders made no progress within \(Int(resumed)) s") }
        try await context.last(0.3...1.5)
        try await waitUntilComplete(context.cluster)
        let after = try await workload.reading()
        let record = FaultRecord(
            nemesis: nemesis.name, detail: detail, atSeconds: at, before: before, during: during, after: after,
            resumedAfterSeconds: resumed)
        report.strikes.append(record)
        if options.limitsStalls {
            evaluate(record, stallMax: nemesis.stallSecondsMax.map { $0 * options.slack + nemesis.excusedSeconds })
        }
        let seconds = { (value: Double) in String(format: "%.2f s", value) }
        let totals = try await workload.totals()
        progress(
            "\(Int(at)) s: \(nemesis.name) (\(detail)): stalls \(seconds(during.longestStallSeconds)), after the heal "
                + "\(seconds(after.longestStallSeconds)); \(totals.acknowledged) acknowledged, "
                + "\(totals.violations.count) violations")
        for violation in totals.violations.dropFirst(violationsShown) { progress("  \(violation)") }
        violationsShown = totals.violations.count
    }

    private mutating func countLoads(_ cluster: Cluster) async throws {
        for node in try await cluster.status() {
            if let count = node.accountLoads { loads["\(node.name) \(node.boot)"] = count }
        }
        report.accountLoads = loads.values.reduce(0, +)
    }

    private mutating func evaluate(_ record: FaultRecord, stallMax: Double?) {
        // Stalls that the machine itself causes do not count for the cluster.
        let background = record.before.longestStallSeconds
        let resumeMax = NemesisRun.resumeSecondsMax * options.slack
        let periods: [(WorkloadReading, Double?, String)] = [
            (record.during, stallMax, "during the fault"), (record.after, resumeMax, "after the heal"),
        ]
        for case (let reading, let limit?, let period) in periods where reading.longestStallSeconds > limit + background
        {
            // The time of day leads to the place in the nodes' logs.
            report.violations.append(
                "\(record.nemesis) (\(record.detail)), until \(Date.now.ISO8601Format()): user-\(reading.stalledPair) "
                    + "stalled for \(reading.longestStallSeconds) s \(period)")
        }
    }

    /// Waits until the cluster is complete, so that the next strike is measured separately.
    private mutating func waitUntilComplete(_ cluster: Cluster) async throws {
        do {
            try await wait(for: "every node to serve, to see all others and to repair its slots") {
                try await cluster.isComplete()
            }
        } catch {
            report.violations.append("the cluster is incomplete after a heal: \(error)")
            report.violations += cluster.nodes.filter { !$0.isRunning }.map { "the process of \($0.name) has ended" }
        }
    }

    private mutating func finish(_ cluster: Cluster, _ workload: Workload) async throws {
        progress("\(Int(elapsed)) s: waiting for all messages to arrive")
        try await workload.stopComposing()
        do {
            try await wait(for: "all messages to arrive") {
                try await workload.isDrained()
            }
            try await wait(for: "the queues to be empty") {
                try await cluster.status().allSatisfy { $0.pendingMessages == 0 }
            }
            report.queuesAreEmpty = true
            try await countLoads(cluster)
        } catch {
            report.violations.append("\(error)")
            let held = try await cluster.status().map { "\($0.name) \($0.pendingMessages)" }
            report.violations.append("pending messages: \(held.joined(separator: ", "))")
        }
    }
}
