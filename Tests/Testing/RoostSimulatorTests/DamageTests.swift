import RoostSimulator
import Testing

@Suite("Damaged logs")
struct DamageTests {
    private func run(seed: UInt64, _ options: SimulationOptions) -> SimulationReport {
        var simulation = Simulation(seed: seed, options: options)
        let report = simulation.run()
        #expect(report.violations == [], "roost-sim --seed \(seed) --options '\(options)' --trace")
        return report
    }

    private func run(seeds: ClosedRange<UInt64>, _ shape: String) throws -> [SimulationReport] {
        let options = try #require(
            SimulationOptions(
                "slots=8 safety-seconds=8 messages=6 absences=8 segment-records=8 plain-gossip=1 " + shape))
        return seeds.map { run(seed: $0, options) }
    }

    @Test func `damage together with other faults violates no invariant`() {
        let reports = (1...UInt64(12)).map { seed in
            var options = SimulationOptions(seed: seed)
            options.useDamage(seed: seed)
            options.shorten()
            #expect(SimulationOptions(options.description) == options)
            return run(seed: seed, options)
        }
        #expect(reports.count { $0.injuries > 0 } >= 10)
    }

    @Test func `a cluster with damaged logs shrinks to one node, and loses nothing`() throws {
        let reports = try run(seeds: 1...4, "shrinks=2 bit-rots=6 pass-seconds=20")
        #expect(reports.allSatisfy { $0.delivered == $0.sent && $0.lossReports == 0 })
        #expect(reports.reduce(0) { $0 + $1.injuries } >= 4)
    }

    @Test func `groups go on through rewinds and crashes`() throws {
        let reports = try run(seeds: 1...6, "rewinds=3 crashes=4 groups=3 group-messages=30 member-changes=10")
        #expect(reports.allSatisfy { $0.ordered > 0 && $0.delivered == $0.sent })
    }

    @Test(arguments: [1, 3]) func `the loss of a last copy is reported, and the chats go on`(nodes: Int) throws {
        let reports = try run(seeds: 1...4, "nodes=\(nodes) ruins=6 pass-seconds=2")
        #expect(reports.contains { $0.lossReports > 0 && $0.delivered < $0.sent })
    }
}
