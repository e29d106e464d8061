/// The unacknowledged messages of a device, as a count and in bytes. Both are limited, because senders choose the size
/// of their messages.
@frozen
public struct DeliveryLoad: Equatable, Sendable {
    /// The number of messages.
    public var messages = 0
    /// Their size. Exact until the first acknowledgement, and again when everything is acknowledged.
    public var bytes = 0

    /// Creates an empty load.
    @inlinable
    public init() {}

    /// Whether a device with this window can get one more message.
    @inlinable
    public func hasRoom(window: Int) -> Bool {
        messages < window && bytes < Limits.windowBytesMax
    }

    /// Adds messages given to the device.
    @inlinable
    public mutating func add(messages count: Int, bytes size: Int) {
        messages += count
        bytes += size
    }

    /// Removes acknowledged messages. Their sizes are not remembered, so each counts as the mean.
    @inlinable
    public mutating func remove(messages count: Int) {
        guard count > 0 else { return }
        bytes = count < messages ? bytes - bytes * count / messages : 0
        messages -= count
    }
}
