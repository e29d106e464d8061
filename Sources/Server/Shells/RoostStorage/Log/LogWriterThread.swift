import Glibc
import Logging
import RoostCore
import RoostLog
import RoostServerCore
import Synchronization

/// The thread that writes the log. Everything that arrives during one sync and the pause after it forms the next group:
/// one set of blocks, one sync, and one delivery of results to each shard.
final class LogWriterThread {
    let files: any FileSystem
    let options: LogOptions
    let logger: Logger
    let status: LogStatus
    let keys: LogKeys
    let reading: ReaderPool
    private let directory: String
    private let node: NodeID
    private let queue: CommandQueue<LogCommand>
    private let deliver: @Sendable (Int, [LogCompletion]) -> Void
    private var completions: [[LogCompletion]]
    private var segment: SegmentWriter
    private var file: OpenFile
    var table: SegmentTable
    var cleaner = LogCleaner()
    /// The bytes that the log had written when the cleaner began its current segment.
    var writtenBeforeCleaning: UInt64 = 0
    /// Whether the cleaner has finished a segment since it last found nothing to clean.
    var hasCleaned = false
    /// Until then people are talking. Lazy records show that, because the cleaner's own are durable.
    private(set) var quietAt: Instant = .zero
    var isCleanerDue = false
    var nextCleanerLook = Instant.zero
    var nextReview = Instant.zero
    /// It is sealed after the group's answers, so that the shards know its records before they hear of the damage.
    var damagedOpenSegment: UInt32?
    /// The earliest time to seal the open segment although it is not full.
    var nextSeal = Instant.zero
    /// When to check again whether that pays off; never, if it does not.
    var nextSealLook = Instant.distantFuture
    /// Cleaned segments, deleted once everything written so far is synced.
    var deletions: [UInt32] = []
    private let list: SegmentList
    private let lengths: LogLengthsWriter
    let dataDirectory: String
    /// Segments whose files were missing at the start, and whose data is not restored yet.
    var lost: [UInt32]
    /// Whether the list of segments must be written again.
    var isListDue = false
    private var reserve: SpaceReserve
    /// The reserved space for a start on a full disk. A running log never releases it.
    private var startReserve: SpaceReserve
    private var nextSpaceLook = Instant.zero
    private var reportedDiskFull = false
    private var nextSlowSyncWarning = Instant.zero
    private var nextFullDiskWarning = Instant.zero
    /// Whether a first command has arrived. Before that, the receivers of unsolicited results may not exist yet.
    private var hasBegun = false
    /// When the oldest unsynced bytes were written.
    private var unsyncedSince: Instant?
    private var pacer: SyncPacer

    /// Pending bytes are written when they reach this size, which limits the memory for a large group.
    private static let writeBytes = 1024 * 1024
    private static let quietSpan: TimeSpan = .milliseconds(100)
    private static let spaceLookInterval = TimeSpan.seconds(1)
    /// A longer sync is logged, but at most once per `warningInterval`.
    private static let syncSpanUsual = TimeSpan.milliseconds(250)
    private static let warningInterval = TimeSpan.seconds(10)
    private static let retryPauseMicroseconds: UInt32 = 100_000

    init(
        _ data: DataDirectory, recovered: RecoveredLog, options: LogOptions, logger: Logger, status: LogStatus,
        keys: LogKeys, queue: CommandQueue<LogCommand>, reading: ReaderPool,
        deliver: @escaping @Sendable (Int, [LogCompletion]) -> Void
    ) throws(StorageError) {
        directory = data.logPath
        dataDirectory = data.path
        node = data.nodeID
        files = data.files
        startReserve = SpaceReserve(directory: dataDirectory, bytes: DataDirectory.startReserveBytes, files: files)
        self.options = options
        self.logger = logger
        self.status = status
        self.keys = keys
        self.queue = queue
        self.reading = reading
        self.deliver = deliver
        completions = Array(repeating: [], count: options.shardCount)
        pacer = SyncPacer(interval: options.syncInterval)
        table = SegmentTable(states: recovered.segments)
        list = SegmentList(directory: directory, files: files)
        lengths = LogLengthsWriter(directory: dataDirectory, files: files) { error in
            logger.warning("cannot note the lengths of the log", metadata: ["error": "\(error)"])
        }
        lost = recovered.lost
        reserve = SpaceReserve(directory: directory, bytes: options.reservedBytes, files: files)
        segment = LogWriterThread.newSegment(recovered.nextNumber, firstLSN: recovered.nextLSN, node: node, keys: keys)
        file = try files.open(directory + "/" + segment.header.name.fileName, .create)
        status.bytesOnDisk.store(table.fileBytes, ordering: .relaxed)
        try beginSegment()
        try delete(recovered.obsoleteFiles)
        lookAtSpace(now: MonotonicClock.now)
    }

    private func delete(_ paths: [String]) throws(StorageError) {
        guard !paths.isEmpty else { return }
        for path in paths { try files.deleteIfPresent(path) }
        try files.syncDirectory(directory)
    }

    // MARK: The loop

    func run() {
        var commands: [LogCommand] = []
        do throws(StorageError) {
            while queue.take(into: &commands, until: nextDeadline, gatheringUntil: nextGroup) {
                try execute(commands)
                commands.removeAll(keepingCapacity: true)
            }
            try finish()
        } catch {
            fail(error)
        }
    }

    private var nextGroup: Instant {
        status.idleShards.load(ordering: .relaxed) < options.shardCount ? pacer.nextGroup : .zero
    }

    private var nextDeadline: Instant {
        guard hasBegun else { return .distantFuture }
        // Other programs fill the disk too, so an idle log also looks at the space.
        var deadline = min(cleaner.nextDeadline, nextSealLook, nextSpaceLook)
        if let unsyncedSince { deadline = min(deadline, unsyncedSince + options.lazySyncDelay) }
        if isCleanerDue, cleaner.isIdle { deadline = min(deadline, nextCleanerLook) }
        return deadline
    }

    private func execute(_ commands: [LogCommand]) throws(StorageError) {
        hasBegun = true
        let now = MonotonicClock.now
        status.busySince = now
        defer { status.busySince = .distantFuture }
        var durableAppends = 0
        var releasedBytes = 0
        for command in commands {
            if case .append(let records, let durability, let shard, let token, let bytes) = command {
                try append(records, shard: shard, token: token)
                releasedBytes += bytes
                if durability == .durable { durableAppends += 1 } else { quietAt = now + LogWriterThread.quietSpan }
            } else {
                try carryOut(command, now: now)
            }
        }
        segment.finishBlock()
        try write(now: now)
        reading.reader.extend(newest, to: extent)
        if durableAppends > 0, unsyncedSince != nil { pacer.synced(appends: durableAppends, begun: now) }
        let isOverdue = unsyncedSince.map { now >= $0 + options.lazySyncDelay } ?? false
        if durableAppends > 0 || isOverdue || !deletions.isEmpty { try sync() }
        answer()
        if releasedBytes > 0 { queue.release(bytes: releasedBytes) }
        if damagedOpenSegment.take() == newest { try roll() }
        try deleteEmptied()
        if isListDue { try writeList() }
        if now >= nextSpaceLook { lookAtSpace(now: now) }
        reportDiskFull()
        try clean(now: now)
    }

    private func append(_ records: [LogRecord], shard: Int, token: UInt64) throws(StorageError) {
        var locations: [LogLocation] = []
        locations.reserveCapacity(records.count)
        for record in records {
            if segment.length + segment.openBlockBytes >= options.segmentBytesMax { try roll() }
            locations.append(segment.append(record))
            if segment.pendingBytes >= LogWriterThread.writeBytes { try write(now: MonotonicClock.now) }
        }
        completions[shard].append(.appended(token: token, locations: locations))
    }

    private func answer() {
        for shard in completions.indices where !completions[shard].isEmpty {
            let answers = completions[shard]
            completions[shard] = []
            completions[shard].reserveCapacity(answers.count)
            deliver(shard, answers)
        }
    }

    // MARK: Writing to disk

    private func write(now: Instant) throws(StorageError) {
        guard segment.pendingBytes > 0 else { return }
        try waitingForSpace { () throws(StorageError) in
            try segment.withPendingBytes { bytes throws(StorageError) in
                try files.write(file, at: segment.writtenBytes, bytes)
            }
        }
        status.bytesOnDisk.add(segment.pendingBytes, ordering: .relaxed)
        status.bytesWritten.add(UInt64(segment.pendingBytes), ordering: .relaxed)
        segment.pendingWritten()
        if unsyncedSince == nil { unsyncedSince = now }
    }

    /// Retries `body` while the disk is full. Accepted records must be written, and none is acknowledged before that.
    func waitingForSpace<Result>(
        _ body: () throws(StorageError) -> Result
    ) throws(StorageError) -> Result {
        while true {
            do throws(StorageError) {
                return try body()
            } catch .noSpace(let path) {
                setDiskFull(true)
                if try reserve.release() { continue }
                if !hasBegun, try startReserve.release() { continue }
                guard hasBegun, !queue.hasClosed else { throw .noSpace(path: path) }
                reportDiskFull()
                reportWaiting(path)
                usleep(LogWriterThread.retryPauseMicroseconds)
                // A full disk does not hang: it has answered.
                status.busySince = MonotonicClock.now
            }
        }
    }

    /// Repeats `work` until it succeeds. After another failure than a full disk, the wait counts as a disk that hangs.
    func insist(on work: () -> StorageError?) throws(StorageError) {
        try waitingForSpace { () throws(StorageError) in
            while let failure = work() {
                if case .noSpace = failure { throw failure }
                guard !queue.hasClosed else { throw failure }
                usleep(LogWriterThread.retryPauseMicroseconds)
            }
        }
    }

    /// Logged only now and then, because the node's own log may be on the same disk.
    private func reportWaiting(_ path: String) {
        let now = MonotonicClock.now
        guard now >= nextFullDiskWarning else { return }
        nextFullDiskWarning = now + LogWriterThread.warningInterval
        logger.error("the disk is full: writes wait for free space", metadata: ["path": "\(path)"])
    }

    private func sync() throws(StorageError) {
        guard unsyncedSince != nil else { return }
        let begun = MonotonicClock.now
        try files.syncData(file)
        unsyncedSince = nil
        reportSlowSync(begun: begun)
        // All appended records have been written by now.
        table.update(newest) { $0.extent = extent }
        if let open = table[newest] {
            lengths.write(open: LogLengths.Entry(open), position: segment.nextLSN)
        }
        status.durableLSN.store(segment.nextLSN, ordering: .relaxed)
    }

    /// A slow sync delays every sender, so the node's log should explain it.
    private func reportSlowSync(begun: Instant) {
        let now = MonotonicClock.now
        let span = now.since(begun)
        options.onSync(span)
        guard span > LogWriterThread.syncSpanUsual, now >= nextSlowSyncWarning else { return }
        nextSlowSyncWarning = now + LogWriterThread.warningInterval
        logger.warning(
            "a slow disk sync delayed all messages",
            metadata: ["milliseconds": "\(span.nanoseconds / 1_000_000)"])
    }

    // MARK: Segments

    private static func newSegment(_ number: UInt32, firstLSN: UInt64, node: NodeID, keys: LogKeys) -> SegmentWriter {
        var random = SystemRandomNumberGenerator()
        let id = UniqueID.random(using: &random)
        let key = keys.take(for: SegmentName(number: number, id: id))
        let header = SegmentHeader(number: number, id: id, node: node, firstLSN: firstLSN, key: key?.id)
        return SegmentWriter(header: header, encryption: key?.encryption)
    }

    /// Writes a new segment's header and its directory entry to stable storage.
    private func beginSegment() throws(StorageError) {
        try write(now: MonotonicClock.now)
        try sync()
        try files.syncDirectory(directory)
        let state = SegmentState(
            name: segment.header.name, key: segment.key, extent: extent, begun: options.wallTime(), isOpen: true)
        table.append(state)
        try writeList()
        // The owners of a slot get the same records. Without jitter they would all clean at the same moment.
        let jitter = TimeSpan(nanoseconds: .random(in: 0...options.sealPause.nanoseconds / 2))
        nextSeal = MonotonicClock.now + options.sealPause + jitter
        reading.reader.add(state)
    }

    /// Writes both lists of segments, without those that are about to be deleted. On a full disk it retries later.
    private func writeList(without gone: [UInt32] = []) throws(StorageError) {
        let all: [LogLengths.Entry] = lost.map(LogLengths.Entry.init(lost:)) + table.states.map { LogLengths.Entry($0) }
        let kept: [LogLengths.Entry] = all.filter { !gone.contains($0.name.number) }
        if let open = all.last { lengths.write(kept, open: open, position: status.durableLSN.load(ordering: .relaxed)) }
        do throws(StorageError) {
            try DataDirectory.makeLogFolder(in: dataDirectory, files)
            try list.write(kept.map(\.name.number))
            isListDue = false
        } catch .noSpace {
            isListDue = true
        }
    }

    func roll() throws(StorageError) {
        try seal()
        segment = LogWriterThread.newSegment(newest + 1, firstLSN: segment.nextLSN, node: node, keys: keys)
        let path = directory + "/" + segment.header.name.fileName
        file = try waitingForSpace { () throws(StorageError) in
            try DataDirectory.makeLogFolder(in: dataDirectory, files)
            return try files.open(path, .create)
        }
        try beginSegment()
        isCleanerDue = true
    }

    private func seal() throws(StorageError) {
        segment.seal()
        try write(now: MonotonicClock.now)
        try sync()
        files.close(file)
        reading.reader.extend(newest, to: extent)
        table.update(segment.header.number) {
            $0.isOpen = false
            $0.accountedBytes = segment.accountedBytes
        }
    }

    /// Seals the last segment, so that the next start reads only footers. An empty segment stays, because it may be the
    /// only one that records the log's position. In a log without any record, it is deleted.
    private func finish() throws(StorageError) {
        if segment.nextLSN > SegmentWriter.firstLSN {
            try seal()
        } else {
            files.close(file)
            try writeList(without: [newest])
            try delete([file.path])
        }
        _ = try reserve.release()
    }

    private func deleteEmptied() throws(StorageError) {
        guard !deletions.isEmpty else { return }
        try writeList(without: deletions)
        var released: [MasterKey.ID?] = []
        for number in deletions {
            guard let state = table[number] else { continue }
            try reading.reader.remove(number)
            try files.deleteIfPresent(directory + "/" + state.name.fileName)
            status.bytesOnDisk.subtract(state.extent.bytes, ordering: .relaxed)
            table.remove(number)
            released.append(state.key?.id)
            logger.debug("deleted a segment", metadata: ["segment": "\(number)", "bytes": "\(state.extent.bytes)"])
        }
        deletions.removeAll()
        try files.syncDirectory(directory)
        for id in released {
            keys.release(id)
            guard !keys.inUse.contains(id) else { continue }
            logger.notice(id.map { "the log no longer needs key \($0)" } ?? "the whole log is encrypted now")
        }
    }

    /// The number of the open segment.
    var newest: UInt32 { segment.header.number }

    /// What the open segment has, once everything is written.
    private var extent: SegmentExtent { SegmentExtent(bytes: segment.writtenBytes, records: segment.records) }

    /// The master key of the open segment.
    var newestKey: MasterKey.ID? { segment.header.key }

    /// The usage of the open segment.
    var openUsage: CleanerPolicy.Usage {
        .init(segment: newest, accountedBytes: segment.accountedBytes, deadBytes: table[newest]?.deadBytes ?? 0)
    }

    // MARK: Space

    private func lookAtSpace(now: Instant) {
        nextSpaceLook = now + LogWriterThread.spaceLookInterval
        do throws(StorageError) {
            let space = try files.space(at: directory)
            let freeBytesMin: Int = options.freeBytesMin(ofTotal: space.totalBytes)
            status.space.withLock { $0 = (space, freeBytesMin) }
            let isFull = space.freeBytes < freeBytesMin
            setDiskFull(isFull)
            if options.reservesSpace, !isFull {
                startReserve.take(space, logger)
                reserve.take(space, logger)
            }
        } catch {
            logger.warning("cannot read the free disk space", metadata: ["error": "\(error)"])
        }
    }

    private func setDiskFull(_ isFull: Bool) {
        guard status.isDiskFull.exchange(isFull, ordering: .relaxed) != isFull else { return }
        if isFull {
            logger.warning("the disk is nearly full: new messages are refused")
        } else {
            logger.notice("the disk has enough free space again: new messages are accepted")
        }
        isCleanerDue = true
    }

    /// Tells the shards when the state has changed.
    private func reportDiskFull() {
        let isFull = status.isDiskFull.load(ordering: .relaxed)
        guard isFull != reportedDiskFull else { return }
        reportedDiskFull = isFull
        for shard in completions.indices { deliver(shard, [.diskFull(isFull)]) }
    }

    // MARK: Failure

    private func fail(_ error: StorageError) {
        status.hasFailed.store(true, ordering: .relaxed)
        logger.critical("the log has failed", metadata: ["error": "\(error)"])
        guard let onFailure = options.onFailure else { _exit(74) }
        onFailure(error)
    }
}
