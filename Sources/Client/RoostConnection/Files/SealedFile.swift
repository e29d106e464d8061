import Foundation
import RoostFiles

/// A local file that is encrypted while it is read. All calls block.
final class SealedFile: Sendable {
    let cipher: FileCipher
    private let file: LocalFile
    private let isEncrypted: Bool

    /// Opens a file. Its length is fixed from now on.
    init(path: String, key: FileKey) throws(TransferFailure) {
        file = try LocalFile(path, O_RDONLY)
        guard let layout = FileLayout(size: try file.size()) else { throw .notAFile(path: path) }
        cipher = FileCipher(key: key, layout: layout)
        isEncrypted = false
    }

    /// Opens the file of an upload, which may be encrypted already.
    init(_ upload: FileUpload) throws(TransferFailure) {
        let layout: FileLayout = upload.reference.layout
        file = try LocalFile(upload.path, O_RDONLY)
        cipher = FileCipher(key: upload.reference.key, layout: layout)
        isEncrypted = upload.isEncrypted == true
        guard try file.size() == (isEncrypted ? layout.storedSize : layout.size) else {
            throw .changed(path: upload.path)
        }
    }

    /// The encrypted bytes of a chunk.
    func chunk(_ index: Int) throws(TransferFailure) -> [UInt8] {
        let range = isEncrypted ? cipher.layout.stored(ofChunk: index) : cipher.layout.plain(ofChunk: index)
        let bytes = try file.read(range)
        guard bytes.count == range.count else { throw .changed(path: file.path) }
        return isEncrypted ? bytes : cipher.seal(bytes, chunk: index)
    }

    /// A hasher that has read all encrypted bytes.
    func hashed() throws(TransferFailure) -> FileHasher {
        var hasher = FileHasher()
        for index in 0..<cipher.layout.chunkCount { hasher.update(try chunk(index)) }
        return hasher
    }

    /// The encrypted bytes of one part of ``FileID/partBytes``.
    func part(_ index: Int) throws(TransferFailure) -> [UInt8] {
        let layout = cipher.layout
        let range = (index * FileID.partBytes..<(index + 1) * FileID.partBytes).clamped(to: 0..<layout.storedSize)
        var bytes: [UInt8] = []
        bytes.reserveCapacity(range.count)
        for chunk in layout.chunks(ofStored: range) {
            let stored = layout.stored(ofChunk: chunk)
            let wanted = stored.clamped(to: range)
            let sealed = try self.chunk(chunk)
            bytes += sealed[(wanted.lowerBound - stored.lowerBound)..<(wanted.upperBound - stored.lowerBound)]
        }
        return bytes
    }
}
