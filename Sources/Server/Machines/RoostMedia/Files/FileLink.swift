import RoostCore
import RoostFiles

/// A link that opens a file for a short time without a token: for `<img>`, `<video>` and caches.
///
/// It is signed with the hash of a device's secret, which every node can read with the account. So the cluster needs no
/// key of its own for links, and the links of a removed device end at once.
public struct FileLink: Equatable, Sendable {
    /// How long a link is valid.
    public static let lifetimeSeconds: UInt64 = 600

    /// The types that a link can have. A browser shows or plays them, but runs nothing inside.
    public static let types: [String] = [
        "image/jpeg", "image/png", "image/gif", "image/webp", "image/avif", "audio/mpeg", "audio/mp4", "audio/ogg",
        "audio/webm", "audio/wav", "video/mp4", "video/webm", "video/ogg",
    ]

    /// The file.
    public let file: FileID
    /// The account whose device asked for the link.
    public let account: UserName
    /// The device.
    public let device: DeviceID
    /// When the link ends, in seconds since 1970.
    public let untilSeconds: UInt64
    /// The content type, one of ``types``; empty for bytes that are only saved.
    public let type: String

    /// Creates a link.
    public init(file: FileID, account: UserName, device: DeviceID, untilSeconds: UInt64, type: String) {
        self.file = file
        self.account = account
        self.device = device
        self.untilSeconds = untilSeconds
        self.type = type
    }

    /// The signature in base64url: HMAC-SHA256 (RFC 2104) of all fields.
    public func signature(secretHash: [UInt8]) -> String {
        let text = "roost media link\n\(file)\n\(account)\n\(hexadecimal(device))\n\(untilSeconds)\n\(type)"
        return Base64URL.encode(SHA256.hmac(secretHash, text))
    }

    /// Whether the signature is right, the link has not ended, and a node can have made it. A client knows the key of
    /// its links, so it could sign a page that runs here, or a link that never ends.
    public func isValid(_ signature: String, secretHash: [UInt8], nowSeconds: UInt64) -> Bool {
        guard constantTimeEqual(Array(signature.utf8), Array(self.signature(secretHash: secretHash).utf8)) else {
            return false
        }
        guard type.isEmpty || FileLink.types.contains(type) else { return false }
        // The clock of the node that made the link may be ahead.
        return nowSeconds < untilSeconds && untilSeconds - nowSeconds <= 2 * FileLink.lifetimeSeconds
    }
}
