import Logging
import RoostCore
import RoostLog
import RoostServerCore
import Synchronization

/// A node's log. It stores records from the shards, acknowledges them when they are on stable storage, reads bodies
/// back, and cleans segments whose records are mostly dead.
///
/// Calls can come from any thread and return at once. The log keeps the order of each shard's writes. Its own threads
/// deliver results to `completions`, many at a time. The unsolicited ones, `clean` and `diskFull`, never come before
/// the first call.
public final class LogService: Sendable {
    /// The result of the start.
    public let report: LogReplayReport
    /// The value of ``durablePosition`` at the start.
    public let recoveredPosition: UInt64
    private let options: LogOptions
    private let status: LogStatus
    private let diskWatch: DiskWatch
    private let keys: LogKeys
    private let writing: CommandQueue<LogCommand>
    private let reading: ReaderPool
    private let checking: CommandQueue<LogChecker.Request>
    private let logger: Logger
    private let threads: Mutex<(writer: SystemThread, checker: SystemThread)?>

    /// Reads the log of `directory` and begins a new segment.
    /// - Parameters:
    ///   - directory: the node's data directory.
    ///   - options: the log's options.
    ///   - logger: logs what operators should know.
    ///   - replay: receives every record, in log order, before this returns. It throws ``UnreadableRecord`` for a
    ///     damaged record; any other error aborts the start.
    ///   - completions: receives results for a shard. The log's threads call it, so it must not block.
    /// - Throws: the error that makes the log unusable. Damage is no such error, see ``LogReplayReport/quarantined``.
    /// - Returns: the running log.
    public static func open(
        _ directory: DataDirectory, options: LogOptions, logger: Logger,
        replay: (ReplayedRecord) throws -> Void,
        completions: @escaping @Sendable (_ shard: Int, [LogCompletion]) -> Void
    ) throws(StorageError) -> LogService {
        try LogService(directory, options, logger, completions) { log throws(StorageError) in try log.run(replay) }
    }

    /// Opens the log like ``open(_:options:logger:replay:completions:)``, but replays it into shards on all cores.
    public static func open(
        _ directory: DataDirectory, options: LogOptions, logger: Logger, shards: inout [some ReplayTarget],
        completions: @escaping @Sendable (_ shard: Int, [LogCompletion]) -> Void
    ) throws(StorageError) -> LogService {
        precondition(shards.count == options.shardCount, "\(shards.count) shards for a log of \(options.shardCount)")
        return try LogService(directory, options, logger, completions) { log throws(StorageError) in
            try log.run(into: &shards)
        }
    }

    private init(
        _ directory: DataDirectory, _ options: LogOptions, _ logger: Logger,
        _ completions: @escaping @Sendable (Int, [LogCompletion]) -> Void,
        replay: (LogReplay) throws(StorageError) -> LogReplay.Unreadable
    ) throws(StorageError) {
        let recovered: RecoveredLog = try LogRecovery(directory, options: options, replay: replay).log
        try directory.recordStart(logger)
        try DataDirectory.makeLogFolder(in: directory.path, directory.files)
        let writing = CommandQueue<LogCommand>(deferralMax: options.lazyWriteDelay, bytesMax: Limits.logQueueBytesMax)
        let checking = CommandQueue<LogChecker.Request>(deferralMax: LogChecker.gatherSpan, bytesMax: 0)
        let reading = ReaderPool(
            log: writing, checker: checking,
            reader: LogReader(directory: directory.logPath, segments: recovered.segments, files: directory.files),
            segments: recovered.segments, options: options, logger: logger, deliver: completions)
        let status = LogStatus()
        let keys = LogKeys(options.keyring, segments: recovered.segments)
        let writer = try LogWriterThread(
            directory, recovered: recovered, options: options, logger: logger, status: status, keys: keys,
            queue: writing, reading: reading, deliver: completions)
        let checker = LogChecker(
            directory: directory, reading: reading, queue: checking, status: status, options: options, logger: logger)
        self.checking = checking
        self.options = options
        self.logger = logger
        self.status = status
        self.keys = keys
        self.writing = writing
        self.reading = reading
        diskWatch = directory.diskWatch
        report = recovered.report
        recoveredPosition = recovered.nextLSN
        try reading.start()
        let writerThread = try SystemThread { writer.run() }
        let checkerThread = try SystemThread { checker.run() }
        threads = Mutex((writerThread, checkerThread))
    }

    /// A first call for a node that may have nothing to write: the log then watches the free space, and checks itself.
    public func begin() {
        writing.push(.begin, .urgent)
        checking.push(.begin, .urgent)
    }

    // MARK: Writing

    /// Appends records; the result is ``LogCompletion/appended(token:locations:)``. Returns false if the records were
    /// not accepted: too much data is waiting, a record is longer than the format allows, or the log has stopped.
    ///
    /// Pass `isLast: false` if more calls follow at once: the log then waits for ``finish()``, which must follow, and
    /// syncs all of them together.
    public func append(
        _ records: [LogRecord], durability: LogDurability, shard: Int, token: UInt64, isLast: Bool = true
    ) -> Bool {
        precondition(shard >= 0 && shard < options.shardCount, "shard \(shard) of \(options.shardCount)")
        var bytes = 0
        for record in records {
            guard SegmentWriter.accepts(record) else {
                logger.error(
                    "cannot append a record: too long",
                    metadata: ["head": "\(record.head.count)", "body": "\(record.body.count)"])
                return false
            }
            bytes += record.head.count + record.body.count + LogService.recordBytesExtra
        }
        guard !status.hasFailed.load(ordering: .relaxed) else { return false }
        // Live records of a segment that is being cleaned must be accepted: otherwise the segment stays.
        let extra = isCleaning ? Limits.logQueueBytesMax / 4 : 0
        return writing.push(
            .append(records, durability, shard: shard, token: token, bytes: bytes),
            durability == .durable ? .urgent : .deferred, isLast: isLast, bytes: bytes, extraBytesMax: extra)
    }

    /// Reports that a shard's event loop has become mostly idle, or is busy again. While all are idle, no record waits
    /// for ``LogOptions/syncInterval``.
    public func shardBecame(idle isIdle: Bool) {
        status.idleShards.add(isIdle ? 1 : -1, ordering: .relaxed)
    }

    /// Runs `work` on the writer's thread, before later appends are written and before later repairs delete a segment.
    /// All writes wait for it. The log repeats it while it returns a failure, and releases its reserve on a full disk.
    public func runBeforeLaterWrites(_ work: @escaping @Sendable () -> StorageError?) {
        writing.push(.run(work), .urgent)
    }

    /// Ends a series of appends or releases.
    public func finish() {
        writing.finish()
    }

    /// How long the current group of writes and its sync, or the oldest read in the data directory, have taken so far;
    /// zero if nothing waits. Waiting for free space does not count.
    public var diskWait: TimeSpan { max(MonotonicClock.now.since(status.busySince), diskWatch.longestWait) }

    /// Whether a segment is being cleaned.
    package var isCleaning: Bool { status.isCleaning.load(ordering: .relaxed) }

    /// The approximate memory use of a record, besides its bytes.
    private static let recordBytesExtra = 96

    // MARK: Reading

    /// Reads bodies; the result is ``LogCompletion/read(token:bodies:)``, in the order of the locations. Only pass
    /// locations that the log has acknowledged. Reads complete in any order, and a later
    /// ``cleaned(segment:shard:)`` does not make one fail.
    public func read(_ locations: [LogLocation], shard: Int, token: UInt64) {
        precondition(shard >= 0 && shard < options.shardCount, "shard \(shard) of \(options.shardCount)")
        reading.read(locations, shard: shard, token: token)
    }

    /// Reads all that has been written from the disk, at full speed. It reports new damage through
    /// ``LogOptions/onCorruption``, then calls `done` on a thread of the log; never, if the log closes first. Requests
    /// that arrive together, or during a pass, share the next one.
    public func check(_ done: @escaping @Sendable () -> Void) {
        checking.push(.check(done: done), .deferred)
    }

    /// When this process last finished reading the whole log, slowly or on request.
    public var lastCheck: WallTime? { status.lastCheck.withLock { $0 } }

    /// Why a part of the log or a control file cannot be checked, such as a lack of rights. The check keeps trying.
    public var checkFailure: StorageError? { status.checkFailure.withLock { $0 } }

    // MARK: Space

    /// Reports records of a segment as dead: pass the sum of their `LogFormat.accountedBytes`. This is only a hint.
    /// It decides when a segment is cleaned, never what is kept.
    public func release(segment: UInt32, bytes: UInt32, isLast: Bool = true) {
        writing.push(.release(segment: segment, bytes: Int(bytes)), .background, isLast: isLast)
    }

    /// A shard's answer to ``LogCompletion/clean(segment:records:)``: the live records of that part are durable
    /// elsewhere, or were appended before this call. Answer exactly once for each part.
    public func cleaned(segment: UInt32, shard: Int) {
        writing.push(.cleaned(segment: segment, shard: shard), .urgent)
    }

    /// Every slot with lost data in a damaged segment has been merged again. The log moves the readable records and
    /// deletes the file, so that the next start finds no damage.
    ///
    /// `parts` counts the segment's corruptions that the caller has received. If another is on its way, the file stays.
    public func repaired(segment: UInt32, parts: Int = .max) {
        writing.push(.repaired(segment: segment, parts: parts), .urgent)
    }

    /// Whether the disk is too full for new messages.
    public var isDiskFull: Bool { status.isDiskFull.load(ordering: .relaxed) }

    /// The disk at the latest look, and the free bytes below which it counts as full.
    public var space: (disk: DiskSpace, freeBytesMin: Int)? { status.space.withLock { $0 } }

    /// The size of the log's segments.
    public var bytesOnDisk: Int { status.bytesOnDisk.load(ordering: .relaxed) }

    /// The number of bytes written to segments since the start, including deleted segments.
    public var bytesWritten: UInt64 { status.bytesWritten.load(ordering: .relaxed) }

    /// The log position up to which all records are on stable storage. It rises with each record and never falls, not
    /// even after cleaning, a torn end or a restart.
    public var durablePosition: UInt64 { status.durableLSN.load(ordering: .relaxed) }

    // MARK: Keys

    /// Throws if the log of a data directory needs a key that `keyring` lacks. It waits for the disk, changes nothing
    /// and takes no lock.
    public static func check(
        _ keyring: Keyring?, opens dataDirectory: String, files: any FileSystem = SystemFiles()
    ) throws(StorageError) {
        let path = DataDirectory.logPath(in: dataDirectory)
        _ = try LogRecovery.keys(of: try LogRecovery.names(in: path, files), in: path, keyring, files)
    }

    /// Replaces the master keys. Later appends use the active one, and the cleaner rewrites all other segments.
    /// - Parameter keyring: the new keys.
    /// - Throws: ``StorageError/keyInUse(_:)``. The log then keeps its keys.
    public func use(_ keyring: Keyring) throws(StorageError) {
        try keys.replace(with: keyring)
        writing.push(.keysChanged, .urgent)
    }

    /// The keys that the log needs, each once, the active one first. `nil` stands for plain segments.
    public var keysInUse: [MasterKey.ID?] { keys.inUse }

    // MARK: Shutdown

    /// Writes and syncs all appended records, seals the segment and ends the threads. Blocks; a second call does
    /// nothing.
    public func close() {
        guard let (writer, checker) = threads.withLock({ $0.take() }) else { return }
        checking.close()
        writing.close()
        writer.join()
        checker.join()
        reading.close()
    }
}
