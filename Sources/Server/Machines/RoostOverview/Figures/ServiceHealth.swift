import RoostCore

/// Decides whether a service outside of the cluster fails, from the results of one node's requests.
package struct ServiceHealth: Sendable {
    /// The verdict.
    package struct State: Codable, Equatable, Sendable {
        /// `nil` while the service works.
        package let failingForSeconds: UInt32?
        package let reason: String?
    }

    /// Without new requests, nobody can tell whether the service still fails.
    private static let failureLifetime = TimeSpan.seconds(30 * 60)

    private let failuresMin: Int
    private var failures: Int = 0
    private var first = Instant.zero
    private var last = Instant.zero
    private var reason: String = ""

    /// The service fails after this many failures in a row.
    package init(failuresMin: Int) {
        self.failuresMin = failuresMin
    }

    package mutating func succeeded() {
        failures = 0
    }

    package mutating func failed(_ reason: String, now: Instant) {
        if failures == 0 || now.since(last) > Self.failureLifetime { (failures, first) = (0, now) }
        (failures, last, self.reason) = (failures + 1, now, reason)
    }

    package func state(now: Instant) -> State {
        guard failures >= failuresMin, now.since(last) <= Self.failureLifetime else {
            return State(failingForSeconds: nil, reason: nil)
        }
        return State(failingForSeconds: UInt32(now.since(first).inSeconds), reason: reason)
    }
}
