import RoostCore
import RoostRestoreSimulator
import RoostSimulator
import Testing

@Suite("Restores")
struct RestoreTests {
    @Test(arguments: [false, true]) func `people go on after a restore`(hasRegions: Bool) {
        var (rescued, lost) = (0, 0)
        for seed: UInt64 in 1...5 {
            let report = RestoreSimulation(seed: seed, hasRegions: hasRegions).run()
            #expect(report.violation == nil, "roost-sim restores \(hasRegions ? "--regions " : "")--trace \(seed)")
            (rescued, lost) = (rescued + report.rescued, lost + report.lost)
        }
        #expect(rescued > 0 && lost > 0)
    }

    @Test func `the operator waits for a new node that is down`() {
        #expect(RestoreSimulation(seed: 121, hasRegions: false).run().violation == nil)
    }

    @Test func `a seed always gives the same restore`() {
        let reports = (0..<2).map { _ in RestoreSimulation(seed: 4, hasRegions: false).run() }
        #expect(reports[0] == reports[1])
    }

    /// The search begins at the seed that noticed the mutant last.
    @Test(arguments: RestoreMutant.allCases) func `a broken rule of restores is noticed`(mutant: RestoreMutant) {
        let (rule, first): (Invariant, UInt64) =
            switch mutant {
            case .savedWithoutMessages: (.order, 4)
            case .openedEarly: (.clientRules, 4)
            case .streamKept: (.liveness, 4)
            case .linkedOneWay: (.liveness, 6)
            case .receiptAhead: (.watermark, 4)
            case .groupsRepeatNumbers, .positionCoversLost: (.watermark, 6)
            }
        let isNoticed = (first...100).contains { seed in
            func violation(_ broken: RestoreMutant?) -> Violation? {
                RestoreSimulation(seed: seed, hasRegions: mutant == .linkedOneWay, mutant: broken).run().violation
            }
            return violation(mutant)?.rule == rule && violation(nil) == nil
        }
        #expect(isNoticed)
    }

    @Test func `only a text of the lost time may be missing, and only an unsent one may come twice`() throws {
        let (alice, bob) = (Address(try #require(UserName("alice"))), Address(try #require(UserName("bob"))))
        let ledger = TextLedger()
        let texts = (0..<3).map { _ in ledger.write(by: alice, to: bob, readers: [bob]) }
        ledger.noteSent(texts[0])
        ledger.beginBackup(of: { _ in true }, isStored: { _, _, _ in false })
        ledger.noteSent(texts[1])
        ledger.lose { _ in true }
        ledger.endLostTime { _ in true }
        ledger.noteSent(texts[2])

        #expect(ledger.unfinished == "bob lacks text 0 from alice to bob")
        #expect(ledger.receive(texts[0], by: bob) == nil)
        #expect(ledger.receive(texts[0], by: bob) == "bob gets text 0 from alice to bob twice")
        #expect(ledger.unfinished == "bob lacks text 2 from alice to bob")
        for _ in 0..<2 { #expect(ledger.receive(texts[2], by: bob) == nil) }
        #expect(ledger.unfinished == nil)
        #expect(ledger.receive(texts[1], by: bob) == "bob gets text 1 from alice to bob after text 2")
    }
}
