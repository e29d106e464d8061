import NIOCore
import RoostConnection
import RoostCore

/// A run of the mixed chat workload, with or without events that hit the nodes, and a check of every message at the
/// end.
struct MixedRun: Sendable {
    let scenario: String
    let options: MixedOptions
    let nodes: [NodeAddress]
    let servers: [ServerProcess]
    let people: [Credentials]
    /// The events that hit the nodes during the run.
    let incidents: [Incident]
    var service = ChatService.roost
    /// Attackers never let a server rest.
    var hasAttackers = false

    private static let groupsAtOnce = 8

    func run() async throws -> MixedReport {
        let plan = try await plan()
        return try await EventLoops.with(options.loops) { try await run(plan, on: $0) }
    }

    private func plan() async throws -> MixedPlan {
        var groups: [MixedPlan.PlannedGroup] = []
        let progress = Progress()
        for batch in MixedPlan.groups(of: people.count).chunks(of: MixedRun.groupsAtOnce) {
            let making = batch.map { members in
                Task { () -> MixedPlan.PlannedGroup in
                    let setup = GroupSetup(nodes: nodes, members: members.map { people[$0] })
                    // An XMPP room begins with its first occupant.
                    return .init(address: service.isReliable ? try await setup.make() : nil, members: members)
                }
            }
            for task in making { groups.append(try await task.value) }
            progress.show("groups: \(groups.count) made")
        }
        progress.end()
        return MixedPlan(people: people, groups: groups, awayPercent: options.away, seed: options.seed)
    }

    private func run(_ plan: MixedPlan, on loops: [any EventLoop]) async throws -> MixedReport {
        let (nodes, options, service) = (nodes, options, service)
        let workload = try await LoopSet(loops) { loop in
            MixedWorkload(
                loop: loop, service: service, nodes: nodes, plan: plan, bytes: options.bytes,
                leavingPercent: options.leaving,
                seed: options.seed)
        }
        let progress = Progress()
        try await Waiting.forSockets(people.count, "people", progress) { index in
            try await workload.at(index % workload.count) { $0.add(index).client.connect() }
        }
        try await workload.each { $0.startClocks() }
        try await Waiting.until(people.count, "reading earlier messages", progress) { try await workload.sum(\.ready) }

        var report = try MixedReport(facts: RunFacts(scenario, nodes: nodes), options: options)
        // Subscriptions to presence are still being confirmed.
        if !service.isReliable { try await Task.sleep(for: .seconds(2)) }
        if options.warmup > 0 { try await greet(workload, plan, progress) }
        try await workload.each { $0.dismissAbsent() }
        if !hasAttackers { try await settle(progress) }
        if options.warmup > 0 { try await warmUp(workload, progress) }
        // A node that restarts begins to count anew, and one that joins is not asked.
        let counted: [NodeAddress] = service.isReliable && incidents.isEmpty ? nodes : []
        let workBefore: NodeWork = await NodeWork(of: counted)
        let gauges = ServerGauges(service.isReliable ? nodes : [])
        let recorder = TimelineRecorder { await gauges.read() + rates(of: workload) }
        await recorder.begin(every: .milliseconds(500))
        let before = try servers.map { try $0.sample() }
        let gauge = GeneratorGauge(servers: servers)
        let start = ContinuousClock.now
        if options.warmup == 0 { try await begin(workload) }
        async let events = runIncidents(recorder)
        try await watch(workload, progress, since: start)
        // The run lasts until all events are over.
        progress.show("waiting until the events on the nodes are over")
        report.incidents = try await events
        try await workload.each { $0.finish() }
        await recorder.mark("evening")
        // People who were typing still send their message.
        try await Task.sleep(for: .seconds(1))
        // A node accepts only a limited number of handshakes at once.
        while try await workload.sum({ $0.recallAbsent(atMost: 64) }) > 0 {
            try await Task.sleep(for: .milliseconds(100))
        }
        try await gather(workload, plan, progress)
        report.seconds = start.duration(to: .now).seconds
        report.generator = gauge.use
        let after = servers.map { $0.sampleIfRunning() }
        report.servers = zip(servers, zip(before, after)).map { ServerUse($0, from: $1.0, to: $1.1) }
        let work: NodeWork = await NodeWork(of: counted)
        report.timeline = await recorder.end()
        report.facts.finish()
        progress.end()
        // Duplicates may arrive late.
        try await Task.sleep(for: .seconds(1))
        report.counts = try await counts(of: workload)
        report.perMessage = work.since(workBefore, messages: report.counts.written)
        report.perMessage[.cpuMicroseconds] = report.serverCPUMicrosecondsPerMessage
        report.generatorLateness = LatencyResult(try await workload.collect(\.lateness))
        report.missing = try await missing(workload, plan)
        report.due = try await due(workload, plan) - workload.sum(\.receivedInWarmup)
        report.sent = LatencyResult(try await workload.collect(\.sentLatency))
        report.delivered = LatencyResult(try await workload.collect(\.deliveredLatency))
        report.shown = LatencyResult(try await workload.collect(\.shownLatency))
        report.shownInGroups = LatencyResult(try await workload.collect(\.shownInGroupsLatency))
        try await workload.each { $0.close() }
        return report
    }

    private func begin(_ workload: LoopSet<MixedWorkload>) async throws {
        for index in 0..<workload.count {
            let seed = options.seed &+ UInt64(index)
            try await workload.at(index) {
                $0.begin(perSecond: Double(options.rate) / Double(workload.count), seed: seed)
            }
        }
    }

    /// Opens the conversations between people: a first message costs more than later ones.
    private func greet(_ workload: LoopSet<MixedWorkload>, _ plan: MixedPlan, _ progress: Progress) async throws {
        for place in 0..<min(MixedPlan.contactsMax, people.count - 1) {
            try await workload.each { $0.greet(contact: place) }
            try await gather(workload, plan, progress)
            if service.isReliable, try await missing(workload, plan) > 0 {
                throw BenchFailure(
                    "first messages did not arrive; refusals: \(try await counts(of: workload).refusals)")
            }
        }
    }

    private func warmUp(_ workload: LoopSet<MixedWorkload>, _ progress: Progress) async throws {
        try await begin(workload)
        progress.show("warm-up of \(options.warmup) s")
        try await Task.sleep(for: .seconds(options.warmup))
        try await workload.each { $0.endWarmup() }
    }

    /// Waits for up to a minute, until the servers have finished the work that the logins have caused.
    private func settle(_ progress: Progress) async throws {
        func cpuSeconds() throws -> Double { try servers.reduce(0) { $0 + (try $1.sample().cpuSeconds) } }
        progress.show("waiting until the servers are idle")
        for _ in 0..<60 {
            let before = try cpuSeconds()
            try await Task.sleep(for: .seconds(1))
            if try cpuSeconds() - before < 0.3 { return }
        }
    }

    private func watch(_ workload: LoopSet<MixedWorkload>, _ progress: Progress, since start: ContinuousClock.Instant)
        async throws
    {
        var last = try await counts(of: workload)
        for second in 1...options.seconds {
            try await Task.sleep(until: start.advanced(by: .seconds(second)), clock: .continuous)
            let now = try await counts(of: workload)
            progress.show(
                "\(second)/\(options.seconds) s: \(now.written - last.written) messages/s written, "
                    + "\(now.received - last.received)/s received, \(now.disconnects) disconnects")
            last = now
        }
    }

    private func runIncidents(_ recorder: TimelineRecorder) async throws -> [IncidentRecord] {
        let start = ContinuousClock.now
        var records: [IncidentRecord] = []
        for incident in incidents {
            try await Task.sleep(
                until: start.advanced(by: .seconds(incident.share * Double(options.seconds))), clock: .continuous)
            let began = start.duration(to: .now).seconds
            await recorder.mark(incident.name)
            let note = try await incident.run()
            let ended = start.duration(to: .now).seconds
            await recorder.mark("\(incident.name): done")
            records.append(
                IncidentRecord(name: incident.name, atSeconds: began, tookSeconds: ended - began, note: note))
        }
        return records
    }

    /// Waits until everybody has all messages.
    private func gather(_ workload: LoopSet<MixedWorkload>, _ plan: MixedPlan, _ progress: Progress) async throws {
        var left = Int.max
        var changedAt = ContinuousClock.now
        let patience = service.isReliable ? Waiting.timeoutSeconds : 2
        while left > 0, changedAt.duration(to: .now) < .seconds(patience) {
            let now = try await missing(workload, plan)
            if now != left {
                left = now
                changedAt = .now
            }
            progress.show("waiting for \(left) deliveries")
            if left > 0 { try await Task.sleep(for: .milliseconds(200)) }
        }
    }

    /// The deliveries that the written messages call for.
    private func due(_ workload: LoopSet<MixedWorkload>, _ plan: MixedPlan) async throws -> Int {
        try await workload.sum { workload in
            workload.people.flatMap(\.written).reduce(0) { $0 + $1.value * plan.readers(of: $1.key).count }
        }
    }

    /// Messages that did not reach one of their recipients, counted for each recipient.
    private func missing(_ workload: LoopSet<MixedWorkload>, _ plan: MixedPlan) async throws -> Int {
        let written = try await workload.collect { $0.people.map { ($0.index, $0.written) } }.flatMap { $0 }
        let received = try await workload.collect { $0.people.map { ($0.index, $0.receivedUpTo) } }.flatMap { $0 }
        let receivedBy = Dictionary(uniqueKeysWithValues: received)
        var missing = 0
        for (author, conversations) in written {
            for (conversation, count) in conversations {
                let source = SimulatedUser.Source(author: author, conversation: conversation)
                for reader in plan.readers(of: conversation) { missing += count - (receivedBy[reader]?[source] ?? 0) }
            }
        }
        return missing
    }

    private func counts(of workload: LoopSet<MixedWorkload>) async throws -> MixedCounts {
        try await workload.collect { workload in
            var counts = workload.counts
            counts.disconnects = workload.people.reduce(0) { $0 + $1.client.disconnects }
            return counts
        }
        .reduce(into: MixedCounts()) { $0.add($1) }
    }

    private func rates(of workload: LoopSet<MixedWorkload>) async -> [Reading] {
        do {
            let counted = try await counts(of: workload)
            return [
                Reading(name: "written", unit: "messages/s", value: Double(counted.written), isCounter: true),
                Reading(name: "sent", unit: "messages/s", value: Double(counted.sent), isCounter: true),
                Reading(name: "received", unit: "messages/s", value: Double(counted.received), isCounter: true),
                Reading(
                    name: "lost", unit: "connections lost a second", value: Double(counted.disconnects), isCounter: true
                ),
            ]
        } catch {
            return []
        }
    }
}
