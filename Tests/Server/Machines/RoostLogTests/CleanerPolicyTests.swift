import RoostCore
import RoostLog
import Testing

@Suite struct CleanerPolicyTests {
    private let policy = CleanerPolicy()

    private func usage(_ segment: UInt32, live: Int, of total: Int = 100) -> CleanerPolicy.Usage {
        CleanerPolicy.Usage(segment: segment, accountedBytes: total, deadBytes: total - live)
    }

    @Test func `the open segment is sealed early if most of the log is dead and much of that is in it`() {
        let policy = CleanerPolicy(openDeadBytesMax: 50)
        #expect(policy.isWorthSealing(usage(3, live: 40), beside: []))
        #expect(!policy.isWorthSealing(usage(3, live: 60), beside: []), "the segment has few dead bytes")
        #expect(!policy.isWorthSealing(usage(3, live: 40), beside: [usage(1, live: 100), usage(2, live: 100)]))
        #expect(!CleanerPolicy().isWorthSealing(usage(3, live: 0), beside: []), "a hundred dead bytes are too few")
    }

    @Test func `beside people, copies delay a seal and parts get a rest, both within bounds`() {
        let delays = [0, 3, 60].map {
            CleanerPolicy.sealDelay(of: .init(segment: 1, accountedBytes: 64 << 20, deadBytes: (64 - $0) << 20))
        }
        #expect(delays == [.seconds(0), .seconds(30), .seconds(120)])
        #expect(CleanerPolicy.rest(afterPartOf: .milliseconds(2)) == .milliseconds(8))
        #expect(CleanerPolicy.rest(afterPartOf: .seconds(9)) == .milliseconds(100))
    }

    @Test func `the oldest segment without live records is cleaned first`() {
        let segments = [usage(1, live: 100), usage(5, live: 0), usage(2, live: 0), usage(3, live: 1)]
        #expect(policy.victim(among: segments, newest: 9, isSpaceShort: false) == 2)
    }

    @Test func `a well-used segment is copied only when space is short`() {
        let segments = [usage(1, live: 60), usage(2, live: 90), usage(3, live: 80)]
        #expect(policy.victim(among: segments, newest: 9, isSpaceShort: false) == nil)
        #expect(policy.victim(among: segments, newest: 9, isSpaceShort: true) == 1)
        #expect(policy.victim(among: [], newest: 9, isSpaceShort: true) == nil)
    }

    @Test func `a mostly dead segment is cleaned even in a log that is mostly live`() {
        let segments = [usage(1, live: 10_000, of: 10_000), usage(2, live: 26)]
        #expect(policy.victim(among: segments, newest: 9, isSpaceShort: false) == nil)
        #expect(policy.victim(among: segments + [usage(8, live: 25)], newest: 9, isSpaceShort: false) == 8)
    }

    @Test func `a nearly full segment is never copied`() {
        #expect(policy.victim(among: [usage(1, live: 96)], newest: 2, isSpaceShort: true) == nil)
    }

    @Test func `an old segment is cleaned before an emptier young one`() {
        // 0.5 · 9 / 1.5 = 3 against 0.7 · 1 / 1.3 = 0.54.
        let segments = [usage(1, live: 50), usage(9, live: 30)]
        #expect(policy.victim(among: segments, newest: 10, isSpaceShort: false) == 1)
        // At equal age, the emptier segment wins.
        let same = [usage(4, live: 50), usage(4, live: 30, of: 100)]
        #expect(policy.victim(among: same, newest: 10, isSpaceShort: false) == 4)
    }

    @Test func `more dead bytes than a segment has count as all of them`() {
        let over = CleanerPolicy.Usage(segment: 1, accountedBytes: 10, deadBytes: 99)
        #expect(over.liveBytes == 0)
        #expect(policy.victim(among: [over], newest: 2, isSpaceShort: false) == 1)
    }

    /// Whatever the initial state, repeated cleaning reaches the requested utilisation, or leaves only full segments.
    @Test(arguments: 0..<50 as Range<UInt64>) func `cleaning ends at the requested utilisation`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var segments = (1...UInt32(2 + random.below(30))).map { usage($0, live: random.below(101)) }
        var newest = UInt32(segments.count + 1)
        var moved = 0
        while let victim = policy.victim(among: segments, newest: newest, isSpaceShort: false) {
            guard let place = segments.firstIndex(where: { $0.segment == victim }) else {
                Issue.record("\(victim) is not a segment")
                return
            }
            moved += segments.remove(at: place).liveBytes
            while moved >= 100 {
                newest += 1
                segments.append(usage(newest, live: 100))
                moved -= 100
            }
        }
        let total = segments.reduce(0) { $0 + $1.accountedBytes }
        let live = segments.reduce(0) { $0 + $1.liveBytes }
        #expect(total == 0 || Double(live) >= 0.70 * Double(total))
    }

    @Test(arguments: [0, 10_000, 100_000, 800_000])
    func `cleaning a segment frees more than the log writes meanwhile`(writtenPerPart: Int) {
        let size = 64 << 20
        var (offset, written) = (0, 0)
        while offset < size {
            let part = CleanerPolicy.partBytes(at: offset, writtenBytes: written, segmentBytesMax: size)
            #expect(part <= max(16 << 10, writtenPerPart * 5 / 4))
            offset += part
            written += writtenPerPart
        }
        #expect(written < size * 9 / 10)
    }
}
