import RoostCore
import RoostServerCore
import Testing

/// Token buckets.
@Suite struct TokenBucketTests {
    private let rate = Rate(burst: 3, interval: .seconds(10))
    private let start = Instant.zero + .seconds(1000)

    @Test func `a burst is followed by one token per interval, with the time to wait`() {
        var bucket = TokenBucket()
        for _ in 0..<3 { #expect(bucket.take(rate, now: start) == nil) }
        #expect(bucket.take(rate, now: start) == .seconds(10))
        #expect(bucket.wait(rate, now: start + .seconds(4)) == .seconds(6))
        #expect(bucket.take(rate, now: start + .seconds(4)) == .seconds(6))
        #expect(bucket.wait(rate, now: start + .seconds(10)) == nil)
        #expect(bucket.take(rate, now: start + .seconds(10)) == nil)
        #expect(bucket.take(rate, now: start + .seconds(10)) == .seconds(10))
    }

    @Test func `even after a long pause there is at most a burst`() {
        var bucket = TokenBucket()
        for round in 1...3 as ClosedRange<UInt64> {
            let now = start + .seconds(1_000_000 * round)
            for _ in 0..<3 { #expect(bucket.take(rate, now: now) == nil) }
            #expect(bucket.take(rate, now: now) != nil)
        }
    }

    @Test(arguments: 0..<20 as Range<UInt64>)
    func `over any time span the rate is never exceeded`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var bucket = TokenBucket()
        var now = start
        var passed: [Instant] = []
        for _ in 0..<500 {
            now = now + .milliseconds(UInt64(random.below(9000)))
            if bucket.take(rate, now: now) == nil { passed.append(now) }
        }
        #expect(passed.count > 100)
        for first in passed.indices {
            for last in first..<min(first + 40, passed.count) {
                let span = passed[last].since(passed[first]).nanoseconds
                #expect(UInt64(last - first + 1) <= rate.burst + span / rate.interval.nanoseconds)
            }
        }
    }

    @Test func `keys have separate buckets, and full ones are forgotten`() {
        var buckets = KeyedBuckets<String>(rate, keysMax: 2)
        for _ in 0..<3 { #expect(buckets.take("a", now: start) == nil) }
        #expect(buckets.take("a", now: start) != nil)
        #expect(buckets.take("b", now: start) == nil)
        #expect(buckets.take("c", now: start) == .seconds(10))
        #expect(buckets.count == 2)
        // By now b's bucket is full again and a's is not: a new key does not displace one that has used much.
        #expect(buckets.take("c", now: start + .seconds(11)) == nil)
        #expect(buckets.count == 2)
        #expect(buckets.take("a", now: start + .seconds(11)) == nil)
        #expect(buckets.take("a", now: start + .seconds(11)) != nil)
    }

    @Test func `a rate of zero means no limit`() {
        #expect(Rate.perSecond(0, burstSeconds: 2) == nil)
        #expect(Rate.perSecond(4, burstSeconds: 2) == Rate(burst: 8, interval: .milliseconds(250)))
    }

    @Test func `past events are charged in full and must be paid off before the next one`() {
        var bucket = TokenBucket()
        let rate = Rate(burst: 10, interval: .milliseconds(100))
        let now = Instant.zero + .seconds(5)
        #expect(bucket.charge(10, rate, now: now) == nil)
        #expect(bucket.charge(5, rate, now: now) == .milliseconds(500))
        #expect(bucket.charge(0, rate, now: now + .milliseconds(500)) == nil)
        #expect(bucket.charge(1, rate, now: now + .milliseconds(500)) == .milliseconds(100))
    }
}
