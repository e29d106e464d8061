import Logging
import RoostCore
import RoostFiles
import RoostMedia
import Synchronization

/// The state that the threads of a ``MediaStore`` share.
final class MediaShelf: Sendable {
    let folder: MediaFolder
    private let table: Mutex<UploadTable>
    /// The files and bytes in each folder, when it was last listed.
    private let counts = Mutex([MediaUsage](repeating: MediaUsage(), count: 256))
    /// Files that are open for downloads.
    private let openFiles = Mutex(0)
    private let options: MediaOptions
    private let logger: Logger

    init(_ folder: MediaFolder, uploads: [MediaFolder.FoundUpload], options: MediaOptions, logger: Logger) {
        self.folder = folder
        self.options = options
        self.logger = logger
        var table = UploadTable(limits: options.limits)
        for upload in uploads {
            if let written = upload.written {
                let now = options.wallTime()
                table.restore(upload.token, OwnedUpload(terms: upload.terms, written: written, now: now))
            } else {
                table.restore(finished: upload.token, upload.terms)
            }
        }
        self.table = Mutex(table)
    }

    /// The time.
    var now: WallTime { options.wallTime() }

    /// Whether the bytes of a file may be in an object store instead of on this disk.
    var filesMove: Bool { options.filesMove }

    /// Counts one more open file, unless there are too many.
    func mayOpenFile() -> Bool {
        openFiles.withLock { count in
            guard count < options.openFilesMax else { return false }
            count += 1
            return true
        }
    }

    /// Counts one open file less.
    func closedFile() { openFiles.withLock { $0 -= 1 } }

    /// An upload has completed a file.
    func stored(_ file: FileID) { options.onStored(file) }

    /// The files on this disk.
    var usage: MediaUsage {
        var usage = counts.withLock { $0 }.reduce(into: MediaUsage()) { sum, folder in
            sum.files += folder.files
            sum.bytes += folder.bytes
        }
        usage.uploads = withTable { $0.count }
        return usage
    }

    /// Counts a file whose bytes were stored or deleted.
    func count(_ file: FileID, length: Int, isStored: Bool) {
        counts.withLock { counts in
            // After a start, a file may be deleted before its folder has been counted.
            let index = Int(file.bytes[0])
            counts[index].files = max(0, counts[index].files + (isStored ? 1 : -1))
            counts[index].bytes = max(0, counts[index].bytes + (isStored ? length : -length))
        }
    }

    /// Notes what a folder holds. This corrects the counts, and begins them after a start.
    func count(folder index: Int, _ listings: [MediaListing]) {
        let present = listings.filter(\.hasBytes)
        let usage = MediaUsage(files: present.count, bytes: present.reduce(0) { $0 + $1.record.length })
        counts.withLock { $0[index] = usage }
    }

    /// Reads or changes the table of uploads. Do not wait for the disk in `body`.
    func withTable<Result: Sendable, Failure: Error>(
        _ body: (inout UploadTable) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try table.withLock { table throws(Failure) in try body(&table) }
    }

    /// Works with the disk. A failure is logged, and becomes a refusal.
    func disk<Result>(_ body: () throws(StorageError) -> Result) throws(MediaRefusal) -> Result {
        do throws(StorageError) {
            return try body()
        } catch .noSpace {
            throw .diskFull
        } catch {
            logger.error("cannot read or write media", metadata: ["error": "\(error)"])
            throw .failed
        }
    }

    /// Throws if `bytes` more would use space that messages need.
    func requireRoom(for bytes: Int) throws(MediaRefusal) {
        let hasRoom = try disk { () throws(StorageError) in try folder.hasRoom(for: bytes) }
        guard hasRoom else { throw .diskFull }
    }

    /// The record of a file. A damaged one counts as missing: an upload or another owner brings it back.
    func record(of file: FileID) throws(MediaRefusal) -> StoredFile? {
        try disk { () throws(StorageError) in
            do throws(StorageError) {
                return try folder.record(of: file)
            } catch .controlFileDamaged(let path) {
                logger.error("the record of a file is damaged", metadata: ["path": "\(path)"])
                return nil
            }
        }
    }
}
