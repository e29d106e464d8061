/// Identifies a stream in its recipient's mailbox: the sending device, and that device's number for the stream.
@frozen
public struct StreamKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The sending device.
    public let device: DeviceID
    /// The stream's number, which the device chose. It is unique among its streams to one recipient.
    public let stream: StreamID

    /// Creates the key of a device's stream.
    @inlinable
    public init(device: DeviceID, stream: StreamID) {
        self.device = device
        self.stream = stream
    }

    /// Streams from this number on are reserved for nodes. Clients cannot send on them.
    @inlinable public static var clientStreamEnd: StreamID { StreamID(1 << 63) }

    /// The stream that copies the messages of `device` to `recipient` to the sender's other devices. Its number is a
    /// hash of recipient and stream: a device that provokes a collision only confuses its own user's other devices.
    public static func copy(of device: DeviceID, to recipient: Address, stream: StreamID) -> StreamKey {
        let hash = SHA256.hash64(Array("\(recipient)/\(stream)".utf8))
        return StreamKey(device: device, stream: StreamID(clientStreamEnd.rawValue | hash))
    }

    /// Whether this is a stream of ``copy(of:to:stream:)``, which all devices of the mailbox except the sending one
    /// receive.
    @inlinable
    public var isCopy: Bool { stream >= StreamKey.clientStreamEnd }

    /// Sorts by device, then by stream.
    @inlinable
    public static func < (left: StreamKey, right: StreamKey) -> Bool {
        (left.device, left.stream) < (right.device, right.stream)
    }

    /// The device in hexadecimal, a slash and the stream.
    public var description: String {
        "\(hexadecimal(device))/\(stream)"
    }
}
