/// A device's request to be added to the device chain, and the answer. The nodes pass both tags on, but cannot check or
/// forge them: the person carries their key from one device to the other.
public struct DeviceLink: Equatable, Sendable {
    /// The length of the two public keys: Ed25519 and X25519.
    public static let keysByteCount = 64
    /// The length of a tag.
    public static let tagByteCount = 32

    /// The new device.
    public let device: DeviceID
    /// Its public keys.
    public let keys: [UInt8]
    /// The new device's tag over its keys.
    public let request: [UInt8]
    /// When the request ends.
    public let endsAt: WallTime
    /// The tag over the entry that has added the device; `nil` if there is none yet.
    public internal(set) var answer: [UInt8]?

    /// Creates a request; `nil` if a length is wrong.
    public init?(device: DeviceID, keys: [UInt8], request: [UInt8], endsAt: WallTime) {
        guard keys.count == DeviceLink.keysByteCount, request.count == DeviceLink.tagByteCount else { return nil }
        self.device = device
        self.keys = keys
        self.request = request
        self.endsAt = endsAt
    }

    func encode(into writer: inout ByteWriter) {
        writer.writeFixed(device)
        writer.writeRaw(keys)
        writer.writeRaw(request)
        writer.writeNumber(endsAt)
        writer.writeBytes(answer ?? [])
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        device = try reader.readID()
        keys = try reader.readRaw(DeviceLink.keysByteCount)
        request = try reader.readRaw(DeviceLink.tagByteCount)
        endsAt = try reader.readWallTime()
        let answer = try reader.readBytes(limit: DeviceLink.tagByteCount)
        guard answer.isEmpty || answer.count == DeviceLink.tagByteCount else { throw .invalidValue(field: "link tag") }
        self.answer = answer.isEmpty ? nil : answer
    }
}
