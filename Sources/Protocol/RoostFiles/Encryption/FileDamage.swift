/// Why encrypted bytes are not the file that a message names.
public enum FileDamage: Error, Equatable, Sendable, CustomStringConvertible {
    /// The bytes have another hash than the file's id.
    case wrongID
    /// There are more or fewer bytes than the file's length demands.
    case wrongLength
    /// The key does not open a chunk: it is another key, or the chunk was changed or moved.
    case wrongKeyOrBytes

    /// The reason in a few words.
    public var description: String {
        switch self {
        case .wrongID: "its bytes do not match its id"
        case .wrongLength: "it has another length than the message says"
        case .wrongKeyOrBytes: "the key in the message does not open it"
        }
    }
}
