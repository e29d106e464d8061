/// HKDF with SHA-256 (RFC 5869).
public enum HKDF {
    /// Derives `count` bytes, at most 8,160, from a secret that is not empty.
    public static func derive(from secret: [UInt8], salt: [UInt8], info: [UInt8], count: Int) -> [UInt8] {
        CryptoBackend.deriveHKDF(from: secret, salt: salt, info: info, count: count)
    }
}
