/// The measurements of the senders in one period.
package struct WorkloadReading: Codable, Equatable, Sendable {
    /// The length of the period.
    package var seconds: Double
    /// Messages that became `sent`.
    package var acknowledged: Int
    /// The longest time that a sender with messages to send waited for its next `sent`.
    package var longestStallSeconds: Double
    /// The pair with the longest stall.
    package var stalledPair: Int
    /// The median time from composing a message to its `sent`.
    package var p50Milliseconds: Double
    /// The 99th percentile of the same time.
    package var p99Milliseconds: Double
    /// Senders that have not got a `sent` in this period.
    package var pairsNotMoving: Int
    /// The median time from composing a message until its reader has it.
    package var shownP50Milliseconds: Double?
}
