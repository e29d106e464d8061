import NIOCore
import RoostCore

extension Instant {
    /// The monotonic clock.
    @inlinable package static var now: Instant { Instant(nanoseconds: NIODeadline.now().uptimeNanoseconds) }
}
