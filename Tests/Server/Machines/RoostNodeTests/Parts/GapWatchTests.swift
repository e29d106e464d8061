import RoostCore
import RoostMessages
import RoostNode
import Testing

@Suite("The watch for gaps")
struct GapWatchTests {
    @Test func `a gap is overdue after an hour, unless it is filled`() throws {
        var bench = try ReplicaBench()
        var gaps = GapWatch()
        func overdue(atSecond second: UInt64) -> [StreamNumber] {
            gaps.beginSweep(now: .zero + .seconds(second))
            _ = gaps.look(at: bench.accounts, now: .zero + .seconds(second))
            return gaps.takeOverdue().map(\Gap.from)
        }
        bench.store(2, 4)
        #expect(overdue(atSecond: 0) == [])
        bench.store(3)
        #expect(overdue(atSecond: 3599) == [])
        #expect(overdue(atSecond: 3600) == [1])
    }
}
