import RoostCore
import RoostNode
import Testing

@Suite("The reports of lost messages")
struct LossReporterTests {
    @Test func `a sender is told only of what no device has stored`() throws {
        var bench = try ReplicaBench()
        bench.store(1, 2, 3)
        bench.acknowledge(upTo: 1)
        var losses = LossReporter()
        losses.noteLoss(from: 1, upTo: 3, bench.key, sender: bench.alice, user: bench.bob)
        let reports: [LossReport] = losses.take(&bench.accounts, &bench.presence)
        #expect(reports.map(\.mailbox) == [bench.alice])
        #expect(reports.first?.numbers.runs.first == NumberRuns.Run(from: 2, upTo: 3))
    }

    @Test func `the loss of a reader who hides is withheld`() throws {
        var bench = try ReplicaBench(Privacy(presence: .nobody))
        bench.store(1, 2, 3)
        var losses = LossReporter()
        losses.noteLoss(from: 1, upTo: 3, bench.key, sender: bench.alice, user: bench.bob)
        let reports: [LossReport] = losses.take(&bench.accounts, &bench.presence)
        #expect(reports.map(\.mailbox.withholdingUser) == [bench.bob])
    }
}
