import RoostCore

/// The key and the source of nonces with which a ``SegmentWriter`` encrypts.
///
/// Nonces are random, because offsets and sequence numbers repeat after a torn write or a restored snapshot.
public struct SegmentEncryption: Sendable {
    let key: SegmentKey
    private var random: any RandomNumberGenerator & Sendable

    /// Combines a key with a generator. Outside of tests, the generator must be the system's.
    public init(key: SegmentKey, random: some RandomNumberGenerator & Sendable) {
        self.key = key
        self.random = random
    }

    /// Encrypts a block's payload in place, with a new nonce.
    mutating func encrypt(_ stored: UnsafeMutableRawBufferPointer, of header: BlockHeader) {
        var nonce = ByteWriter(capacity: AESGCM.nonceBytes)
        nonce.writeFixed(random.next() as UInt64)
        nonce.writeFixed(random.next() as UInt32)
        key.encrypt(stored, of: header, nonce: nonce.bytes)
    }
}
