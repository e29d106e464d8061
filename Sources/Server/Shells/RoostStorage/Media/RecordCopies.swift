import RoostCore
import RoostFiles
import RoostMedia

/// A second copy of each file's record, outside the folder of the media. So a removed file or folder shows, and a
/// damaged or older record can be restored. Nothing here is synced: the first copy brings back what a crash takes.
///
/// ```
/// ab/abcd….info   CRC-32C of the record 4 | the record
/// ab/abcd….lost   empty: the loss of this file is recorded
/// boot            the boot counter of the last start that kept these copies
/// ```
struct RecordCopies: Sendable {
    private let folder: MediaFolder
    private let boot: BootCounter

    private var files: any FileSystem { folder.files }
    private var bootFile: ControlFile { ControlFile(directory: folder.path, name: "boot", files: files) }

    init(path: String, boot: BootCounter, files: any FileSystem) {
        folder = MediaFolder(path: path, files: files, freePercentMin: 0)
        self.boot = boot
    }

    /// Whether the previous start kept the copies. Release 0.7 deletes files without them.
    func areCurrent() throws(StorageError) -> Bool {
        try bootFile.read() == Array(String(boot.rawValue - 1).utf8)
    }

    func markCurrent() throws(StorageError) {
        try files.makeDirectory(folder.path)
        try bootFile.write(Array(String(boot.rawValue).utf8))
    }

    func listing(_ index: Int) throws(StorageError) -> [FileID] { try folder.listing(index) }

    func has(_ file: FileID) -> Bool { files.exists(folder.recordPath(of: file)) }

    /// `nil` if the copy is missing or damaged.
    func record(of file: FileID) throws(StorageError) -> StoredFile? {
        guard has(file), let bytes = try files.contentsUnlessLost(at: folder.recordPath(of: file)) else { return nil }
        do throws(ByteReaderError) {
            var reader = ByteReader(bytes)
            let checksum: UInt32 = try reader.readUInt32()
            let content: [UInt8] = try reader.readRaw(reader.left)
            guard checksum == CRC32C.checksum(content) else { return nil }
            let record = try StoredFile(decoding: content)
            return record.isRecord(of: file) ? record : nil
        } catch {
            return nil
        }
    }

    func write(_ record: StoredFile, of file: FileID) throws(StorageError) {
        let content: [UInt8] = record.encode()
        var writer = ByteWriter(capacity: content.count + 4)
        writer.writeFixed(CRC32C.checksum(content))
        writer.writeRaw(content)
        try write(writer.bytes, to: folder.recordPath(of: file), of: file)
    }

    func delete(_ file: FileID) throws(StorageError) {
        try folder.delete(folder.recordPath(of: file))
        try unmarkLost(file)
    }

    func isMarkedLost(_ file: FileID) -> Bool { files.exists(mark(of: file)) }

    func markLost(_ file: FileID) throws(StorageError) { try write([], to: mark(of: file), of: file) }

    func unmarkLost(_ file: FileID) throws(StorageError) { try folder.delete(mark(of: file)) }

    private func mark(of file: FileID) -> String { folder.path(of: file) + ".lost" }

    private func write(_ bytes: [UInt8], to path: String, of file: FileID) throws(StorageError) {
        try files.makeDirectory(folder.directory(of: file))
        try files.withFile(path, .replace) { open throws(StorageError) in
            try files.write(open, at: 0, bytes)
        }
    }
}
