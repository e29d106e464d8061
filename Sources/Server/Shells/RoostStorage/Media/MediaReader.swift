import NIOCore
import RoostCore
import RoostFiles
import RoostMedia
import Synchronization

/// The worker of a thread that reads media.
struct MediaReader {
    let shelf: MediaShelf

    func answer(to request: MediaRequest) -> (MediaAnswer, ByteBuffer) {
        do throws(MediaRefusal) {
            return try carryOut(request)
        } catch {
            return (.refused(error), ByteBuffer())
        }
    }

    /// The file that an answer shows to be damaged or missing, unless it has a fault already.
    func suspect(after request: MediaRequest, _ answer: MediaAnswer) -> FileID? {
        let isSuspect: Bool =
            switch (request, answer) {
            case (.find, .refused(.failed)): true
            case (.describe(let file), .refused(.gone)): shelf.isListed(file)
            default: false
            }
        guard isSuspect, let file = request.file, shelf.fault(of: file) == nil else { return nil }
        return file
    }

    private func carryOut(_ request: MediaRequest) throws(MediaRefusal) -> (MediaAnswer, ByteBuffer) {
        switch request {
        case .find(let file):
            return (.file(try find(file)), ByteBuffer())
        case .read(let file, let offset, let count):
            return (.bytes, try read(file, offset..<offset + count))
        case .readUpload(let token, let offset, let count):
            // Another owner may still lack bytes that this one has stored as a file.
            let part = shelf.folder.part(of: token)
            let isStored = !shelf.folder.files.exists(part)
            let bytes = try read(isStored ? shelf.folder.path(of: token.file) : part, at: offset, count)
            guard bytes.readableBytes > 0 else { throw .gone }
            return (.bytes, bytes)
        case .compare(let digests):
            // An incomplete index would make the other owner offer files that are here.
            guard shelf.isIndexed.load(ordering: .acquiring) else { throw .busy }
            return (.matches(digests.map { digest in shelf.withIndex { $0.matches(digest) } }), ByteBuffer())
        case .list(let places, let last):
            guard shelf.isIndexed.load(ordering: .acquiring) else { throw .busy }
            return (.files(shelf.page(of: places, after: last)), ByteBuffer())
        case .describe(let file):
            if let record = try shelf.record(of: file) { return (.file(record), ByteBuffer()) }
            let copy: StoredFile? = try shelf.disk { () throws(StorageError) in try shelf.copies?.record(of: file) }
            guard let copy, shelf.areCopiesCurrent.load(ordering: .relaxed) else { throw .gone }
            return (.file(shelf.completed(copy, of: file)), ByteBuffer())
        case .begin, .claim, .append, .sync, .abandon, .delete, .copy, .restore, .adopt:
            preconditionFailure("\(request) is for a thread that writes")
        }
    }

    /// A file that may still be repaired is not `gone`, because clients would give it up.
    private func find(_ file: FileID) throws(MediaRefusal) -> StoredFile {
        if let fault = shelf.fault(of: file) { throw fault.isLost ? .gone : .failed }
        if let record = try shelf.record(of: file) {
            guard record.isKept(at: shelf.now) else { throw .gone }
            let length: Int? = try shelf.disk { () throws(StorageError) in try shelf.folder.length(of: file) }
            if length.map({ $0 == record.length }) ?? shelf.filesMove { return record }
        } else if shelf.copies?.has(file) != true, !shelf.folder.hasRecord(of: file), !shelf.isListed(file) {
            throw .gone
        }
        throw .failed
    }

    /// The whole parts of a damaged file can be read: another owner may lack just those.
    private func read(_ file: FileID, _ range: Range<Int>) throws(MediaRefusal) -> ByteBuffer {
        let path: String = shelf.folder.path(of: file)
        guard shelf.folder.files.exists(path) else { throw .gone }
        if let fault = shelf.fault(of: file), fault.touches(range) {
            throw fault.parts == nil && !fault.isLost ? .failed : .gone
        }
        if range.lowerBound == 0 { shelf.noteRead(of: file) }
        do throws(MediaRefusal) {
            let bytes: ByteBuffer = try read(path, at: range.lowerBound, range.count)
            guard bytes.readableBytes > 0 || range.isEmpty else { throw .gone }
            return bytes
        } catch {
            shelf.noteRead(of: file, isSuspect: true)
            throw error
        }
    }

    func open(_ file: FileID) -> OpenFile? {
        let path = shelf.folder.path(of: file)
        guard shelf.fault(of: file) == nil, shelf.folder.files.exists(path), shelf.mayOpenFile() else { return nil }
        shelf.noteRead(of: file)
        do throws(MediaRefusal) {
            return try shelf.disk { () throws(StorageError) in try shelf.folder.files.open(path, .read) }
        } catch {
            shelf.closedFile()
            return nil
        }
    }

    /// Returns whether the file has all these bytes.
    func load(_ range: Range<Int>, of file: OpenFile) throws(MediaRefusal) -> Bool {
        try shelf.disk { () throws(StorageError) in try shelf.folder.files.cache(file, range) }
    }

    /// The SHA-256 of a whole file; `nil` if it is missing or damaged.
    func digest(of file: FileID) throws(MediaRefusal) -> [UInt8]? {
        var hasher = SHA256.Hasher()
        guard let record = try shelf.record(of: file) else { return nil }
        for part in 0..<record.partCount {
            let bytes = try read(shelf.folder.path(of: file), at: part * FileID.partBytes, FileID.partBytes)
            guard record.isPart(part, bytes.readableBytesView) else {
                shelf.noteRead(of: file, isSuspect: true)
                return nil
            }
            bytes.withUnsafeReadableBytes { hasher.update($0) }
        }
        return hasher.digest()
    }

    /// Reads up to `count` bytes; fewer at the end of the file.
    private func read(_ path: String, at offset: Int, _ count: Int) throws(MediaRefusal) -> ByteBuffer {
        let files = shelf.folder.files
        guard files.exists(path) else { throw .gone }
        return try shelf.disk { () throws(StorageError) in
            try files.withFile(path, .read) { file throws(StorageError) in
                var buffer = ByteBufferAllocator().buffer(capacity: count)
                try buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { bytes throws(StorageError) in
                    try files.read(file, at: offset, into: UnsafeMutableRawBufferPointer(rebasing: bytes[..<count]))
                }
                return buffer
            }
        }
    }
}
