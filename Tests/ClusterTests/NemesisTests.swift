import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// The short form of `roost-nemesis`: it checks every message while nodes are killed, paused and cut off.
    @Suite(.serialized) struct UnderFire {
        @Test func `no sent message is lost, out of order or damaged, whatever happens to the nodes`() async throws {
            var options = NemesisOptions(roost: try RoostBinary.path())
            options.seed = size(1, long: .random(in: 1...999_999))
            options.workload.rate = size(300, long: 2000)
            options.messagesMin = 2000
            options.limitsStalls = false
            var run = try NemesisRun(options) { print($0) }
            let report = try await run.run()
            #expect(report.isFaultless, "\(report.text)")
            #expect(report.totals.acknowledged >= options.messagesMin)
            #expect(Set(report.strikes.map(\.nemesis)).count == (Need.isRoot ? 8 : 6), "\(report.text)")
            #expect(report.accountLoads > options.workload.pairs, "\(report.text)")
            #expect(report.filesStored > 0 && report.filesChecked == report.filesStored)
            // Other users get only the faults by signals.
            guard Need.isRoot else { return }
            try #require(report.leftOut == [])
            let start =
                switch HostPlan(seed: options.seed).addressing {
                case .ipv4: "10."
                case .ipv6: "[fd00:"
                case .names: "n"
                }
            #expect(report.hosts.count { $0.address.hasPrefix(start) } == options.nodes)
            #expect(report.hosts.count { abs($0.clockAheadSeconds) > 3000 } == 1)
        }
    }

    /// One nemesis of the long form.
    @Suite(.serialized) struct RollingUpgrades {
        @Test func `a rolling upgrade loses nothing, nor does the way back`() async throws {
            var options = NemesisOptions(roost: try RoostBinary.path())
            options.form = .long
            options.only = "rolling upgrade"
            options.nodes = size(3, long: 5)
            options.isIsolated = false
            options.limitsStalls = false
            options.workload.rate = size(100, long: 200)
            var run = try NemesisRun(options) { print($0) }
            let report = try await run.run()
            #expect(report.isFaultless, "\(report.text)")
            #expect(report.strikes.count == 1 && report.strikes.allSatisfy { $0.during.acknowledged > 0 })
        }
    }
}
