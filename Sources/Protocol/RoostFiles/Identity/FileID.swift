import RoostCore

/// The name of a file on the nodes: a hash of its encrypted bytes.
///
/// It is the SHA-256 of the SHA-256 digests of each MiB. So a reader can check each part as it arrives, and a node can
/// repair a damaged part alone.
public struct FileID: Hashable, Sendable, CustomStringConvertible {
    /// The digest, 32 bytes.
    public let bytes: [UInt8]

    /// How many bytes share a digest.
    public static let partBytes = 1024 * 1024

    /// Creates an id from a digest; `nil` if the length is wrong.
    public init?(_ bytes: [UInt8]) {
        guard bytes.count == SHA256.digestBytes else { return nil }
        self.bytes = bytes
    }

    /// Parses the 43 characters of a ``description``; `nil` if they are invalid.
    public init?(_ text: String) {
        guard let bytes = Base64URL.decode(text.utf8) else { return nil }
        self.init(bytes)
    }

    /// The id of a file whose parts have these digests, one after the other.
    public init(ofParts digests: [UInt8]) {
        bytes = SHA256.hash(digests)
    }

    /// The id in base64url, as in the paths of the resources.
    public var description: String { Base64URL.encode(bytes) }
}
