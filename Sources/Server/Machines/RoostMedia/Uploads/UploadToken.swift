import RoostCore
import RoostFiles

/// Names one upload, in the path of its resource. It begins with the file's id, so that any node knows the owners.
public struct UploadToken: Hashable, Sendable, CustomStringConvertible {
    /// The file that is uploaded.
    public let file: FileID
    /// Random: only the client that began the upload knows it.
    public let secret: UniqueID

    /// Creates a token.
    public init(file: FileID, secret: UniqueID) {
        self.file = file
        self.secret = secret
    }

    /// Parses the 65 characters of a ``description``; `nil` if they are invalid.
    public init?(_ text: String) {
        let characters = Array(text.utf8)
        guard characters.count == UploadToken.fileCharacters + UploadToken.secretCharacters,
            let file = Base64URL.decode(characters[..<UploadToken.fileCharacters]).flatMap({ FileID($0) }),
            let secret = Base64URL.decode(characters[UploadToken.fileCharacters...]), secret.count == 16
        else { return nil }
        self.file = file
        func half(_ bytes: ArraySlice<UInt8>) -> UInt64 { bytes.reduce(0) { $0 << 8 | UInt64($1) } }
        self.secret = UniqueID(high: half(secret[..<8]), low: half(secret[8...]))
    }

    /// The token in base64url: safe in a path, and as the name of a file on disk.
    public var description: String {
        let bytes = [secret.high, secret.low].flatMap { half in
            (0..<8).map { UInt8(truncatingIfNeeded: half >> (56 - 8 * UInt64($0))) }
        }
        return file.description + Base64URL.encode(bytes)
    }

    private static let fileCharacters = 43
    private static let secretCharacters = 22
}
