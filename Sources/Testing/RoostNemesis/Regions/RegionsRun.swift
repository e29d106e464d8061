import Foundation
import RoostConnection
import RoostCore

/// Runs three regions under cuts, kills and moves. Each has people who write only to each other. Other people write to
/// the next region, and travellers also connect away from home, while their homes move.
package struct RegionsRun {
    /// The longest wait for a `sent` that people within a region do not notice.
    private static let localStallMax: Double = 1

    private let options: NemesisOptions
    private let stopRequest: StopRequest
    private let progress: (String) -> Void
    private var random: SeededRandom
    private var report = RegionsReport()
    private var loads: [(name: String, workload: Workload)] = []
    private var travellers: [String] = []

    /// Prepares a run. `progress` gets a line for each event.
    package init(_ options: NemesisOptions, stopRequest: StopRequest, progress: @escaping (String) -> Void) throws {
        try options.validate()
        (self.options, self.stopRequest, self.progress) = (options, stopRequest, progress)
        random = SeededRandom(seed: options.seed)
    }

    /// Runs everything. Throws if the network cannot be made; later errors are in the report.
    package mutating func run() async throws -> RegionsReport {
        var world: World = try await World()
        do {
            try await world.start(roost: options.roost, nodes: options.nodes)
            try await populate(world)
            for round in 0..<options.rounds { try await strike(world, region: round % world.regions.count) }
            try await drain(world)
        } catch {
            report.violations.append("the run was aborted: \(error)")
        }
        for (name, workload) in loads {
            report.totals[name] = try await workload.finalTotals()
            try await workload.end()
        }
        await world.close(keeping: options.keepsFiles ? .logsAndData : report.isFaultless ? .nothing : .logs)
        return report
    }

    private var isLong: Bool { options.form == .long }
    private var locals: [Workload] { loads.prefix(World.names.count).map(\.workload) }

    private mutating func populate(_ world: World) async throws {
        for (name, region) in zip(World.names, world.regions) {
            try await addLoad(name, homes: region.addresses, gateways: region.addresses)
        }
        progress("linking regions that have users")
        try await world.link()
        try await addLoad("traveller", homes: world.addresses(), gateways: world.addresses(from: 1))
        travellers = (0..<options.workload.pairs).map { "traveller-\($0)" }
        let abroad: Workload = try await addLoad("abroad", homes: world.addresses(), gateways: world.addresses())
        // A stream has one batch on its way, so a message that follows within a round trip would wait for that.
        try await abroad.setRate(2 * options.workload.pairs)
        try await abroad.start()
        try await stopRequest.sleep(seconds: 2)
        try await abroad.beginPeriod()
        try await stopRequest.sleep(seconds: isLong ? 20 : 2)
        report.abroad = try await abroad.reading()
        try await abroad.setRate(nil)
        for (_, workload) in loads.dropLast() { try await workload.start() }
        try await stopRequest.sleep(seconds: 2)
    }

    @discardableResult
    private mutating func addLoad(_ name: String, homes: [NodeAddress], gateways: [NodeAddress]) async throws
        -> Workload
    {
        var shape: WorkloadOptions = options.workload
        shape.rate = max(shape.rate / (World.names.count + 2), 1)
        shape.forgetfulEvery = 0
        let users: [Credentials] = try await WorkloadAccounts(nodes: homes, prefix: name).make(shape.pairs)
        let workload: Workload = try await Workload(shape, nodes: gateways, users: users, seed: random.next())
        loads.append((name, workload))
        return workload
    }

    // MARK: Faults

    private mutating func strike(_ world: World, region: Int) async throws {
        let (name, cluster): (String, Cluster) = (World.names[region], world.regions[region])
        for user in travellers.prefix(isLong ? .max : 2) { try await settle(user, in: world) }
        try await recover(from: "moves", world)

        try await beginMoves(world)
        let victims: [ClusterNode] = world.regions.map { $0.nodes[random.below($0.nodes.count)] }
        for node in victims { try await node.kill() }
        try await stopRequest.sleep(seconds: isLong ? 10 : 1)
        try await recover(from: "kill of \(victims.map(\.name).joined(separator: ", ")) during moves", world)

        let seconds: Double = isLong ? 120 : 6
        try await beginMoves(world)
        try await world.setCut(region, true)
        let cut: String = try await watch(locals, for: seconds)
        try await world.setCut(region, false)
        try await recover(from: "\(name) cut off for \(Int(seconds)) s during moves; \(cut)", world)

        guard isLong else { return }
        try await beginMoves(world)
        try await cluster.killAll()
        let dead: String = try await watch(locals.indices.filter { $0 != region }.map { locals[$0] }, for: 30)
        try await recover(from: "all of \(name) dead for 30 s during moves; \(dead)", world)
    }

    /// Returns while the moves are under way. One may be refused, because the one before is not finished.
    private mutating func beginMoves(_ world: World) async throws {
        for user in travellers.shuffled(using: &random).prefix(4) {
            _ = try await world.move(user, to: random.below(3), at: random.below(3), waits: false)
        }
    }

    private mutating func settle(_ user: String, in world: World) async throws {
        let (target, asked): (Int, Int) = (random.below(3), random.below(3))
        try await wait(for: "\(user) to move") { try await world.move(user, to: target, at: asked, waits: true) }
        report.moves += 1
    }

    /// Checks that these people do not notice the fault, and says how they fared.
    private mutating func watch(_ workloads: [Workload], for seconds: Double) async throws -> String {
        var troubles: Int = 0
        for workload in workloads {
            try await workload.beginPeriod()
            troubles -= try await workload.totals().troubles
        }
        try await stopRequest.sleep(seconds: seconds)
        var (stall, p99): (Double, Double) = (0, 0)
        for workload in workloads {
            let reading: WorkloadReading = try await workload.reading()
            (stall, p99) = (max(stall, reading.longestStallSeconds), max(p99, reading.p99Milliseconds))
            troubles += try await workload.totals().troubles
            if reading.acknowledged == 0 { report.violations.append("nothing was sent within a region") }
        }
        let text: String =
            String(format: "within regions: longest stall %.2f s, p99 %.1f ms, ", stall, p99)
            + "\(troubles) refusals and lost connections"
        if isLong, troubles > 0 || stall > RegionsRun.localStallMax * options.slack { report.violations.append(text) }
        return text
    }

    private mutating func recover(from fault: String, _ world: World) async throws {
        let healed: ContinuousClock.Instant = .now
        for cluster in world.regions { try await cluster.recover() }
        for (_, workload) in loads { try await workload.beginPeriod() }
        for (name, workload) in loads {
            try await wait(for: "\(name) to send after: \(fault)") { try await workload.reading().pairsNotMoving == 0 }
        }
        let line: String =
            fault + String(format: "; all send again after %.1f s", healed.duration(to: .now) / .seconds(1))
        report.strikes.append(line)
        progress(line)
        for cluster in world.regions { try await wait(for: "all nodes to serve") { try await cluster.isComplete() } }
        for (_, workload) in loads { try await workload.returnToFirstNode() }
        try await stopRequest.sleep(seconds: isLong ? 5 : 1)
    }

    private func drain(_ world: World) async throws {
        for (_, workload) in loads { try await workload.stopComposing() }
        for (name, workload) in loads {
            try await wait(for: "all messages of \(name) to arrive") { try await workload.isDrained() }
        }
        for cluster in world.regions where isLong {
            try await wait(for: "the queues to be empty") {
                try await cluster.status().allSatisfy { $0.pendingMessages == 0 }
            }
        }
    }
}

extension WorkloadTotals {
    fileprivate var troubles: Int { refusals.values.reduce(reconnects, +) }
}
