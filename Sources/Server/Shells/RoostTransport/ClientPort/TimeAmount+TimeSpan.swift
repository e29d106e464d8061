import NIOCore
import RoostCore

extension TimeAmount {
    /// Converts a time span to NIO's type.
    static func roost(_ span: TimeSpan) -> TimeAmount {
        .nanoseconds(Int64(clamping: span.nanoseconds))
    }
}
