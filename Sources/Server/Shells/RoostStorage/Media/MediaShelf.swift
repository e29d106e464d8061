import Logging
import RoostCore
import RoostFiles
import RoostMedia
import Synchronization

/// The state that the threads of a ``MediaStore`` share.
final class MediaShelf: Sendable {
    let folder: MediaFolder
    /// `nil` if the records have no second copy.
    let copies: RecordCopies?
    /// `nil` without a data directory.
    let list: FileList?
    /// Whether a copy without a file shows a loss. Otherwise an older release may have deleted the file.
    let areCopiesCurrent = Atomic<Bool>(false)
    let checkedAt = Mutex<WallTime?>(nil)
    /// Why the current or the last pass has left something unread.
    let checkFailure = Mutex<StorageError?>(nil)
    private let latestFailure = Mutex<StorageError?>(nil)
    /// Only the thread that writes a file changes its fault.
    private let faults = Mutex(FileFaults())
    /// Files that were read and wait for a check, the most urgent one first.
    private let reads = Mutex<[FileID]>([])
    private let nextWarning = Mutex(Instant.zero)
    private let table: Mutex<UploadTable>
    /// Only the thread that writes a file changes its entry. So an older state never replaces a newer one.
    private let index = Mutex(FileIndex())
    /// Its lock comes before that of the index, so that no page misses a file which moves between the two.
    private let unrecorded = Mutex(UnrecordedFiles())
    /// Whether all records were read once.
    let isIndexed = Atomic<Bool>(false)
    /// Whether the disk may differ from the index.
    let needsSurvey = Atomic<Bool>(true)
    /// Files that are open for downloads.
    private let openFiles = Mutex(0)
    private let options: MediaOptions
    private let logger: Logger

    /// A file that finds no room waits for the next pass.
    private static let readsMax: Int = 64
    private static let warningInterval = TimeSpan.seconds(60)

    init(
        _ folder: MediaFolder, copies: RecordCopies?, list: FileList?, uploads: [MediaFolder.FoundUpload],
        options: MediaOptions, logger: Logger
    ) {
        self.folder = folder
        self.copies = copies
        self.list = list
        self.options = options
        self.logger = logger
        var table = UploadTable(limits: options.limits)
        for upload in uploads {
            if let written = upload.written {
                let now = options.wallTime()
                table.add(upload.token, OwnedUpload(terms: upload.terms, written: written, now: now))
            } else {
                table.restore(finished: upload.token, upload.terms)
            }
        }
        self.table = Mutex(table)
    }

    /// The time by which files expire.
    var now: WallTime { options.wallTime() }

    /// Whether the bytes of a file may be in an object store instead of on this disk.
    var filesMove: Bool { options.filesMove }

    var limits: MediaLimits { options.limits }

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
        let uploads: Int = withTable { $0.count }
        return withIndex { MediaUsage(files: $0.storedFiles, bytes: $0.storedBytes, uploads: uploads) }
    }

    /// Reads the index. Keep `body` short.
    func withIndex<Result: Sendable>(_ body: (FileIndex) -> Result) -> Result {
        index.withLock { body($0) }
    }

    /// Makes the next survey read all records.
    func doubtIndex() { needsSurvey.store(true, ordering: .relaxed) }

    /// Call it on the thread that writes the file, after its fault is set.
    func setEntry(_ entry: IndexedFile?, of file: FileID) {
        let isUnrecorded: Bool = entry == nil && fault(of: file) != nil
        unrecorded.withLock { files in
            if isUnrecorded { files.insert(file) } else { files.remove(file) }
            index.withLock { $0[file] = entry }
        }
    }

    /// The disk refuses to read a file's record or length.
    func noteUnreadable(_ file: FileID) {
        unrecorded.withLock { $0.insert(file) }
        doubtIndex()
    }

    /// The next files that the node has or should have in some places.
    func page(of places: Range<Int>, after last: FileID?) -> [FileDigest] {
        unrecorded.withLock { files in withIndex { files.page(of: places, after: last, with: $0) } }
    }

    /// From now on, a copy of a record without its file shows a loss, also after a restart.
    func trustCopies() {
        guard !areCopiesCurrent.exchange(true, ordering: .relaxed) else { return }
        attempt { () throws(StorageError) in try copies?.markCurrent() }
    }

    // MARK: Checks

    func withFaults<Result: Sendable>(_ body: (inout FileFaults) -> Result) -> Result {
        faults.withLock { body(&$0) }
    }

    func fault(of file: FileID) -> FileFaults.Fault? { faults.withLock { $0[file] } }

    func noteChecked() {
        let time: WallTime = options.checkTime?() ?? now
        checkedAt.withLock { $0 = time }
        checkFailure.withLock { $0 = nil }
    }

    /// Call it right after a step of a pass has failed.
    func noteUnread() {
        let failure: StorageError? = latestFailure.withLock { $0 }
        checkFailure.withLock { $0 = failure }
    }

    /// Downloads check no hashes, so a check follows them. Then the reader's next attempt gets whole bytes.
    func noteRead(of file: FileID, isSuspect: Bool = false) {
        reads.withLock { reads in
            if isSuspect {
                reads = [file] + reads.filter { $0 != file }.prefix(MediaShelf.readsMax - 1)
            } else if reads.count < MediaShelf.readsMax, !reads.contains(file) {
                reads.append(file)
            }
        }
    }

    func takeRead() -> FileID? { reads.withLock { $0.isEmpty ? nil : $0.removeFirst() } }

    /// The files that one of the 256 folders has anything of, or should have.
    func listing(_ index: Int) throws(MediaRefusal) -> [FileID] {
        Array(try expectedFiles(index).union(try disk { () throws(StorageError) in try folder.listing(index) }))
    }

    private func expectedFiles(_ index: Int) throws(MediaRefusal) -> Set<FileID> {
        let copied: [FileID] = try disk { () throws(StorageError) in try copies?.listing(index) ?? [] }
        return Set(copied).union(list?.listing(index) ?? [])
    }

    /// Whether the list says that the node should have a file.
    func isListed(_ file: FileID) -> Bool { list?.keeps(file, at: now) == true }

    func completed(_ record: StoredFile, of file: FileID) -> StoredFile {
        list?.completed(record, of: file) ?? record
    }

    func healList(isCheck: Bool) { attempt { () throws(StorageError) in try list?.heal(isCheck: isCheck) } }

    /// The files of some folders whose record or bytes have vanished without a fault so far.
    func removedFiles(in folders: Range<Int>) throws(MediaRefusal) -> [FileID] {
        var removed: [FileID] = []
        for number in folders {
            removed += try expectedFiles(number).filter { file in
                let hadBytes: Bool = withIndex { $0[file]?.storedBytes ?? 0 > 0 }
                let isGone: Bool =
                    !folder.hasRecord(of: file) || hadBytes && !folder.files.exists(folder.path(of: file))
                return isGone && fault(of: file) == nil
            }
        }
        return removed
    }

    /// Reads one part of a file and compares it with its hash.
    func isWhole(_ part: Int, of listing: MediaListing, dropsCache: Bool = false) throws(MediaRefusal) -> Bool {
        try read(listing.record.range(ofPart: part), of: listing.file, dropsCache: dropsCache)
            .map { listing.record.isPart(part, $0) } ?? false
    }

    /// Fewer bytes at the end of the file; `nil` if the disk has lost them.
    func read(_ range: Range<Int>, of file: FileID, dropsCache: Bool = false) throws(MediaRefusal) -> [UInt8]? {
        try disk { () throws(StorageError) in
            try unlessLost { () throws(StorageError) in
                try folder.files.withFile(folder.path(of: file), .read) { open throws(StorageError) in
                    if dropsCache { open.dropFromCache() }
                    return try folder.files.read(open, in: range)
                }
            }
        }
    }

    func warn(_ text: String, _ file: FileID) { logger.warning("\(text)", metadata: ["file": "\(file)"]) }

    /// For a write that the next check repeats. Failures are logged once a minute.
    func attempt(_ body: () throws(StorageError) -> Void) {
        do throws(StorageError) {
            try body()
        } catch {
            let now: Instant = MonotonicClock.now
            guard nextWarning.withLock({ $0 <= now }) else { return }
            nextWarning.withLock { $0 = now + MediaShelf.warningInterval }
            logger.warning("cannot write a file's record or the list of files", metadata: ["error": "\(error)"])
        }
    }

    // MARK: Uploads and the disk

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
            latestFailure.withLock { $0 = error }
            throw .failed
        }
    }

    /// Throws if `bytes` more would use space that messages need.
    func requireRoom(for bytes: Int) throws(MediaRefusal) {
        let hasRoom = try disk { () throws(StorageError) in try folder.hasRoom(for: bytes) }
        guard hasRoom else { throw .diskFull }
    }

    /// A file's record. An older copy on the disk misleads nobody, even before its repair.
    func record(of file: FileID) throws(MediaRefusal) -> StoredFile? {
        try firstRecord(of: file).map { completed($0, of: file) }
    }

    /// The first copy of a file's record. A damaged one counts as missing. A check reads past the system's cache.
    func firstRecord(of file: FileID, isCheck: Bool = false) throws(MediaRefusal) -> StoredFile? {
        if !isCheck { options.onRecordRead() }
        return try disk { () throws(StorageError) in
            do throws(StorageError) {
                return try folder.record(of: file, fromDisk: isCheck)
            } catch {
                guard error.isLossOfBytes else { throw error }
                logger.error("the record of a file is damaged", metadata: ["path": "\(folder.recordPath(of: file))"])
                return nil
            }
        }
    }
}
