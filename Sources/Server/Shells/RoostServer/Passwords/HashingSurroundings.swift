import Glibc
import RoostCore
import RoostTransport

/// The hash function and the clocks of a ``PasswordHasher``. Tests replace them.
package struct HashingSurroundings: Sendable {
    /// Derives a key; `nil` if that fails.
    package var hash: @Sendable (ScryptParameters, _ password: [UInt8], _ salt: [UInt8]) -> [UInt8]? = {
        $0.hash($1, salt: $2)
    }
    /// The monotonic clock.
    package var now: @Sendable () -> Instant = { Instant.now }
    /// The processor time of the calling thread.
    package var processorTime: @Sendable () -> Instant = { ThreadClock.now }
    /// Blocks the calling thread.
    package var sleep: @Sendable (TimeSpan) -> Void = { usleep(UInt32(clamping: $0.nanoseconds / 1000)) }

    /// Uses scrypt and the machine's clocks.
    package init() {}
}
