import Synchronization

/// A request to end the run early and cleanly. A signal handler sets it, and the run checks it.
package final class StopRequest: Sendable {
    private let isMadeFlag = Atomic(false)

    /// Creates a request that is not made yet.
    package init() {}

    /// Whether the run should stop.
    package var isMade: Bool { isMadeFlag.load(ordering: .relaxed) }

    /// Asks the run to stop.
    package func make() {
        isMadeFlag.store(true, ordering: .relaxed)
    }

    /// Waits. Throws if the run is stopped meanwhile.
    func sleep(seconds: Double) async throws {
        let end: ContinuousClock.Instant = .now + .seconds(seconds)
        while ContinuousClock.now < end {
            if isMade { throw NemesisError.interrupted }
            try await Task.sleep(until: min(end, ContinuousClock.now + .milliseconds(100)), clock: .continuous)
        }
    }
}
