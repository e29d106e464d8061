/// The counts of a histogram of durations.
package struct Durations: Codable, Equatable, Sendable {
    /// The upper bounds in seconds: from 50 µs, half the time of a disk sync, to 10 s. All nodes must use the same.
    package static let bounds: [Double] = [
        0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
    ]

    /// One for each bound, and one for longer durations. They wrap around, which keeps differences right.
    private let counts: [UInt32]

    package init(counts: [UInt32] = Array(repeating: 0, count: bounds.count + 1)) {
        self.counts = counts
    }

    static func + (left: Durations, right: Durations) -> Durations {
        Durations(counts: zip(left.counts, right.counts).map { $0 &+ $1 })
    }

    static func - (left: Durations, right: Durations) -> Durations {
        Durations(counts: zip(left.counts, right.counts).map { $0 &- $1 })
    }

    package var latency: Latency {
        let count: Int = counts.reduce(0) { $0 + Int($1) }
        guard count > 0 else { return Latency() }
        return Latency(
            count: count, p50Ms: milliseconds(atRank: 0.5 * Double(count)),
            p99Ms: milliseconds(atRank: 0.99 * Double(count)))
    }

    /// Interpolates within a bucket, as Prometheus does.
    private func milliseconds(atRank rank: Double) -> Double {
        var (below, lower): (Double, Double) = (0, 0)
        for (upper, count) in zip(Self.bounds, counts.map { Double($0) }) {
            if below + count >= rank {
                let seconds: Double = lower + (upper - lower) * (rank - below) / count
                return (seconds * 1e6).rounded() / 1000
            }
            (below, lower) = (below + count, upper)
        }
        return lower * 1000
    }
}

/// The percentiles of recent samples; they are `nil` without any.
package struct Latency: Codable, Equatable, Sendable {
    package let count: Int
    package let p50Ms: Double?
    package let p99Ms: Double?

    package init(count: Int = 0, p50Ms: Double? = nil, p99Ms: Double? = nil) {
        (self.count, self.p50Ms, self.p99Ms) = (count, p50Ms, p99Ms)
    }
}
