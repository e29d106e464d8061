import Glibc
import RoostCore
import RoostFiles
import RoostMedia

/// The places of media on disk.
///
/// ```
/// ab/abcd…          the bytes of a file; the name is its id in hexadecimal
/// ab/abcd….info     its record
/// copies/abcd…       a copy from another owner that is not complete
/// uploads/TOKEN      the terms of an upload
/// uploads/TOKEN.part the bytes of an unfinished upload
/// ```
struct MediaFolder: Sendable {
    let path: String
    let files: any FileSystem
    /// Media are refused while less than this share of the disk is free, in percent. Messages go on for longer.
    let freePercentMin: Int

    /// An upload on disk.
    struct FoundUpload {
        let token: UploadToken
        let terms: UploadTerms
        /// The bytes so far; `nil` if the file is stored.
        let written: Int?
    }

    private static let uploads = "uploads"
    private static let partSuffix = ".part"
    private static let recordSuffix = ".info"
    private static let copies = "copies"

    /// Creates a folder that is missing, with its parents. It happens with the first file, so that a node can start on
    /// a full disk.
    private func make(_ directory: String) throws(StorageError) {
        guard !files.exists(directory) else { return }
        let parent = parentDirectory(of: directory) ?? "."
        try make(parent)
        try files.makeDirectory(directory)
        try files.syncDirectory(parent)
    }

    /// Whether `bytes` more fit without using the space that messages need. Many tiny files can use up the file
    /// system's entries first.
    func hasRoom(for bytes: Int) throws(StorageError) -> Bool {
        var place = path
        while !files.exists(place) { place = parentDirectory(of: place) ?? "." }
        let space = try files.space(at: place)
        return space.freeBytes - bytes > space.totalBytes / 100 * freePercentMin
            && space.freeFilesPercent > freePercentMin
    }

    // MARK: Files

    /// One of the 256 folders with files.
    func directory(_ index: Int) -> String {
        path + "/" + hexadecimal([UInt8(truncatingIfNeeded: index)])
    }

    /// The folder of a file.
    func directory(of file: FileID) -> String { directory(Int(file.bytes[0])) }

    /// The place of a file's bytes.
    func path(of file: FileID) -> String {
        directory(of: file) + "/" + hexadecimal(file.bytes)
    }

    /// The place of a file's record.
    func recordPath(of file: FileID) -> String { recordFile(of: file).path }

    /// Whether a file has a record, whole or not.
    func hasRecord(of file: FileID) -> Bool { files.exists(recordPath(of: file)) }

    /// The length of a file's bytes; `nil` if they are missing, and 0 if the disk cannot tell. A lack of rights throws.
    func length(of file: FileID) throws(StorageError) -> Int? {
        do throws(StorageError) {
            return try files.withFile(path(of: file), .read, files.size)
        } catch {
            if case .system(_, _, let code) = error, code == ENOENT || code == ENOTDIR { return nil }
            guard error.isLossOfBytes else { throw error }
            return 0
        }
    }

    /// Reads the record of a file; `nil` if there is none.
    func record(of file: FileID, fromDisk: Bool = false) throws(StorageError) -> StoredFile? {
        guard let bytes = try recordFile(of: file).read(fromDisk: fromDisk) else { return nil }
        do throws(ByteReaderError) {
            return try StoredFile(decoding: bytes)
        } catch {
            throw .controlFileDamaged(path: recordFile(of: file).path)
        }
    }

    /// Replaces the record of a file. Returns when it is on stable storage.
    func write(_ record: StoredFile, of file: FileID) throws(StorageError) {
        try make(directory(of: file))
        try recordFile(of: file).write(record.encode())
    }

    /// Deletes the record of a file.
    func deleteRecord(of file: FileID) throws(StorageError) {
        try delete(recordFile(of: file).path)
    }

    /// The place of a copy from another owner, until it is complete.
    func copy(of file: FileID) -> String {
        path + "/" + MediaFolder.copies + "/" + hexadecimal(file.bytes)
    }

    /// Creates an empty file for a copy from another owner.
    func beginCopy(of file: FileID) throws(StorageError) {
        try make(path + "/" + MediaFolder.copies)
        files.close(try files.open(copy(of: file), .replace))
    }

    /// Deletes the copies that a stop or a crash has interrupted. The other owners offer these files again.
    func deleteCopies() throws(StorageError) {
        let directory = path + "/" + MediaFolder.copies
        guard files.exists(directory) else { return }
        for name in try files.names(in: directory) { try delete(directory + "/" + name) }
    }

    /// The files with bytes or a record in one of the 256 folders. A file with both appears twice.
    func listing(_ index: Int) throws(StorageError) -> [FileID] {
        let names: [String]
        do throws(StorageError) {
            names = try files.names(in: directory(index))
        } catch {
            guard case .system(_, _, ENOENT) = error else { throw error }
            return []
        }
        return names.compactMap { name in
            let isRecord: Bool = name.hasSuffix(MediaFolder.recordSuffix)
            return MediaFolder.file(named: name.dropLast(isRecord ? MediaFolder.recordSuffix.utf8.count : 0))
        }
    }

    private func recordFile(of file: FileID) -> ControlFile {
        ControlFile(
            directory: directory(of: file), name: hexadecimal(file.bytes) + MediaFolder.recordSuffix,
            files: files)
    }

    // MARK: Uploads

    /// The place of an upload's bytes.
    func part(of token: UploadToken) -> String {
        path + "/" + MediaFolder.uploads + "/\(token)" + MediaFolder.partSuffix
    }

    /// Creates the files of an upload. Returns when they are on stable storage.
    func begin(_ token: UploadToken, _ terms: UploadTerms) throws(StorageError) {
        try make(path + "/" + MediaFolder.uploads)
        files.close(try files.open(part(of: token), .replace))
        // This also syncs the folder, and with it the name of the first file.
        try termsFile(of: token).write(terms.encode())
    }

    /// Deletes all files of an upload. Missing ones are fine. The terms go first: terms without bytes mean that the
    /// file is stored.
    func delete(_ token: UploadToken) throws(StorageError) {
        try delete(termsFile(of: token).path)
        try delete(part(of: token))
    }

    /// The uploads on disk. Deletes what a crash has left of others.
    func uploads() throws(StorageError) -> [FoundUpload] {
        let directory = path + "/" + MediaFolder.uploads
        guard files.exists(directory) else { return [] }
        var found: [FoundUpload] = []
        for name in try files.names(in: directory) {
            guard let token = UploadToken(name) else {
                let isPart = name.hasSuffix(MediaFolder.partSuffix)
                let terms = directory + "/" + name.dropLast(isPart ? MediaFolder.partSuffix.utf8.count : 0)
                if !isPart || !files.exists(terms) { try delete(directory + "/" + name) }
                continue
            }
            let part = part(of: token)
            do throws(StorageError) {
                guard let bytes = try termsFile(of: token).read() else { continue }
                let written = files.exists(part) ? try files.withFile(part, .read, files.size) : nil
                // Its bytes were removed, and must not count as stored.
                guard written != nil || hasRecord(of: token.file) else { throw .controlFileDamaged(path: part) }
                do throws(ByteReaderError) {
                    found.append(FoundUpload(token: token, terms: try UploadTerms(decoding: bytes), written: written))
                } catch {
                    throw .controlFileDamaged(path: part)
                }
            } catch .controlFileDamaged {
                // The client begins again.
                try delete(token)
            }
        }
        return found
    }

    private func termsFile(of token: UploadToken) -> ControlFile {
        ControlFile(directory: path + "/" + MediaFolder.uploads, name: "\(token)", files: files)
    }

    /// Deletes a file that may be missing.
    func delete(_ path: String) throws(StorageError) {
        if files.exists(path) { try files.delete(path) }
    }

    // MARK: Names

    private static func file(named name: Substring) -> FileID? {
        let digits = name.utf8.compactMap { hexadecimalValue(of: $0) }
        guard digits.count == 2 * SHA256.digestBytes, digits.count == name.utf8.count else { return nil }
        return FileID(stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] })
    }
}
