import RoostCore
import RoostFiles
import RoostMedia
import Testing

@Suite struct CheckTests {
    @Test(arguments: [(100, 20), (100, 2000), (1 << 20, 100), (1 << 20, 5000)] as [(Int, UInt64)])
    func `an hour of slow reading stays within its share of a core and of the disk`(bytes: Int, microseconds: UInt64) {
        var (pace, steps) = (CheckPace.slow, 0)
        let (start, work) = (Instant.zero + .days(1), TimeSpan(nanoseconds: microseconds * 1000))
        var now = start
        while now < start + .seconds(3600) {
            let rest = pace.rest(afterReading: bytes, work: work, now: now + work)
            #expect(steps > 0 || rest == .seconds(0), "a few files need no rest")
            (now, steps) = (now + work + rest, steps + 1)
        }
        #expect(work * UInt64(steps) < .seconds(3600 / 250))
        #expect(steps * bytes < 3700 * (4 << 20) && steps < 3700 * 64)
    }

    @Test func `a fault is due once, and counts as in repair until it is lost`() {
        var faults = FileFaults()
        faults[file([1])] = .init()
        faults[file([2])] = .init()
        let first = faults.takeDue()
        faults[file([1])] = .init(parts: [1], isLost: true)
        faults.retry(file([3]))
        let second = faults.takeDue()
        #expect(first == [file([1]), file([2])] && second.isEmpty)
        #expect(faults.inRepairCount == 1 && faults.lost == [file([1])])
        #expect(faults[file([1])]?.touches(0..<FileID.partBytes) == false)
        #expect(faults[file([1])]?.touches(0..<FileID.partBytes + 1) == true)
        faults[file([1])] = nil
        #expect(faults.lostCount == 0)
    }
}
