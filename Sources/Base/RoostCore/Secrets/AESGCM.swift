/// AES-256-GCM (NIST SP 800-38D). A key must never seal twice with the same nonce.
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
        let isSealed = transform(&bytes, key: key, nonce: nonce, associated: associated, isSealing: true)
        precondition(isSealed, "the system's library cannot encrypt")
        return bytes
    }

    /// Decrypts a ciphertext with its tag; `nil` if any of the arguments differs from those that sealed it.
    public static func open(
        _ sealed: consuming [UInt8], key: [UInt8], nonce: [UInt8], associated: [UInt8] = []
    ) -> [UInt8]? {
        var bytes = consume sealed
        guard bytes.count >= tagBytes,
            transform(&bytes, key: key, nonce: nonce, associated: associated, isSealing: false)
        else { return nil }
        bytes.removeLast(tagBytes)
        return bytes
    }

    private static func transform(
        _ bytes: inout [UInt8], key: [UInt8], nonce: [UInt8], associated: [UInt8], isSealing: Bool
    ) -> Bool {
        precondition(key.count == keyBytes && nonce.count == nonceBytes, "a key or a nonce has the wrong length")
        return CryptoBackend.transformAESGCM(
            &bytes, key: key, nonce: nonce, associated: associated, isSealing: isSealing)
    }
}
