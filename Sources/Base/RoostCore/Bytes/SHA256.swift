/// SHA-256 (FIPS 180-4).
public enum SHA256 {
    /// The length of a digest in bytes.
    public static let digestBytes = 32

    /// The digest of `bytes`, 32 bytes.
    public static func hash(_ bytes: some Collection<UInt8>) -> [UInt8] {
        let result = bytes.withContiguousStorageIfAvailable { digest(UnsafeRawBufferPointer($0)) }
        return result ?? Array(bytes).withUnsafeBytes(digest)
    }

    /// The first eight bytes of the digest as a big-endian number: enough to tell two bodies apart.
    public static func hash64(_ bytes: [UInt8]) -> UInt64 {
        bytes.withUnsafeBytes(first64)
    }

    /// The first eight bytes of the digest of the UTF-8 text, as a big-endian number.
    public static func hash64(of text: String) -> UInt64 {
        var text = text
        return text.withUTF8 { first64(UnsafeRawBufferPointer($0)) }
    }

    /// HMAC-SHA256 (RFC 2104) of the UTF-8 text.
    public static func hmac(_ key: [UInt8], _ text: String) -> [UInt8] {
        let short: [UInt8] = key.count > 64 ? hash(key) : key
        let padded: [UInt8] = short + [UInt8](repeating: 0, count: 64 - short.count)
        return hash(padded.map { $0 ^ 0x5C } + hash(padded.map { $0 ^ 0x36 } + Array(text.utf8)))
    }

    static func first64(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: digestBytes) { digest in
            CryptoBackend.writeSHA256(of: bytes, to: digest)
            return UInt64(bigEndian: UnsafeRawBufferPointer(digest).loadUnaligned(as: UInt64.self))
        }
    }

    private static func digest(_ bytes: UnsafeRawBufferPointer) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: digestBytes) { output, count in
            CryptoBackend.writeSHA256(of: bytes, to: output)
            count = digestBytes
        }
    }
}
