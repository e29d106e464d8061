import RoostCore

/// Encrypts and decrypts the chunks of one file with AES-256-GCM.
///
/// The nonce holds the chunk's number and whether it is the last one. So a chunk opens only at its own place, and a
/// file that was cut off does not open. The same key and file always give the same encrypted bytes.
public struct FileCipher: Sendable {
    /// The places of the chunks.
    public let layout: FileLayout
    private let key: FileKey

    /// Creates a cipher for the file with this key and layout.
    public init(key: FileKey, layout: FileLayout) {
        self.key = key
        self.layout = layout
    }

    /// Encrypts a chunk. `plain` has the bytes of ``FileLayout/plain(ofChunk:)``; the padding is added here.
    public func seal(_ plain: [UInt8], chunk index: Int) -> [UInt8] {
        precondition(plain.count == layout.plain(ofChunk: index).count, "not the bytes of chunk \(index)")
        let paddedCount = layout.padded(ofChunk: index).count
        var bytes: [UInt8] = []
        bytes.reserveCapacity(paddedCount + FileLayout.tagBytes)
        bytes += plain
        bytes += repeatElement(0, count: paddedCount - plain.count)
        return AESGCM.seal(consume bytes, key: key.bytes, nonce: nonce(ofChunk: index))
    }

    /// Decrypts a chunk and removes the padding. `sealed` has the bytes of ``FileLayout/stored(ofChunk:)``.
    public func open(_ sealed: [UInt8], chunk index: Int) throws(FileDamage) -> [UInt8] {
        guard (0..<layout.chunkCount).contains(index), sealed.count == layout.stored(ofChunk: index).count else {
            throw .wrongLength
        }
        guard var bytes = AESGCM.open(sealed, key: key.bytes, nonce: nonce(ofChunk: index)) else {
            throw .wrongKeyOrBytes
        }
        bytes.removeLast(bytes.count - layout.plain(ofChunk: index).count)
        return bytes
    }

    /// The chunk's number in 11 bytes, then 1 for the last chunk.
    private func nonce(ofChunk index: Int) -> [UInt8] {
        let number = (0..<8).map { UInt8(truncatingIfNeeded: index >> (56 - 8 * $0)) }
        return [0, 0, 0] + number + [index == layout.chunkCount - 1 ? 1 : 0]
    }
}
