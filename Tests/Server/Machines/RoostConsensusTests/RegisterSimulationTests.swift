import RoostConsensus
import RoostCore
import RoostTestSize
import Testing

@Suite struct RegisterSimulationTests {
    static let seedsEach: UInt64 = 100
    /// The batches for each of the rarer quorums. Three acceptors get four times as many.
    static let batches: UInt64 = TestSize.isLong ? 4 : 1

    @Test(arguments: TestSize.seeds(0..<4 * batches))
    func `registers with three acceptors are linearizable`(batch: UInt64) {
        Self.expectLinearizable(batch, Quorum(current: nodes(1, 2, 3)))
    }

    @Test(arguments: 0..<batches) func `registers with five acceptors are linearizable`(batch: UInt64) {
        Self.expectLinearizable(100 + batch, Quorum(current: nodes(1, 2, 3, 4, 5)))
    }

    @Test(arguments: 0..<batches) func `registers are linearizable while their slot moves`(batch: UInt64) {
        Self.expectLinearizable(200 + batch, Quorum(current: nodes(1, 2, 3), next: nodes(1, 2, 4)))
    }

    static func expectLinearizable(_ batch: UInt64, _ quorum: Quorum) {
        var results: [String: Int] = [:]
        for seed in (batch * seedsEach)..<((batch + 1) * seedsEach) {
            var simulation = RegisterSimulation(seed: seed, quorum: quorum)
            simulation.run()
            let offences = RegisterHistory(operations: simulation.operations).offences()
            if !offences.isEmpty {
                Issue.record("seed \(seed): \(offences.joined(separator: "; "))")
                return
            }
            for operation in simulation.operations {
                switch operation.result {
                case .value: results["value \(operation.kind)", default: 0] += 1
                case .refused: results["refused", default: 0] += 1
                case .unavailable: results["unavailable", default: 0] += 1
                case .outcomeUnknown: results["unknown", default: 0] += 1
                case nil: results["none", default: 0] += 1
                }
            }
        }
        // Every outcome must occur, otherwise the checks above prove nothing.
        for kind in ["value create", "value append", "value read", "refused", "unavailable", "unknown"] {
            #expect(results[kind, default: 0] > 5, "\(kind) in \(results)")
        }
    }
}
