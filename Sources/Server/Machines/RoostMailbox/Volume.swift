/// A number of messages and their size.
public struct Volume: Equatable, Sendable {
    /// The number of messages.
    public var messages: Int
    /// The total size of their bodies in bytes.
    public var bytes: Int

    /// Makes a volume; empty by default.
    public init(messages: Int = 0, bytes: Int = 0) {
        self.messages = messages
        self.bytes = bytes
    }

    /// Whether another message fits, which is so if both values are below the limit. The last body may exceed the limit
    /// in bytes.
    public func isBelow(_ limit: Volume) -> Bool {
        messages < limit.messages && bytes < limit.bytes
    }

    /// The sum of two volumes.
    static func + (left: Volume, right: Volume) -> Volume {
        Volume(messages: left.messages + right.messages, bytes: left.bytes + right.bytes)
    }

    /// The difference of two volumes.
    static func - (left: Volume, right: Volume) -> Volume {
        Volume(messages: left.messages - right.messages, bytes: left.bytes - right.bytes)
    }

    static func += (left: inout Volume, right: Volume) { left = left + right }

    static func -= (left: inout Volume, right: Volume) { left = left - right }

    /// Seven eighths of the volume.
    var sevenEighths: Volume { Volume(messages: messages - messages / 8, bytes: bytes - bytes / 8) }
}
