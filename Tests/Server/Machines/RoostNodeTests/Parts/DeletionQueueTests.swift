import RoostCore
import RoostNode
import Testing

@Suite("The users who wait for a deletion check")
struct DeletionQueueTests {
    @Test func `a user is queued once, and stays while the account has no firm ballot`() throws {
        var bench = try ReplicaBench()
        var queue = DeletionQueue()
        bench.store(1)
        bench.acknowledge(upTo: 1)
        for _ in 0..<2 { queue.noteFullyAcked(&bench.accounts[0]) }
        let (firm, unsure) = queue.take(of: bench.slot, atMost: 8, &bench.accounts) { _ in true }
        #expect(firm.isEmpty)
        #expect(unsure == [bench.bob])
        #expect(!queue.isEmpty)
    }
}
