import RoostCore

/// The time of day, from the median of the nodes' clocks.
///
/// The expiry of messages and the time limit for edits depend on the time of day. A single node's clock may be hours
/// off, so each node asks the other ring members for theirs and takes the median. With an even number of clocks it
/// takes the earlier of the two middle ones, so that nothing expires early. While the node's own clock is within
/// ``toleranceMilliseconds`` of the median, it uses its own clock.
public struct WallClocks: Sendable {
    /// Typical differences between clocks synchronised over a network, plus the error of a slow answer.
    public static let toleranceMilliseconds: Int64 = 1000
    /// How often each node is asked once a majority is known.
    public static let interval = TimeSpan.seconds(20)
    /// How often each node is asked until then.
    public static let retryInterval = TimeSpan.seconds(1)
    /// How long an answer is valid.
    public static let freshness = TimeSpan.seconds(90)
    /// Answers that took longer are ignored as too inaccurate.
    public static let roundTripMax = TimeSpan.seconds(1)

    /// A node's wall clock at the time when this node's monotonic clock was zero, milliseconds since 1970.
    private struct Reading: Sendable {
        let origin: Int64
        let readAt: Instant
    }

    private var readings: [NodeID: Reading] = [:]
    /// The other members of the ring.
    private(set) var others: [NodeID] = []
    /// The same value for this node's own clock; `nil` before its first reading.
    private var own: Int64?
    /// The median lies between these two values, whatever this node's own clock shows.
    private var low = Int64.min
    private var high = Int64.max
    /// Whether the clocks of a majority of members are known, including this node's.
    public private(set) var isCertain = true
    /// When to ask the other nodes next.
    public private(set) var nextQuestion = Instant.distantFuture

    /// Starts without other nodes.
    public init() {}

    /// Adopts the ring's members.
    public mutating func adopt(_ members: [NodeID], of node: NodeID, now: Instant) {
        others = members.filter { $0 != node }
        readings = readings.filter { others.contains($0.key) }
        nextQuestion = others.isEmpty ? .distantFuture : now
        updateMedian()
    }

    /// Returns the nodes to ask for their clocks now.
    public mutating func tick(now: Instant) -> [NodeID] {
        guard now >= nextQuestion else { return [] }
        readings = readings.filter { now.since($0.value.readAt) < WallClocks.freshness }
        updateMedian()
        nextQuestion = now + (isCertain ? WallClocks.interval : WallClocks.retryInterval)
        return others
    }

    /// Handles an answer: the peer's clock showed `clock` at some time between the question and now.
    public mutating func answered(_ clock: WallTime, by peer: NodeID, asked: Instant, now: Instant) {
        guard clock > 0, others.contains(peer), now.since(asked) <= WallClocks.roundTripMax else { return }
        let middle = Instant(nanoseconds: now.nanoseconds - now.since(asked).nanoseconds / 2)
        readings[peer] = Reading(origin: WallClocks.origin(of: clock, at: middle), readAt: now)
        updateMedian()
    }

    /// This node's own clock; 0 before its first reading.
    public func ownTime(now: Instant) -> WallTime {
        own.map { WallClocks.time(origin: $0, now: now) } ?? 0
    }

    /// The time of day when this node's own clock shows `clock`.
    public mutating func time(_ clock: WallTime, now: Instant) -> WallTime {
        guard clock > 0 else { return 0 }
        let origin = WallClocks.origin(of: clock, at: now)
        own = origin
        guard origin < low || origin > high else { return clock }
        return WallClocks.time(origin: min(max(origin, low), high), now: now)
    }

    /// The value of a clock with this origin, limited to what decoders accept: peers refuse larger values.
    private static func time(origin: Int64, now: Instant) -> WallTime {
        WallTime(clamping: origin + elapsed(now))
    }

    private static func elapsed(_ now: Instant) -> Int64 { Int64(now.nanoseconds / 1_000_000) }

    private static func origin(of clock: WallTime, at now: Instant) -> Int64 {
        Int64(min(clock, .highest).milliseconds) - elapsed(now)
    }

    private mutating func updateMedian() {
        let known = readings.count + 1
        isCertain = 2 * known > others.count + 1
        (low, high) = (.min, .max)
        guard isCertain else { return }
        let origins = readings.values.map(\.origin).sorted()
        let middle = (known - 1) / 2
        if middle > 0 { low = origins[middle - 1] - WallClocks.toleranceMilliseconds }
        if middle < origins.count { high = origins[middle] + WallClocks.toleranceMilliseconds }
    }
}
