import COpenSSL

/// AES-256-GCM (NIST SP 800-38D), calculated by OpenSSL's libcrypto. A key must never seal twice with the same nonce.
public enum AESGCM {
    /// The length of a key in bytes.
    public static let keyBytes = 32
    /// The length of a nonce in bytes.
    public static let nonceBytes = 12
    /// The length of the authentication tag in bytes.
    public static let tagBytes = 16

    /// Encrypts `plain` and appends a tag, which also covers `associated`.
    public static func seal(
        _ plain: consuming [UInt8], key: [UInt8], nonce: [UInt8], associated: [UInt8] = []
    ) -> [UInt8] {
        var bytes = consume plain
        bytes += repeatElement(0, count: tagBytes)
        check(transform(&bytes, key: key, nonce: nonce, associated: associated, isSealing: true))
        return bytes
    }

    /// Decrypts a ciphertext with its tag; `nil` if any of the arguments differs from those that sealed it.
    public static func open(
        _ sealed: consuming [UInt8], key: [UInt8], nonce: [UInt8], associated: [UInt8] = []
    ) -> [UInt8]? {
        var bytes = consume sealed
        guard bytes.count >= tagBytes,
            transform(&bytes, key: key, nonce: nonce, associated: associated, isSealing: false) == 1
        else { return nil }
        bytes.removeLast(tagBytes)
        return bytes
    }

    /// Encrypts or decrypts in place. The tag is at the end of `bytes`. Returns 1 for success, as libcrypto does.
    private static func transform(
        _ bytes: inout [UInt8], key: [UInt8], nonce: [UInt8], associated: [UInt8], isSealing: Bool
    ) -> Int32 {
        precondition(key.count == keyBytes && nonce.count == nonceBytes, "a key or a nonce has the wrong length")
        guard let context = EVP_CIPHER_CTX_new() else { preconditionFailure("no memory for encryption") }
        defer { EVP_CIPHER_CTX_free(context) }
        check(EVP_CipherInit_ex(context, EVP_aes_256_gcm(), nil, key, nonce, isSealing ? 1 : 0))
        var written: Int32 = 0
        if !associated.isEmpty { check(EVP_CipherUpdate(context, nil, &written, associated, Int32(associated.count))) }
        let count = bytes.count - tagBytes
        return bytes.withUnsafeMutableBufferPointer { buffer in
            let text = buffer.baseAddress
            let tag = text.map { $0 + count }
            if !isSealing { check(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, Int32(tagBytes), tag)) }
            if count > 0 { check(EVP_CipherUpdate(context, text, &written, text, Int32(count))) }
            let result = EVP_CipherFinal_ex(context, tag, &written)
            if isSealing { check(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, Int32(tagBytes), tag)) }
            return result
        }
    }

    /// These calls fail only without memory, or if libcrypto lacks the cipher.
    private static func check(_ result: Int32) {
        precondition(result == 1, "libcrypto cannot encrypt")
    }
}
