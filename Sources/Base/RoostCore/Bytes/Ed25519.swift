import COpenSSL

/// Ed25519 signatures (RFC 8032), checked by OpenSSL's libcrypto.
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
        guard let key = EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nil, Array(key), keyBytes) else { return false }
        defer { EVP_PKEY_free(key) }
        guard let context = EVP_MD_CTX_new() else { preconditionFailure("no memory to check a signature") }
        defer { EVP_MD_CTX_free(context) }
        guard EVP_DigestVerifyInit(context, nil, nil, nil, key) == 1 else { return false }
        return EVP_DigestVerify(context, Array(signature), signatureBytes, message, message.count) == 1
    }
}
