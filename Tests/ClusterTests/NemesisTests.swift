import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// The short form of `roost-nemesis`: it checks every message while nodes are killed, paused and cut off.
    @Suite(.serialized) struct UnderFire {
        @Test(.timeLimit(.minutes(4)))
        func `no sent message is lost, out of order or damaged, whatever happens to the nodes`() async throws {
            var options = NemesisOptions(roost: try RoostBinary.path())
            options.seed = UInt64.random(in: 1...999_999)
            options.workload.rate = 2000
            // Other tests and builds may share the machine.
            options.slack = 3
            var run = try NemesisRun(options) { print($0) }
            let report = try await run.run()
            #expect(report.isFaultless, "\(report.text)")
            #expect(report.totals.acknowledged > 2000, "too few messages for a result")
            #expect(report.strikes.count >= 4)
            #expect(report.filesStored > 10 && report.filesChecked == report.filesStored)
            guard TestHosts.areAvailable else { return }
            let start =
                switch HostPlan(seed: options.seed).addressing {
                case .ipv4: "10."
                case .ipv6: "[fd00:"
                case .names: "n"
                }
            #expect(report.hosts.count { $0.address.hasPrefix(start) } == options.nodes)
            #expect(report.hosts.count { abs($0.clockAheadSeconds) > 3000 } == (Network.hasClocks ? 1 : 0))
        }

        @Test(.timeLimit(.minutes(4)))
        func `a rolling upgrade of five nodes loses nothing, nor does the way back`() async throws {
            var options = NemesisOptions(roost: try RoostBinary.path())
            options.form = .long
            options.only = "rolling upgrade"
            options.nodes = 5
            options.isIsolated = false
            options.workload.rate = 200
            options.slack = 3
            var run = try NemesisRun(options) { print($0) }
            let report = try await run.run()
            #expect(report.isFaultless, "\(report.text)")
            #expect(report.strikes.count == 1 && report.totals.acknowledged > 500)
        }
    }
}
