import RoostCore

/// A stream with messages for a device, as one owner knows it or merged from several.
public struct BacklogStream: Equatable, Sendable {
    /// The stream.
    public var key: StreamKey
    /// The sender of the stream.
    public var sender: Address
    /// The highest number this device is known to have stored.
    public var watermark: StreamNumber
    /// The highest stored number.
    public var top: StreamNumber

    /// Creates an entry.
    public init(key: StreamKey, sender: Address, watermark: StreamNumber, top: StreamNumber) {
        self.key = key
        self.sender = sender
        self.watermark = watermark
        self.top = top
    }
}
