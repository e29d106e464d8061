/// Ed25519 signatures (RFC 8032).
public enum Ed25519 {
    /// The length of a public key in bytes.
    public static let keyBytes = 32
    /// The length of a signature in bytes.
    public static let signatureBytes = 64

    /// Whether the private half of `key` has signed the label and the data. Takes about 0.1 ms.
    ///
    /// The label, after its length in one byte, keeps a signature from being used for another purpose.
    public static func isSignature(
        _ signature: some Collection<UInt8>, by key: some Collection<UInt8>, label: StaticString,
        _ data: some Collection<UInt8>
    ) -> Bool {
        guard signature.count == signatureBytes, key.count == keyBytes else { return false }
        let label = Array(label.description.utf8)
        let message = [UInt8(label.count)] + label + Array(data)
        return CryptoBackend.isEd25519Signature(Array(signature), by: Array(key), of: message)
    }
}
