import NIOCore
import RoostFiles
import RoostMedia
import RoostS3
import RoostStorage

extension MediaBucket {
    /// Stores a file from this node's disk, unless the bucket has it. Returns false if it is missing or damaged here.
    func take(_ file: FileID, length: Int, from store: MediaStore) async throws(S3Failure) -> Bool {
        guard try await self.length(of: file) != length else { return true }
        let hash: [UInt8]? = await withCheckedContinuation { continuation in
            store.digest(file) { continuation.resume(returning: $0) }
        }
        guard let hash else { return false }
        try await put(file, S3Content(length: length, hash: hash) { try await Self.bytes(of: file, at: $0, in: store) })
        return true
    }

    private static func bytes(
        of file: FileID, at offset: Int, in store: MediaStore
    ) async throws(S3Failure) -> ByteBuffer {
        let bytes: ByteBuffer = await withCheckedContinuation { continuation in
            store.perform(.read(file, offset: offset, count: MediaRequest.bodyBytesMax)) { _, bytes in
                continuation.resume(returning: bytes)
            }
        }
        guard bytes.readableBytes > 0 else { throw .contentGone }
        return bytes
    }
}
