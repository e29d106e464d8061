extension SHA256 {
    /// Calculates a digest from bytes that arrive in pieces. A copy continues on its own.
    public struct Hasher: Sendable {
        private var state: CryptoBackend.SHA256State = CryptoBackend.SHA256State()

        /// Creates a hasher that has seen no bytes.
        public init() {}

        /// Adds bytes.
        public mutating func update(_ bytes: UnsafeRawBufferPointer) {
            state.update(bytes)
        }

        /// The digest of all bytes so far.
        public func digest() -> [UInt8] {
            [UInt8](unsafeUninitializedCapacity: digestBytes) { output, count in
                state.writeDigest(to: output)
                count = digestBytes
            }
        }
    }
}
