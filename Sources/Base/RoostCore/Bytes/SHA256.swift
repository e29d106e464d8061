import COpenSSL

/// SHA-256 (FIPS 180-4), calculated by OpenSSL's libcrypto.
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

    static func first64(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: digestBytes) { digest in
            write(bytes, to: digest.baseAddress)
            return UInt64(bigEndian: UnsafeRawBufferPointer(digest).loadUnaligned(as: UInt64.self))
        }
    }

    private static func digest(_ bytes: UnsafeRawBufferPointer) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: digestBytes) { output, count in
            write(bytes, to: output.baseAddress)
            count = digestBytes
        }
    }

    /// Uses the context functions: the one-call form looks up its algorithm each time, under a lock, which takes
    /// several times as long as hashing a chat message.
    private static func write(_ bytes: UnsafeRawBufferPointer, to digest: UnsafeMutablePointer<UInt8>?) {
        var context = SHA256_CTX()
        SHA256_Init(&context)
        SHA256_Update(&context, bytes.baseAddress, bytes.count)
        SHA256_Final(digest, &context)
    }
}
