import RoostCore
import RoostNode
import Testing

/// The time of day from the median of the nodes' clocks.
@Suite struct WallClocksTests {
    private static let wall: WallTime = 1_700_000_000_000
    private let nodes = (1...5).map { UniqueID(high: 1, low: UInt64($0)) }
    private let now = Instant.zero + .seconds(500)

    /// The first node's clocks, if the others are ahead of the right time by this many seconds.
    private func clocks(members: Int, _ others: [Int64]) -> WallClocks {
        var clocks = WallClocks()
        clocks.adopt(Array(nodes.prefix(members)), of: nodes[0], now: now)
        for (node, seconds) in zip(nodes.dropFirst(), others) {
            clocks.answered(
                WallTime(clamping: Int64(Self.wall.milliseconds) + seconds * 1000), by: node, asked: now, now: now)
        }
        return clocks
    }

    /// How many seconds ahead the first node's time is, if its own clock is `own` seconds ahead.
    private func time(_ clocks: WallClocks, own: Int64) -> Int64 {
        var clocks = clocks
        return
            (Int64(clocks.time(WallTime(clamping: Int64(Self.wall.milliseconds) + own * 1000), now: now).milliseconds)
            - Int64(Self.wall.milliseconds)) / 1000
    }

    @Test(
        arguments: [
            // A single node only has its own clock.
            (1, [], 7200, 7200),
            // Its own clock is wrong, so the others count, within the tolerance of one second.
            (3, [0, 0], 7200, 1), (3, [0, 0], -7200, -1), (5, [0, 0, 0, 0], 7200, 1),
            // Another clock is wrong, which does not matter.
            (3, [0, 7200], 0, 0), (3, [-7200, 0], 0, 0), (5, [7200, 7200, 0, 0], 0, 0),
            // With an even number the earlier one counts, so that nothing expires early.
            (2, [0], 7200, 1), (2, [7200], 0, 0), (3, [0], 7200, 1),
            // A minority decides nothing.
            (5, [0], 7200, 7200),
        ] as [(Int, [Int64], Int64, Int64)])
    func `the median counts`(members: Int, others: [Int64], own: Int64, expected: Int64) {
        #expect(time(clocks(members: members, others), own: own) == expected)
    }

    @Test func `old, slow and empty answers and those of other nodes are ignored`() {
        var clocks = clocks(members: 3, [])
        #expect(!clocks.isCertain)
        clocks.answered(0, by: nodes[1], asked: now, now: now)
        clocks.answered(Self.wall, by: nodes[4], asked: now, now: now)
        clocks.answered(Self.wall, by: nodes[1], asked: now, now: now + .milliseconds(1001))
        #expect(!clocks.isCertain)
        clocks.answered(Self.wall, by: nodes[1], asked: now, now: now)
        #expect(clocks.isCertain)
        #expect(clocks.tick(now: now + .seconds(89)) == [nodes[1], nodes[2]])
        #expect(clocks.isCertain)
        _ = clocks.tick(now: now + .seconds(200))
        #expect(!clocks.isCertain)
    }

    @Test func `a clock with an absurd time has no effect`() {
        var clocks = clocks(members: 3, [])
        for (node, wall) in [(nodes[1], 1), (nodes[2], WallTime(unchecked: .max))] as [(NodeID, WallTime)] {
            clocks.answered(wall, by: node, asked: .zero + .seconds(500), now: now)
        }
        #expect(clocks.time(WallTime(unchecked: .max), now: Instant(nanoseconds: .max)) > 0)
        #expect(time(clocks, own: 0) == 0)
    }
}
