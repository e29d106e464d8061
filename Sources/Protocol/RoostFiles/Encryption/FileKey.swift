import RoostCore

/// The key of one file. It travels in the message that names the file. Never use it for a second file.
public struct FileKey: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    /// 256 random bits.
    public let bytes: [UInt8]

    /// The length of a key in bytes.
    public static let keyBytes = 32

    /// Creates a key from random bytes; `nil` if the length is wrong.
    public init?(_ bytes: [UInt8]) {
        guard bytes.count == FileKey.keyBytes else { return nil }
        self.bytes = bytes
    }

    /// Parses a ``text``; `nil` if it is invalid.
    public init?(text: String) {
        guard let bytes = Base64URL.decode(text.utf8) else { return nil }
        self.init(bytes)
    }

    /// The key itself, as 43 characters of base64url. Keep it out of logs.
    public var text: String { Base64URL.encode(bytes) }

    /// Says only that there is a key: descriptions end up in logs.
    public var description: String { "a file's key" }

    /// Hides the key from `dump` and from the descriptions of values that contain it.
    public var customMirror: Mirror { Mirror(self, children: []) }
}
