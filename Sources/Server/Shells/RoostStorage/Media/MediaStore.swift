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
    /// Bytes that may wait for one thread. Beyond this, requests are refused.
    private static let waitingBytesMax = 16 * 1024 * 1024
    /// The cost of a job without bytes, so that their number is limited too.
    private static let jobBytes = 1024

    let shelf: MediaShelf
    let writers: [CommandQueue<MediaJob>]
    private let readers: [CommandQueue<MediaJob>]
    /// For work that takes long and is not urgent.
    let checker: CommandQueue<MediaJob>
    private let threads: [SystemThread]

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
        let uploads: [MediaFolder.FoundUpload] = try folder.uploads()
        let shelf = MediaShelf(folder, copies: copies, uploads: uploads, options: options, logger: logger)
        shelf.attempt { () throws(StorageError) in
            if try copies?.areCurrent() == true { shelf.trustCopies() }
        }
        let store = try MediaStore(shelf)
        for upload in uploads where upload.written == upload.terms.length {
            store.push(.resume(upload.token), to: store.writer(of: upload.token.file))
        }
        return store
    }

    private init(_ shelf: MediaShelf) throws(StorageError) {
        func queue() -> CommandQueue<MediaJob> {
            CommandQueue(deferralMax: TimeSpan(nanoseconds: 0), bytesMax: MediaStore.waitingBytesMax)
        }
        self.shelf = shelf
        writers = (0..<MediaStore.threadsOfEachKind).map { _ in queue() }
        readers = (0..<MediaStore.threadsOfEachKind).map { _ in queue() }
        checker = queue()
        var threads: [SystemThread] = []
        for queue in writers { threads.append(try SystemThread { queue.run(MediaWriter(shelf).carryOut) }) }
        for queue in readers + [checker] { threads.append(try SystemThread { queue.run(MediaReader(shelf).carryOut) }) }
        self.threads = threads
    }

    /// Carries out a request.
    /// - Parameters:
    ///   - request: the request.
    ///   - body: the bytes to write; empty for most requests.
    ///   - reply: called once, with the answer.
    public func perform(_ request: MediaRequest, body: ByteBuffer = ByteBuffer(), reply: @escaping Reply) {
        let queues = request.isRead ? readers : writers
        let queue = queues[Int(request.file?.bytes[1] ?? 0) % queues.count]
        var reply: Reply = reply
        if case .find(let file) = request {
            reply = { [self, reply] answer, bytes in
                // Only the file's writer can tell damage from a change that is under way.
                if answer == .refused(.failed), fault(of: file) == nil {
                    push(.inspect([file]) { _ in }, to: writer(of: file))
                }
                reply(answer, bytes)
            }
        }
        if !push(.request(request, body, reply), to: queue, bytes: body.readableBytes) {
            reply(.refused(.busy), ByteBuffer())
        }
    }

    /// Opens a file, so that its bytes can be sent from the system's cache. The file stays readable if it is deleted.
    /// - Parameters:
    ///   - file: the file.
    ///   - reply: called once, with `nil` if the file is not on this disk, or if too many are open. Pass the open file
    ///     to ``close(_:)``.
    public func open(_ file: FileID, reply: @escaping @Sendable (OpenFile?) -> Void) {
        if !push(.open(file, reply), to: readers[Int(file.bytes[1]) % readers.count]) { reply(nil) }
    }

    /// Reads bytes of an open file into the system's cache, so that sending them does not wait for the disk.
    /// - Parameters:
    ///   - range: the bytes.
    ///   - file: the open file.
    ///   - reply: called once: whether the file has all these bytes.
    public func load(_ range: Range<Int>, of file: OpenFile, reply: @escaping @Sendable (Bool) -> Void) {
        if !push(.load(range, file, reply), to: readers[Int(file.descriptor) % readers.count]) { reply(false) }
    }

    /// Closes a file that was opened with ``open(_:reply:)``.
    public func close(_ file: OpenFile) {
        shelf.folder.files.close(file)
        shelf.closedFile()
    }

    /// Finishes the waiting requests, then ends the threads.
    public func close() {
        for queue in writers + readers + [checker] { queue.close() }
        for thread in threads { thread.join() }
    }

    // MARK: Upkeep

    /// The files on this disk. It is complete after the first ``survey()``.
    public var usage: MediaUsage { shelf.usage }

    /// Reads a file, compares it with its hashes, and calculates the hash of all bytes.
    /// - Parameters:
    ///   - file: the file.
    ///   - reply: called once, with the SHA-256; `nil` if the file is missing or damaged.
    public func digest(_ file: FileID, reply: @escaping @Sendable ([UInt8]?) -> Void) {
        if !push(.digest(file, reply), to: checker) { reply(nil) }
    }

    /// Takes over another owner's record of a file whose bytes are in an object store, or wait for their repair.
    public func adopt(_ file: FileID, _ record: StoredFile) {
        push(.adopt(file, record), to: writer(of: file))
    }

    /// Deletes the bytes of a file that an object store has, too. The record stays. If it is no longer the listed one,
    /// the bytes stay as well: somebody may have uploaded them again.
    public func release(_ file: FileID, listedAs record: StoredFile) {
        push(.release(file, record), to: writer(of: file))
    }

    /// Writes one part of a file that another owner has sent. The parts of a missing file must come in order.
    /// - Parameters:
    ///   - part: the number of the part.
    ///   - bytes: the part. Wrong bytes are refused.
    ///   - file: the file.
    ///   - record: the file's record at the other owner.
    ///   - reply: called once: `done` if the file is complete, `bytes` if it needs more parts.
    public func put(
        part: Int, _ bytes: ByteBuffer, of file: FileID, _ record: StoredFile,
        reply: @escaping @Sendable (MediaAnswer) -> Void
    ) {
        if !push(.put(part, bytes, file, record, reply), to: writer(of: file), bytes: bytes.readableBytes) {
            reply(.refused(.busy))
        }
    }

    /// Deletes the parts of a missing file, because no further ones come.
    public func endCopy(of file: FileID) {
        push(.endCopy(file), to: writer(of: file))
    }

    /// Deletes a file and its record, because it has expired or other nodes own it now. If the record is no longer the
    /// listed one, the file stays: somebody may have uploaded it again.
    public func remove(_ file: FileID, listedAs record: StoredFile) {
        push(.remove(file, record), to: writer(of: file))
    }

    /// Ends the uploads whose time is over.
    public func expireUploads() {
        let now = shelf.now
        let over = shelf.withTable { $0.expire(now: now) }
        if !over.isEmpty { push(.end(over), to: writers[0]) }
    }

    func writer(of file: FileID) -> CommandQueue<MediaJob> {
        writers[Int(file.bytes[1]) % writers.count]
    }

    @discardableResult
    func push(_ work: MediaJob.Work, to queue: CommandQueue<MediaJob>, bytes: Int = 0) -> Bool {
        let bytes = bytes + MediaStore.jobBytes
        return queue.push(MediaJob(work: work, bytes: bytes), .urgent, bytes: bytes)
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
    /// Keeps a second copy of each record, and times all reads. Without it, a removed file shows only while running.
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
