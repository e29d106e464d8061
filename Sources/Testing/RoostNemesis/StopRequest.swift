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
}
