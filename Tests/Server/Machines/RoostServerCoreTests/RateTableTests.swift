import RoostCore
import RoostServerCore
import Testing

/// Token buckets for many keys in fixed memory.
@Suite struct RateTableTests {
    private let rate = Rate(burst: 3, interval: .seconds(10))
    private let start = Instant.zero + .seconds(1000)

    @Test func `each key has its own tokens`() {
        var table = RateTable(rate, rowCountLog2: 2)
        for key in 1...4 as ClosedRange<UInt64> {
            for _ in 0..<3 { #expect(table.take(key, now: start) == nil) }
            #expect(table.take(key, now: start) == .seconds(10))
        }
        #expect(table.take(1, now: start + .seconds(10)) == nil)
        #expect(table.take(1, now: start + .seconds(10)) != nil)
    }

    @Test func `a returned token can be taken again, but there is never more than a burst`() {
        var table = RateTable(rate)
        for _ in 0..<3 { _ = table.take(7, now: start) }
        table.giveBack(7)
        #expect(table.take(7, now: start) == nil)
        #expect(table.take(7, now: start) != nil)
        for _ in 0..<9 { table.giveBack(7) }
        for _ in 0..<3 { #expect(table.take(7, now: start) == nil) }
        #expect(table.take(7, now: start) != nil)
    }

    @Test func `several tokens are taken at once or not at all`() {
        var table = RateTable(rate)
        #expect(table.take(7, 2, now: start) == nil)
        #expect(table.take(7, 2, now: start) == .seconds(10))
        #expect(table.wait(7, now: start) == nil)
        #expect(table.take(7, 1, now: start) == nil)
        #expect(table.wait(7, now: start) == .seconds(10) && table.wait(6, now: start) == nil)
        #expect(table.take(8, 99, now: start) == nil, "the count is limited to a burst")
        #expect(table.take(8, now: start) != nil)
    }

    /// All keys fall into one row, the worst case.
    @Test func `invented keys lock out nobody and displace no key that has used more`() {
        var table = RateTable(rate, rowCountLog2: 0)
        for _ in 0..<3 { _ = table.take(1, now: start) }
        for key in 100..<10_000 as Range<UInt64> { #expect(table.take(key, now: start) == nil) }
        #expect(table.take(2, now: start) == nil)
        #expect(table.take(1, now: start) != nil)
    }
}
