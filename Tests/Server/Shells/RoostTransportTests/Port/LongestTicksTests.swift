import RoostCore
import RoostTransport
import Testing

@Suite struct LongestTicksTests {
    private func time(microseconds: UInt64) -> Instant { Instant(nanoseconds: microseconds * 1000) }

    @Test func `short ticks seldom read the clock, and a long one among them is found`() {
        var sampler = TickSampler()
        var readings: Int = 0
        var found: [TimeSpan] = []
        for end in Array(stride(from: 100, through: 103_000, by: 100)) + [173_000] {
            let now: Instant = time(microseconds: UInt64(end))
            let tick: TimeSpan? = sampler.tickEnded(now: now) {
                readings += 1
                return now
            }
            if let tick, tick.nanoseconds > 100_000 { found.append(tick) }
        }
        #expect(readings == 21)
        #expect(found == [TimeSpan.milliseconds(70)])
    }

    @Test func `time without a processor does not count`() {
        var sampler = TickSampler()
        let tick: TimeSpan? = sampler.tickEnded(now: time(microseconds: 900_000)) { time(microseconds: 2000) }
        #expect(tick == TimeSpan.milliseconds(2))
    }

    @Test func `a tick is recent for at least a minute`() {
        var ticks = LongestTicks()
        let rows: [(second: UInt64, tick: UInt64, recent: UInt64)] = [
            (59, 9, 9), (119, 3, 9), (120, 2, 3), (240, 1, 1),
        ]
        for row in rows {
            ticks.note(.milliseconds(row.tick), now: Instant.zero + TimeSpan.seconds(row.second))
            #expect(ticks.recent == TimeSpan.milliseconds(row.recent))
        }
        #expect(ticks.sinceStart == TimeSpan.milliseconds(9))
    }
}
