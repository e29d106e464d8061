/// The token with which a device logs in: `<user>.<device, 16 hexadecimal digits>.<secret, 43 characters of
/// base64url>`.
///
/// The cluster keeps only the hash of the secret.
public struct AccessToken: Equatable, Sendable {
    /// The length of a secret in bytes.
    public static let secretBytes = 32

    /// The token's user.
    public let user: UserName
    /// The token's device.
    public let device: DeviceID
    /// 256 random bits.
    public let secret: [UInt8]

    /// Creates a token; `secret` must have ``secretBytes`` bytes.
    public init(user: UserName, device: DeviceID, secret: [UInt8]) {
        precondition(secret.count == AccessToken.secretBytes, "a secret of \(secret.count) bytes")
        self.user = user
        self.device = device
        self.secret = secret
    }

    /// Parses a ``text``; `nil` if it is invalid. A user name may contain dots, so it is split from the right.
    public init?(_ text: String) {
        let bytes = Array(text.utf8)
        guard let second = bytes.lastIndex(of: UInt8(ascii: ".")),
            let first = bytes[..<second].lastIndex(of: UInt8(ascii: ".")), second - first == 17,
            let user = UserName(String(decoding: bytes[..<first], as: UTF8.self)),
            let secret = Base64URL.decode(bytes[(second + 1)...]), secret.count == AccessToken.secretBytes
        else { return nil }
        var device: UInt64 = 0
        for byte in bytes[(first + 1)..<second] {
            guard let digit = hexadecimalValue(of: byte) else { return nil }
            device = device << 4 | UInt64(digit)
        }
        self.init(user: user, device: DeviceID(device), secret: secret)
    }

    /// SHA-256 of the secret.
    public var secretHash: [UInt8] { SHA256.hash(secret) }

    /// The token as the client stores it.
    public var text: String {
        "\(user).\(hexadecimal(device)).\(Base64URL.encode(secret))"
    }
}
