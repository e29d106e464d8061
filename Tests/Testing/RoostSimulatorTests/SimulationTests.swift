import RoostSimulator
import RoostTestSize
import Testing

@Suite("Simulation")
struct SimulationTests {
    @Test(arguments: 1...(TestSize.isLong ? 80 : 40)) func `no seed violates an invariant`(seed: Int) {
        var simulation = Simulation(seed: UInt64(seed))
        let report = simulation.run()
        #expect(report.violations.isEmpty, "\(report.options): roost-sim --seed \(seed) --trace")
        #expect(report.sent > 0)
        // After an accepted loss, later messages of a stream may wait for ever.
        #expect(report.delivered == report.sent || report.options.mayDrop)
    }

    @Test(arguments: 1...(TestSize.isLong ? 12 : 4))
    func `with two of three disks lost, only messages that were on no other disk are lost`(seed: Int) throws {
        let options = try #require(
            SimulationOptions(
                "nodes=5 people=5 messages=24 crashes=6 down-ms=15000 disconnects=10 away-ms=20000 small-windows=1 "
                    + "refused-appends-percent=15 lost-majorities=1"))
        var simulation = Simulation(seed: UInt64(seed), options: options)
        let report = simulation.run()
        #expect(report.violations.isEmpty, "roost-sim --seed \(seed) --options '\(options)' --trace")
        #expect(report.sent > 0)
    }

    @Test func `a ring is divided into islands while members come, go and crash`() throws {
        let options = try #require(SimulationOptions("nodes=7 spares=2 slots=16 ring-changes=12 crashes=3"))
        var divided = 0
        for seed: UInt64 in 1...6 {
            var simulation = Simulation(seed: seed, options: options)
            let report = simulation.run()
            #expect(report.violations.isEmpty, "roost-sim --seed \(seed) --options '\(options)' --trace")
            #expect(report.delivered == report.sent && report.sent > 0)
            if report.wasDivided { divided += 1 }
        }
        #expect(divided > 0)
    }

    @Test func `older states and clones of directories are refused, and all work gets done`() throws {
        let options = try #require(SimulationOptions("slots=16 crashes=3 disconnects=5 restores=4 clones=4"))
        var refused = 0
        for seed in 1...12 {
            var simulation = Simulation(seed: UInt64(seed), options: options)
            let report = simulation.run()
            #expect(report.violations.isEmpty, "roost-sim --seed \(seed) --options '\(options)' --trace")
            #expect(report.delivered == report.sent)
            refused += report.refused
        }
        #expect(refused >= 12)
    }

    @Test func `without a cache, accounts leave and return, and nothing is lost`() {
        var loads: Int = 0
        for seed in 1...UInt64(16) {
            var options = SimulationOptions(seed: seed)
            options.useCache(of: 0, seed: seed)
            options.shorten()
            var simulation = Simulation(seed: seed, options: options)
            let report = simulation.run()
            #expect(report.violations.isEmpty, "roost-sim --cache 0 --short --seed \(seed) --trace")
            loads += report.loads
        }
        #expect(loads > 160)
    }

    @Test func `drains end, and lose nothing`() {
        var drained = 0
        for seed: UInt64 in 1...6 {
            var options = SimulationOptions(seed: seed)
            options.drains = 2 * options.nodes
            options.shorten()
            var simulation = Simulation(seed: seed, options: options)
            let report = simulation.run()
            #expect(report.violations.isEmpty, "roost-sim --drains --short --seed \(seed) --trace")
            #expect(report.delivered == report.sent || report.options.mayDrop)
            drained += report.drained
        }
        #expect(drained > 3)
    }

    private func runInRegions(seed: UInt64) -> SimulationReport {
        var options = SimulationOptions(seed: seed)
        options.useRegions(seed: seed)
        options.shorten()
        var simulation = Simulation(seed: seed, options: options)
        return simulation.run()
    }

    @Test func `people travel and move between regions, and nothing is lost`() {
        let reports: [SimulationReport] = (1...60).map(runInRegions)
        for report in reports {
            #expect(report.violations.isEmpty, "roost-sim --regions --short --seed \(report.seed) --trace")
            #expect(report.delivered == report.sent || report.options.mayDrop)
            #expect(SimulationOptions(report.options.description) == report.options)
        }
        #expect(reports.reduce(0) { $0 + $1.moves } > 40)
        #expect(runInRegions(seed: 1) == reports[0])
    }

    @Test(arguments: 1...UInt64(3))
    func `a group goes on beyond its window while a region is silent`(seed: UInt64) throws {
        let shape = "regions=2 nodes=6 slots=8 plain-gossip=1 people=4 messages=1 groups=1 group-messages=2"
        var options = try #require(SimulationOptions("\(shape) safety-seconds=4 isolation=1 backlog=600"))
        // Then the group is also told to move while it catches up.
        options.groupMoves = seed > 1 ? 1 : 0
        var simulation = Simulation(seed: seed, options: options)
        #expect(simulation.run().violations.isEmpty, "roost-sim --seed \(seed) --options '\(options)' --trace")
    }

    @Test func `groups move between regions, and keep their order`() {
        var moves = 0
        for seed: UInt64 in 1...4 {
            var options = SimulationOptions(seed: seed)
            options.useRegions(seed: seed)
            options.shorten()
            (options.groups, options.groupMessages, options.groupMoves) = (2, 12, 6)
            var simulation = Simulation(seed: seed, options: options)
            let report = simulation.run()
            #expect(report.violations.isEmpty, "roost-sim --seed \(seed) --options '\(options)' --trace")
            moves += max(report.moves - options.homeMoves - options.isolation, 0)
        }
        #expect(moves > 0)
    }

    @Test(arguments: ["regions=0", "regions=4 nodes=3", "regions=2 clones=1"])
    func `options that regions cannot have are refused`(text: String) {
        #expect(SimulationOptions(text) == nil)
    }

    @Test(arguments: [3, 11, 29]) func `a seed always gives the same run`(seed: Int) {
        var first = Simulation(seed: UInt64(seed))
        var second = Simulation(seed: UInt64(seed))
        #expect(first.run() == second.run())
    }

    @Test func `different seeds give different runs`() {
        var first = Simulation(seed: 1)
        var second = Simulation(seed: 2)
        #expect(first.run().traceHash != second.run().traceHash)
    }

    @Test(arguments: 1...40) func `options can be parsed from their text`(seed: Int) throws {
        let options = SimulationOptions(seed: UInt64(seed))
        #expect(SimulationOptions(options.description) == options)
        #expect(SimulationOptions("nodes=3 colour=4") == nil)
        #expect(SimulationOptions("nodes=three") == nil)
    }
}

extension SimulationOptions {
    /// Whether a `sent` message may stay undelivered: because it was lost with two disks, blocked, erased, or dropped
    /// for a device that was behind.
    fileprivate var mayDrop: Bool { lostMajorities + blocks + erasures + laggingMessages > 0 }
}
