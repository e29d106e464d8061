/// Bytes that nobody else may see. No description, dump or log shows them.
public struct SecretBytes: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    /// The secret itself.
    public let bytes: [UInt8]

    /// Wraps a secret.
    public init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    /// Compares in a time that does not depend on where the first difference is.
    public static func == (left: SecretBytes, right: SecretBytes) -> Bool {
        guard left.bytes.count == right.bytes.count else { return false }
        return zip(left.bytes, right.bytes).reduce(0) { $0 | ($1.0 ^ $1.1) } == 0
    }

    /// Says only that there is a secret.
    public var description: String { "a secret" }

    /// Hides the bytes from `dump` and from the descriptions of values that contain them.
    public var customMirror: Mirror { Mirror(self, children: []) }
}
