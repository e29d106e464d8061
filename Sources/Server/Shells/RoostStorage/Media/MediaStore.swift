import Logging
import NIOCore
import RoostCore
import RoostFiles
import RoostMedia

/// The media on this node's disk: finished files and unfinished uploads.
///
/// It carries out `MediaRequest`s on threads of its own, so that neither event loops nor the message log wait for it.
/// All changes to one file happen on one thread, in order.
public final class MediaStore: Sendable {
    /// Receives an answer and the bytes that belong to it, on any thread.
    public typealias Reply = @Sendable (MediaAnswer, ByteBuffer) -> Void

    /// Two threads write, so that one upload's sync does not stop all others. Two read, and one checks files.
    private static let threadsOfEachKind = 2

    let shelf: MediaShelf
    let writers: [MediaThread<MediaWriter>]
    private let readers: [MediaThread<MediaReader>]
    /// For work that takes long and is not urgent.
    let checker: MediaThread<MediaReader>

    /// Opens the media in a directory and starts the threads. The directory is created with the first upload.
    /// - Parameters:
    ///   - path: the directory, for media only.
    ///   - options: limits and the clock.
    ///   - files: the file system.
    ///   - logger: logs failures of the disk.
    /// - Throws: the error of the system.
    /// - Returns: the open store.
    public static func open(
        _ path: String, options: MediaOptions, files: any FileSystem = SystemFiles(), logger: Logger
    ) throws(StorageError) -> MediaStore {
        var files: any FileSystem = files
        if let directory = options.directory { files = TimedFiles(base: files, watch: directory.diskWatch) }
        let folder = MediaFolder(path: path, files: files, freePercentMin: options.freePercentMin)
        try folder.deleteCopies()
        let copies: RecordCopies? = options.directory.map {
            RecordCopies(path: $0.path + "/media-records", boot: $0.boot, files: files)
        }
        let list: FileList? = try options.directory.map { directory throws(StorageError) in
            try FileList(in: directory.path, files: files)
        }
        let uploads: [MediaFolder.FoundUpload] = try folder.uploads()
        let shelf = MediaShelf(folder, copies: copies, list: list, uploads: uploads, options: options, logger: logger)
        shelf.attempt { () throws(StorageError) in
            if try copies?.areCurrent() == true { shelf.trustCopies() }
        }
        let store = try MediaStore(shelf)
        for upload in uploads where upload.written == upload.terms.length {
            store.writer(of: upload.token.file).push { try $0.resume(upload.token) }
        }
        return store
    }

    private init(_ shelf: MediaShelf) throws(StorageError) {
        let places: Range<Int> = 0..<MediaStore.threadsOfEachKind
        self.shelf = shelf
        writers = try places.map { _ throws(StorageError) in try MediaThread { MediaWriter(shelf) } }
        readers = try places.map { _ throws(StorageError) in try MediaThread { MediaReader(shelf: shelf) } }
        checker = try MediaThread { MediaReader(shelf: shelf) }
    }

    /// Carries out a request.
    /// - Parameters:
    ///   - request: the request.
    ///   - body: the bytes to write; empty for most requests.
    ///   - reply: called once, with the answer.
    public func perform(_ request: MediaRequest, body: ByteBuffer = ByteBuffer(), reply: @escaping Reply) {
        let isTaken: Bool
        if request.isRead {
            isTaken = reader(of: request.file).push(bytes: body.readableBytes) { [self] reader in
                let (answer, bytes): (MediaAnswer, ByteBuffer) = reader.answer(to: request)
                guard let file = reader.suspect(after: request, answer) else { return reply(answer, bytes) }
                // Only the file's writer can tell damage from a change that is under way. The answer waits for that,
                // so that a backup which lacks the file finds the fault before it prunes.
                let isQueued: Bool = writer(of: file).push({ $0.inspect(file) }, reply: { _ in reply(answer, bytes) })
                if !isQueued { reply(.refused(.busy), ByteBuffer()) }
            }
        } else {
            isTaken = writer(of: request.file).push(bytes: body.readableBytes) {
                reply($0.answer(to: request, body), ByteBuffer())
            }
        }
        if !isTaken { reply(.refused(.busy), ByteBuffer()) }
    }

    /// Carries out a request, and waits for its answer.
    public func result(
        of request: MediaRequest, body: ByteBuffer = ByteBuffer()
    ) async -> (answer: MediaAnswer, body: ByteBuffer) {
        await withCheckedContinuation { waiter in perform(request, body: body) { waiter.resume(returning: ($0, $1)) } }
    }

    /// Opens a file, so that its bytes can be sent from the system's cache. The file stays readable if it is deleted.
    /// Returns `nil` if it is not on this disk, or if too many are open. Pass the open file to ``close(_:)``.
    public func open(_ file: FileID) async -> OpenFile? {
        await reader(of: file).result { $0.open(file) }
    }

    /// Reads bytes of an open file into the system's cache, so that sending them does not wait for the disk. Returns
    /// whether the file has all these bytes.
    public func load(_ range: Range<Int>, of file: OpenFile) async -> Bool {
        await readers[Int(file.descriptor) % readers.count].result { try $0.load(range, of: file) } ?? false
    }

    /// Closes a file that was opened with ``open(_:)``.
    public func close(_ file: OpenFile) {
        shelf.folder.files.close(file)
        shelf.closedFile()
    }

    /// Finishes the waiting requests, then ends the threads.
    public func close() {
        let ending: [SystemThread] = writers.map { $0.close() } + readers.map { $0.close() } + [checker.close()]
        for thread in ending { thread.join() }
    }

    // MARK: Upkeep

    /// The files on this disk. It is complete after the first ``survey()``.
    public var usage: MediaUsage { shelf.usage }

    /// Reads a file and compares it with its hashes. Returns the SHA-256 of all bytes; `nil` if the file is missing or
    /// damaged.
    public func digest(of file: FileID) async -> [UInt8]? {
        await checker.result { try $0.digest(of: file) }
    }

    /// Takes over another owner's record of a file whose bytes are in an object store, or wait for their repair.
    public func adopt(_ file: FileID, _ record: StoredFile) {
        writer(of: file).push { try $0.adopt(record, of: file) }
    }

    /// Deletes the bytes of a file that an object store has, too. The record stays. If it is no longer the listed one,
    /// the bytes stay as well: somebody may have uploaded them again.
    public func release(_ file: FileID, listedAs record: StoredFile) {
        writer(of: file).push { try $0.release(file, record) }
    }

    /// Writes one part of a file that another owner has sent. The parts of a missing file must come in order.
    /// - Parameters:
    ///   - part: the number of the part.
    ///   - bytes: the part. Wrong bytes are refused.
    ///   - file: the file.
    ///   - record: the file's record at the other owner.
    /// - Returns: `done` if the file is complete, `bytes` if it needs more parts.
    public func put(part: Int, _ bytes: ByteBuffer, of file: FileID, _ record: StoredFile) async -> MediaAnswer {
        await writer(of: file).result(bytes: bytes.readableBytes) { writer in
            writer.answer { () throws(MediaRefusal) in try writer.put(part, bytes, of: file, record) }
        } ?? .refused(.busy)
    }

    /// Deletes the parts of a missing file, because no further ones come.
    public func endCopy(of file: FileID) {
        writer(of: file).push { try $0.endCopy(of: file) }
    }

    /// Deletes a file and its record, because it has expired or other nodes own it now. If the record is no longer the
    /// listed one, the file stays: somebody may have uploaded it again.
    public func remove(_ file: FileID, listedAs record: StoredFile) {
        writer(of: file).push { try $0.remove(file, record) }
    }

    /// Ends the uploads whose time is over.
    public func expireUploads() {
        let now = shelf.now
        let over = shelf.withTable { $0.expire(now: now) }
        if !over.isEmpty { writers[0].push { $0.end(over) } }
    }

    func writer(of file: FileID?) -> MediaThread<MediaWriter> {
        writers[Int(file?.bytes[1] ?? 0) % writers.count]
    }

    private func reader(of file: FileID?) -> MediaThread<MediaReader> {
        readers[Int(file?.bytes[1] ?? 0) % readers.count]
    }
}

/// How media are stored.
public struct MediaOptions: Sendable {
    /// Limits for uploads.
    public var limits = MediaLimits()
    /// Media are refused while less than this share of the disk is free, in percent. Messages go on for longer.
    public var freePercentMin = 10
    /// Whether files move to an object store. A record without bytes then stands for a file that is there.
    public var filesMove = false
    /// Files that can be open for downloads at once. Others are read piece by piece.
    public var openFilesMax = 32
    /// Called for each file that an upload has completed, on any thread.
    public var onStored: @Sendable (FileID) -> Void = { _ in }
    /// Called whenever a record is looked up on the disk, on any thread.
    public var onRecordRead: @Sendable () -> Void = {}
    /// Keeps the list of files and a second copy of each record, and times all reads. Without it, a removed file shows
    /// only while running.
    public var directory: DataDirectory?
    /// The clock for ``MediaHealth/checkedAt``, if it is not ``wallTime``.
    public var checkTime: (@Sendable () -> WallTime)?
    /// The time by which files expire.
    public let wallTime: @Sendable () -> WallTime

    /// Creates the default options.
    public init(wallTime: @escaping @Sendable () -> WallTime) {
        self.wallTime = wallTime
    }
}

extension MediaRequest {
    /// Whether the request changes nothing.
    fileprivate var isRead: Bool {
        switch self {
        case .readUpload, .find, .read, .compare, .list, .describe: true
        case .begin, .claim, .append, .sync, .abandon, .delete, .copy, .restore, .adopt: false
        }
    }
}
