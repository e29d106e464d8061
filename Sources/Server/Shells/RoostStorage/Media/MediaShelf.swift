import Logging
import RoostCore
import RoostFiles
import RoostMedia
import Synchronization

/// The state that the threads of a ``MediaStore`` share.
final class MediaShelf: Sendable {
    let folder: MediaFolder
    private let table: Mutex<UploadTable>
    /// Only the thread that writes a file changes its entry. So an older state never replaces a newer one.
    private let index = Mutex(FileIndex())
    /// Whether all records were read once.
    let isIndexed = Atomic<Bool>(false)
    /// Whether the disk may differ from the index.
    let needsSurvey = Atomic<Bool>(true)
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
        var usage = withIndex { MediaUsage(files: $0.storedFiles, bytes: $0.storedBytes) }
        usage.uploads = withTable { $0.count }
        return usage
    }

    /// Reads the index. Keep `body` short.
    func withIndex<Result: Sendable>(_ body: (FileIndex) -> Result) -> Result {
        index.withLock { body($0) }
    }

    /// Makes the next survey read all records.
    func doubtIndex() { needsSurvey.store(true, ordering: .relaxed) }

    /// Reads what the disk has of a file, and notes it in the index. Call it on the thread that writes the file.
    /// Unless that thread `hasWritten`, a loss is somebody else's work, and other files may be lost too.
    func inspect(_ file: FileID, hasWritten: Bool = false) throws(MediaRefusal) -> MediaListing? {
        let stored: StoredFile?
        do throws(MediaRefusal) {
            stored = try record(of: file)
        } catch {
            doubtIndex()
            throw error
        }
        let hasBytes: Bool = folder.files.exists(folder.path(of: file))
        let entry: IndexedFile? = stored.map {
            IndexedFile(file, $0, hasBytes: hasBytes, filesMove: filesMove, limits: options.limits, now: now)
        }
        let old: IndexedFile? = index.withLock { exchange(&$0[file], with: entry) }
        if !hasWritten, let old, old.storedBytes != entry?.storedBytes { doubtIndex() }
        return stored.map { MediaListing(file: file, record: $0, hasBytes: hasBytes) }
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
        options.onRecordRead()
        return try disk { () throws(StorageError) in
            do throws(StorageError) {
                return try folder.record(of: file)
            } catch .controlFileDamaged(let path) {
                logger.error("the record of a file is damaged", metadata: ["path": "\(path)"])
                return nil
            }
        }
    }
}
