import NIOCore
import RoostCore
import RoostFiles
import RoostMedia

/// The worker of a thread that writes uploads and the records of files. All changes to one file use the same thread.
final class MediaWriter {
    /// The hash of an upload, as far as it is calculated.
    private struct Hash {
        var hasher = FileHasher()
        var bytes = 0
    }

    /// Bytes are synced after this many at the latest, so that no single sync takes long.
    private static let unsyncedBytesMax = 8 * 1024 * 1024
    /// Hashes that are kept between requests. A forgotten one is calculated again from the disk.
    private static let hashesMax = 1024

    private let shelf: MediaShelf
    private var hashes: [UploadToken: Hash] = [:]

    private var folder: MediaFolder { shelf.folder }
    private var files: any FileSystem { shelf.folder.files }

    init(_ shelf: MediaShelf) {
        self.shelf = shelf
    }

    func answer(to request: MediaRequest, _ body: ByteBuffer) -> MediaAnswer {
        answer { () throws(MediaRefusal) in try carryOut(request, body) }
    }

    /// The answer, or the refusal. Failures of the disk are logged where they happen.
    func answer(_ body: () throws(MediaRefusal) -> MediaAnswer) -> MediaAnswer {
        do throws(MediaRefusal) {
            return try body()
        } catch {
            return .refused(error)
        }
    }

    private func carryOut(_ request: MediaRequest, _ body: ByteBuffer) throws(MediaRefusal) -> MediaAnswer {
        switch request {
        case .begin(let token, let terms):
            return try begin(token, terms)
        case .claim(let token, let account, let claim):
            if let terms = finishedTerms(of: token) {
                guard terms.account == account else { throw .gone }
                return .stored(terms)
            }
            try update(token) { upload throws(MediaRefusal) in
                guard upload.terms.account == account else { throw .gone }
                try upload.accept(claim, now: shelf.now)
            }
            return try commit(token)
        case .append(let token, let claim, let offset):
            if let terms = finishedTerms(of: token) { return .stored(terms) }
            return try append(body, to: token, claim, at: offset)
        case .sync(let token, let claim):
            if let terms = finishedTerms(of: token) { return .stored(terms) }
            try update(token) { upload throws(MediaRefusal) in
                try upload.accept(claim, now: shelf.now)
            }
            return try commit(token)
        case .abandon(let token, let account):
            guard shelf.withTable({ $0.upload(token)?.terms.account }) == account else { throw .gone }
            shelf.withTable { $0.end(token) }
            try delete(token)
            return .done
        case .delete(let file, let account, let time):
            return try delete(file, by: account, at: time)
        case .copy(let file, let record):
            return try learn(record, of: file)
        case .restore(let file, let record, let part):
            do throws(MediaRefusal) {
                return try put(part, body, of: file, record)
            } catch {
                // A repeated part is here already.
                guard part + 1 < record.partCount, error == .wrongOffset(has: record.range(ofPart: part).upperBound)
                else { throw error }
                return .bytes
            }
        case .adopt(let file, let record):
            guard shelf.filesMove else { throw .gone }
            return try adopt(record, of: file)
        case .readUpload, .find, .read, .compare, .list, .describe:
            preconditionFailure("\(request) is for a thread that reads")
        }
    }

    // MARK: Uploads

    private func finishedTerms(of token: UploadToken) -> UploadTerms? {
        shelf.withTable { $0.finishedTerms(of: token) }
    }

    private func update<Result: Sendable>(
        _ token: UploadToken, _ body: (inout OwnedUpload) throws(MediaRefusal) -> Result
    ) throws(MediaRefusal) -> Result {
        try shelf.withTable { table throws(MediaRefusal) in try table.update(token, body) }
    }

    private func begin(_ token: UploadToken, _ terms: UploadTerms) throws(MediaRefusal) -> MediaAnswer {
        try shelf.requireRoom(for: terms.length)
        let now = shelf.now
        let begin = try shelf.withTable { table throws(MediaRefusal) in
            try table.begin(token, terms, now: now)
        }
        if case .new(let replaced) = begin {
            do throws(MediaRefusal) {
                if let replaced { try delete(replaced) }
                try shelf.disk { () throws(StorageError) in try folder.begin(token, terms) }
            } catch {
                shelf.withTable { $0.remove(token) }
                throw error
            }
        }
        return .upload(UploadStatus(terms: terms, offset: 0, isStored: false))
    }

    private func append(
        _ body: ByteBuffer, to token: UploadToken, _ claim: UploadClaim, at offset: Int
    ) throws(MediaRefusal) -> MediaAnswer {
        let count = body.readableBytes
        let known = try update(token) { upload throws(MediaRefusal) in
            try upload.accept(claim, now: shelf.now)
            return try upload.known(of: count, at: offset)
        }
        if known < count {
            try shelf.requireRoom(for: count - known)
            try write(body, from: known, to: token, at: offset + known)
        }
        let upload = try update(token) { upload throws(MediaRefusal) in
            upload.wrote(upTo: offset + count)
            return upload
        }
        if upload.written - upload.synced >= MediaWriter.unsyncedBytesMax { try sync(token, upload) }
        return .upload(UploadStatus(terms: upload.terms, offset: upload.written, isStored: false))
    }

    private func write(
        _ body: ByteBuffer, from skipped: Int, to token: UploadToken, at offset: Int
    ) throws(MediaRefusal) {
        try shelf.disk { () throws(StorageError) in
            try files.withFile(folder.part(of: token), .update) { file throws(StorageError) in
                try body.withUnsafeReadableBytes { all throws(StorageError) in
                    let bytes = UnsafeRawBufferPointer(rebasing: all[skipped...])
                    try files.write(file, at: offset, bytes)
                    hash(bytes, of: token, at: offset)
                }
            }
        }
    }

    /// Syncs an upload. If it is complete, verifies and stores the file.
    private func commit(_ token: UploadToken) throws(MediaRefusal) -> MediaAnswer {
        let upload = try update(token) { upload throws(MediaRefusal) in upload }
        if upload.synced < upload.written { try sync(token, upload) }
        guard upload.isComplete else {
            return .upload(UploadStatus(terms: upload.terms, offset: upload.written, isStored: false))
        }
        try store(token, upload.terms)
        return .stored(upload.terms)
    }

    /// Without the bytes, the record would show a loss once the upload has ended.
    func resume(_ token: UploadToken) throws(MediaRefusal) {
        guard !files.exists(folder.path(of: token.file)), let terms = shelf.withTable({ $0.upload(token)?.terms }),
            try shelf.record(of: token.file)?.holders(at: shelf.now).contains(terms.account) == true
        else { return }
        _ = try commit(token)
    }

    private func sync(_ token: UploadToken, _ upload: OwnedUpload) throws(MediaRefusal) {
        do throws(MediaRefusal) {
            try shelf.disk { () throws(StorageError) in
                try files.withFile(folder.part(of: token), .update, files.syncData)
            }
        } catch {
            // The kernel forgets which pages it could not write, so a later sync proves nothing. The other owners have
            // the bytes.
            try delete(token)
            throw error
        }
        try update(token) { known throws(MediaRefusal) in known.synced(upTo: upload.written) }
    }

    /// Deletes the files of these uploads. A failure is logged, and the other uploads are still deleted.
    func end(_ tokens: [UploadToken]) {
        for token in tokens { _ = Result { try delete(token) } }
    }

    private func delete(_ token: UploadToken) throws(MediaRefusal) {
        shelf.withTable { $0.remove(token) }
        hashes[token] = nil
        try shelf.disk { () throws(StorageError) in try folder.delete(token) }
    }

    // MARK: Hashes

    private func hash(_ bytes: UnsafeRawBufferPointer, of token: UploadToken, at offset: Int) {
        if hashes.count > MediaWriter.hashesMax { hashes.removeAll() }
        guard hashes[token]?.bytes ?? 0 == offset else { return }
        hashes[token, default: Hash()].hasher.update(bytes)
        hashes[token, default: Hash()].bytes += bytes.count
    }

    /// The hash of a complete upload. Reads the bytes that were written before a restart.
    private func hasher(of token: UploadToken, length: Int) throws(MediaRefusal) -> FileHasher {
        var hash = hashes[token] ?? Hash()
        if hash.bytes < length {
            try shelf.disk { () throws(StorageError) in
                try files.withFile(folder.part(of: token), .read) { file throws(StorageError) in
                    while hash.bytes < length {
                        let end = min(length, hash.bytes + FileID.partBytes)
                        let bytes = try files.read(file, in: hash.bytes..<end)
                        // A file that has become shorter gets a wrong hash.
                        if bytes.isEmpty { break }
                        hash.hasher.update(bytes)
                        hash.bytes += bytes.count
                    }
                }
            }
        }
        return hash.hasher
    }

    // MARK: Files

    private func inspector(_ file: FileID) -> FileInspector { FileInspector(shelf: shelf, file: file) }

    func inspect(_ file: FileID, hasWritten: Bool = false) -> MediaListing? {
        do throws(MediaRefusal) {
            return try inspector(file).inspect(hasWritten: hasWritten)
        } catch {
            // The failure is logged, and the next survey tries again.
            return nil
        }
    }

    /// Changes the record or the bytes of a file. The index follows the disk, also if the change fails halfway.
    private func change(_ file: FileID, _ body: () throws(StorageError) -> Void) throws(MediaRefusal) {
        defer { _ = inspect(file, hasWritten: true) }
        try shelf.disk(body)
    }

    private func store(_ token: UploadToken, _ terms: UploadTerms) throws(MediaRefusal) {
        let file = token.file
        let hasher = try hasher(of: token, length: terms.length)
        guard hasher.id() == file else {
            shelf.withTable { $0.end(token) }
            try delete(token)
            throw .wrongHash
        }
        let old: StoredFile? = try shelf.record(of: file)
        // The upload must also be newer than a deletion that only the list has.
        var record: StoredFile =
            old ?? shelf.completed(StoredFile(length: terms.length, digests: hasher.partDigests(), holds: []), of: file)
        record.keep(
            by: terms.account, until: terms.keptUntil,
            at: max(shelf.now, terms.begunAt))
        try change(file) { () throws(StorageError) in
            do throws(StorageError) {
                // The record first: bytes without one would never be deleted.
                try folder.write(record, of: file)
                // Earlier bytes may be damaged, and these were just hashed.
                try files.rename(folder.part(of: token), to: folder.path(of: file))
            } catch {
                // A record that promises these bytes would show a loss once the upload has ended.
                if let old { try folder.write(old, of: file) } else { try folder.deleteRecord(of: file) }
                throw error
            }
            try files.syncDirectory(folder.directory(of: file))
            inspector(file).setFault(nil)
        }
        hashes[token] = nil
        shelf.withTable { $0.finish(token) }
        shelf.stored(file)
    }

    private func delete(
        _ file: FileID, by account: UserName, at time: WallTime
    ) throws(MediaRefusal) -> MediaAnswer {
        guard var record = try inspector(file).inspect()?.record, record.delete(by: account, at: time) else {
            throw .gone
        }
        try save(record, of: file)
        return .done
    }

    /// Merges another owner's record of a file into this one's, and deletes the bytes if nobody keeps the file. Throws
    /// `gone` if the file's bytes are missing or damaged here. Bytes in an object store count as present.
    private func learn(_ other: StoredFile, of file: FileID) throws(MediaRefusal) -> MediaAnswer {
        guard other.isRecord(of: file) else { throw .wrongHash }
        let known = try inspector(file).inspect()?.record
        var record = known ?? shelf.completed(other, of: file)
        record.merge(other)
        let hasBytes = files.exists(folder.path(of: file))
        let isKept = record.isKept(at: shelf.now)
        let hasMoved = shelf.filesMove && known?.isKept(at: shelf.now) == true
        if isKept, shelf.fault(of: file) != nil {
            if record != known { try save(record, of: file) }
            throw .gone
        }
        guard hasBytes || hasMoved || !isKept else {
            // Otherwise each repeated offer would fetch a part in vain.
            if !shelf.filesMove { try shelf.requireRoom(for: record.length) }
            throw .gone
        }
        if record != known || hasBytes && !isKept { try save(record, of: file) }
        return .done
    }

    func adopt(_ other: StoredFile, of file: FileID) throws(MediaRefusal) -> MediaAnswer {
        try save(try merged(other, of: file), of: file)
        return .done
    }

    /// This owner's record of a file, merged with another owner's.
    private func merged(_ other: StoredFile, of file: FileID) throws(MediaRefusal) -> StoredFile {
        guard other.isRecord(of: file) else { throw .wrongHash }
        guard var record = try shelf.record(of: file) else { return shelf.completed(other, of: file) }
        record.merge(other)
        return record
    }

    /// Writes a part that another owner has sent: into the file if it is here, otherwise into a copy that becomes the
    /// file with its last part.
    func put(
        _ part: Int, _ bytes: ByteBuffer, of file: FileID, _ other: StoredFile
    ) throws(MediaRefusal) -> MediaAnswer {
        let record = try merged(other, of: file)
        guard record.isPart(part, bytes.readableBytesView) else { throw .wrongHash }
        // It may have been deleted since the copy began.
        guard record.isKept(at: shelf.now) else { throw .gone }
        let path = folder.path(of: file)
        let copy = folder.copy(of: file)
        let isRepair = files.exists(path)
        let offset = part * FileID.partBytes
        if !isRepair {
            try shelf.requireRoom(for: bytes.readableBytes)
            let written = try shelf.disk { () throws(StorageError) in
                if part == 0 { try folder.beginCopy(of: file) }
                return files.exists(copy) ? try files.withFile(copy, .read, files.size) : 0
            }
            guard written == offset else { throw .wrongOffset(has: written) }
        }
        try shelf.disk { () throws(StorageError) in
            try files.withFile(isRepair ? path : copy, .update) { file throws(StorageError) in
                try files.write(file, at: offset, Array(buffer: bytes))
                try files.syncData(file)
            }
        }
        guard !isRepair else { return try inspector(file).noteRepair(of: part, record) ? .done : .bytes }
        guard part == record.partCount - 1 else { return .bytes }
        try change(file) { () throws(StorageError) in
            try folder.write(record, of: file)
            try files.rename(copy, to: path)
            try files.syncDirectory(folder.directory(of: file))
            inspector(file).setFault(nil)
        }
        return .done
    }

    func endCopy(of file: FileID) throws(MediaRefusal) {
        try shelf.disk { () throws(StorageError) in try folder.delete(folder.copy(of: file)) }
    }

    func remove(_ file: FileID, _ record: StoredFile) throws(MediaRefusal) {
        if try inspector(file).inspect()?.record == record { try inspector(file).delete() }
    }

    func release(_ file: FileID, _ record: StoredFile) throws(MediaRefusal) {
        guard try shelf.record(of: file) == record else { return }
        try change(file) { () throws(StorageError) in
            try folder.delete(folder.path(of: file))
            inspector(file).setFault(nil)
        }
    }

    /// Writes a record, and deletes the bytes if nobody keeps the file.
    private func save(_ record: StoredFile, of file: FileID) throws(MediaRefusal) {
        try change(file) { () throws(StorageError) in
            try folder.write(record, of: file)
            if !record.isKept(at: shelf.now) { try folder.delete(folder.path(of: file)) }
        }
    }
}

extension MediaAnswer {
    /// The state of an upload whose file is stored.
    fileprivate static func stored(_ terms: UploadTerms) -> MediaAnswer {
        .upload(UploadStatus(terms: terms, offset: terms.length, isStored: true))
    }
}
