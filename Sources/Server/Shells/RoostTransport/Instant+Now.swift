import NIOCore
import RoostCore

extension Instant {
    /// The monotonic clock.
    package static var now: Instant { Instant(nanoseconds: NIODeadline.now().uptimeNanoseconds) }
}
