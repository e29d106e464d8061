/// A device's signature for letting people into a group. Nodes only pass it on: the members check it.
public struct GroupSignature: Equatable, Sendable {
    /// The length of an Ed25519 signature.
    public static let byteCount = 64

    /// The device that signed.
    public let device: DeviceID
    /// The version of the member list that the device wanted to create.
    public let version: UInt32
    /// An invitation covers one person and holds for later versions too. Other signatures cover the whole list.
    public let isInvitation: Bool
    /// The signature.
    public let bytes: [UInt8]

    /// Creates a signature; `nil` if its length is wrong.
    public init?(_ bytes: [UInt8], device: DeviceID, version: UInt32, isInvitation: Bool = false) {
        guard bytes.count == GroupSignature.byteCount else { return nil }
        self.device = device
        self.version = version
        self.isInvitation = isInvitation
        self.bytes = bytes
    }

    package static func encode(_ signature: GroupSignature?, to writer: inout ByteWriter) {
        writer.write(signature != nil)
        guard let signature else { return }
        writer.writeRaw(signature.bytes)
        writer.writeFixed(signature.device)
        writer.writeFixed(signature.version)
        writer.write(signature.isInvitation)
    }

    package static func decode(from reader: inout ByteReader) throws(ByteReaderError) -> GroupSignature? {
        guard try reader.readBool() else { return nil }
        return GroupSignature(
            try reader.readRaw(byteCount), device: try reader.readID(), version: try reader.readUInt32(),
            isInvitation: try reader.readBool())
    }

    /// The signature in base64. This module does without Foundation.
    var base64: String {
        String(Base64URL.encode(bytes).map { $0 == "-" ? "+" : $0 == "_" ? "/" : $0 }) + "=="
    }
}
