import RoostCore
import RoostTransport
import Synchronization

/// Carries the reason from the ``ClosingGate`` to the answer of a request. Registers and files only say "unavailable".
package final class ClosingRefusal: Sendable {
    @TaskLocal private static var current: ClosingRefusal?

    private let target: Mutex<String?> = Mutex(nil)

    static func note(_ closing: Closings.Entry) { current?.target.withLock { $0 = closing.into } }

    /// Runs a request. If it fails after the gate has stopped it, its error says so.
    package static func explaining<Value>(_ work: () async throws -> Value) async throws -> Value {
        let refusal: ClosingRefusal = ClosingRefusal()
        do {
            return try await $current.withValue(refusal) { try await work() }
        } catch let denial as Denial where denial.isTemporary {
            guard let target = refusal.target.withLock({ $0 }) else { throw denial }
            throw Denial(
                .unavailable, .unavailable,
                "this needs a region that is being closed: try it in region \(target), or again after the closing",
                retryS: denial.retryS)
        }
    }
}
