import COpenSSL

extension SHA256 {
    /// Calculates a digest from bytes that arrive in pieces. A copy continues on its own.
    public struct Hasher: Sendable {
        private var context = SHA256_CTX()

        /// Creates a hasher that has seen no bytes.
        public init() {
            SHA256_Init(&context)
        }

        /// Adds bytes.
        public mutating func update(_ bytes: UnsafeRawBufferPointer) {
            SHA256_Update(&context, bytes.baseAddress, bytes.count)
        }

        /// The digest of all bytes so far.
        public func digest() -> [UInt8] {
            var context = context
            return [UInt8](unsafeUninitializedCapacity: digestBytes) { output, count in
                SHA256_Final(output.baseAddress, &context)
                count = digestBytes
            }
        }
    }
}
