import RoostCore

/// Decides whether a service outside of the cluster fails, from the results of one node's requests.
package struct ServiceHealth: Sendable {
    /// The verdict.
    package struct State: Codable, Equatable, Sendable {
        /// `nil` unless the service fails.
        package let failingForSeconds: UInt32?
        package let reason: String?
        /// Whether the latest request succeeded; `nil` before the first.
        package let hasWorked: Bool?
    }

    /// Without new requests, nobody can tell whether the service still fails.
    private static let failureLifetime = TimeSpan.seconds(30 * 60)

    private let failuresMin: Int
    private var failures: Int = 0
    private var hasWorked: Bool?
    private var first = Instant.zero
    private var last = Instant.zero
    private var reason: String = ""

    /// The service fails after this many failures in a row.
    package init(failuresMin: Int) {
        self.failuresMin = failuresMin
    }

    package mutating func succeeded() {
        (failures, hasWorked) = (0, true)
    }

    /// The service has answered as it should, although it has not done what was asked.
    package mutating func answered() {
        failures = 0
    }

    /// Notes the result of a request that neither begins nor ends a failure.
    package mutating func note(hasWorked: Bool) {
        self.hasWorked = hasWorked
    }

    package mutating func failed(_ reason: String, now: Instant) {
        if failures == 0 || now.since(last) > Self.failureLifetime { (failures, first) = (0, now) }
        (failures, last, self.reason, hasWorked) = (failures + 1, now, reason, false)
    }

    package func state(now: Instant) -> State {
        guard failures >= failuresMin, now.since(last) <= Self.failureLifetime else {
            return State(failingForSeconds: nil, reason: nil, hasWorked: hasWorked)
        }
        return State(failingForSeconds: UInt32(now.since(first).inSeconds), reason: reason, hasWorked: false)
    }
}
