/// The public keys with which others begin an encrypted session with a device, even while it is offline. The device has
/// signed them and replaces them each week.
public struct Prekey: Equatable, Sendable {
    /// The length of a prekey.
    public static let byteCount = 1284
    private static let signedByteCount = byteCount - Ed25519.signatureBytes

    /// The prekey as the device published it.
    public let bytes: [UInt8]

    /// Checks the form of a prekey; `nil` if it is invalid.
    public init?(_ bytes: [UInt8]) {
        guard bytes.count == Prekey.byteCount else { return nil }
        self.bytes = bytes
        guard id > 0 else { return nil }
    }

    /// Counts the device's prekeys from 1.
    public var id: UInt32 { bytes[..<4].reduce(0) { $0 << 8 | UInt32($1) } }

    /// Whether this device has signed the prekey with the private half of `key`.
    public func isSigned(by key: [UInt8], of device: DeviceID, _ user: UserName) -> Bool {
        var owner = [UInt8(user.text.utf8.count)] + Array(user.text.utf8)
        withUnsafeBytes(of: device.rawValue.bigEndian) { owner += $0 }
        return Ed25519.isSignature(
            bytes[Prekey.signedByteCount...], by: key, label: "Roost 1 prekey", owner + bytes[..<Prekey.signedByteCount]
        )
    }
}
