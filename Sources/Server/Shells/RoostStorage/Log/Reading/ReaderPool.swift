import Logging
import RoostCore
import RoostLog
import RoostServerCore
import Synchronization

/// The threads that read the log, so that neither the event loops nor group commit wait for disk reads. Small reads
/// have threads of their own, because a person usually waits for them. Reads complete in any order.
final class ReaderPool: Sendable {
    private enum Job: Sendable {
        case read([LogLocation], LogReader.Snapshot, shard: Int, token: UInt64)
        case clean(SegmentState, from: Int, bytes: Int)
    }

    /// A read of at most this many records is small.
    private static let smallReadMax = 4
    /// The most small reads that share one delivery.
    private static let smallBatchMax = 16
    /// Beyond this many, failures are forgotten and may be logged again.
    private static let failuresMax = 65_536

    let reader: LogReader
    let reporter: DamageReporter
    let log: CommandQueue<LogCommand>
    /// Whether a failed read has asked for a pass that has not begun yet.
    let isCheckAsked = Atomic(false)
    private let checker: CommandQueue<LogChecker.Request>
    private let small: PoolQueue<Job>
    private let bulk: PoolQueue<Job>
    private let options: LogOptions
    private let logger: Logger
    private let deliver: @Sendable (Int, [LogCompletion]) -> Void
    private let queuedLocations = Atomic(0)
    private let logged = Mutex<Set<BlockCache.Key>>([])
    private let threads = Mutex<[SystemThread]>([])

    init(
        log: CommandQueue<LogCommand>, checker: CommandQueue<LogChecker.Request>, reader: LogReader,
        segments: [SegmentState], options: LogOptions, logger: Logger,
        deliver: @escaping @Sendable (Int, [LogCompletion]) -> Void
    ) {
        precondition(options.readersPerLane > 0, "a log needs readers, not \(options.readersPerLane)")
        self.log = log
        self.checker = checker
        self.reader = reader
        self.options = options
        self.logger = logger
        self.deliver = deliver
        reporter = DamageReporter(reader: reader, segments: segments, log: log, options: options)
        small = PoolQueue(threads: options.readersPerLane, batchMax: ReaderPool.smallBatchMax)
        bulk = PoolQueue(threads: options.readersPerLane, batchMax: 1)
    }

    func start() throws(StorageError) {
        for queue in [small, bulk] {
            for _ in 0..<options.readersPerLane {
                let thread = try SystemThread { [self] in
                    while let jobs = queue.take() { carryOut(jobs) }
                }
                threads.withLock { $0.append(thread) }
            }
        }
    }

    /// Answers the queued reads and ends the threads. Blocks.
    func close() {
        small.close()
        bulk.close()
        for thread in threads.withLock({ exchange(&$0, with: []) }) { thread.join() }
        reader.close()
    }

    /// Queues a read. If too many wait, it answers at once, without bodies. Small reads have a quarter more room.
    func read(_ locations: [LogLocation], shard: Int, token: UInt64) {
        let isSmall = locations.count <= ReaderPool.smallReadMax
        let limit = Limits.logReadsQueuedMax + (isSmall ? Limits.logReadsQueuedMax / 4 : 0)
        let fits = queuedLocations.add(locations.count, ordering: .relaxed).newValue <= limit
        if fits, (isSmall ? small : bulk).push(.read(locations, reader.snapshot, shard: shard, token: token)) { return }
        queuedLocations.subtract(locations.count, ordering: .relaxed)
        deliver(shard, [.read(token: token, bodies: Array(repeating: nil, count: locations.count))])
    }

    /// Queues the offer of a part of a segment to the shards.
    func offer(_ state: SegmentState, from offset: Int, bytes: Int) {
        _ = bulk.push(.clean(state, from: offset, bytes: bytes))
    }

    private func carryOut(_ jobs: [Job]) {
        var completions = [[LogCompletion]](repeating: [], count: options.shardCount)
        for job in jobs {
            switch job {
            case .read(let locations, let snapshot, let shard, let token):
                completions[shard].append(.read(token: token, bodies: locations.map { body(at: $0, in: snapshot) }))
                queuedLocations.subtract(locations.count, ordering: .relaxed)
            case .clean(let state, let offset, let bytes):
                clean(state, from: offset, bytes: bytes)
            }
        }
        for shard in completions.indices where !completions[shard].isEmpty { deliver(shard, completions[shard]) }
    }

    private func body(at location: LogLocation, in snapshot: LogReader.Snapshot) -> [UInt8]? {
        do throws(StorageError) {
            return try reader.body(at: location, in: snapshot)
        } catch {
            let block = BlockCache.Key(segment: location.segment, offset: location.blockOffset)
            logged.withLock { logged in
                if logged.count >= ReaderPool.failuresMax { logged.removeAll() }
                guard logged.insert(block).inserted else { return }
                logger.error("a record cannot be read", metadata: ["location": "\(location)", "error": "\(error)"])
            }
            report(error, offset: Int(location.blockOffset))
            return nil
        }
    }

    // MARK: Cleaning

    /// Offers the next part of a segment to the shards. The writer thread is told first, so that it knows which shards
    /// to wait for.
    private func clean(_ state: SegmentState, from offset: Int, bytes: Int) {
        let name = state.name
        do throws(StorageError) {
            let part = try reader.withFile(of: name.number, in: reader.snapshot) { file throws(StorageError) in
                try CleaningPart(of: file, state, from: offset, bytes: bytes)
            }
            var shares = Array(repeating: [StoredRecord](), count: options.shardCount)
            for record in part.records {
                guard !LogFormat.isOfManySlots(kind: record.kind) else {
                    for shard in shares.indices { shares[shard].append(record) }
                    continue
                }
                shares[record.slot.shard(of: options.shardCount)].append(record)
            }
            let shards = shares.indices.filter { !shares[$0].isEmpty }
            log.push(.offered(segment: name.number, to: shards, next: part.next), .urgent)
            for shard in shards {
                deliver(shard, [.clean(segment: name.number, records: shares[shard])])
            }
        } catch {
            logger.error("cannot clean a segment", metadata: ["segment": "\(name)", "error": "\(error)"])
            report(error, offset: nil)
            log.push(.notOffered(segment: name.number), .urgent)
        }
    }

    // MARK: Damage

    /// Finds the slots affected by damage that is discovered while the node runs. A deleted segment has none.
    private func report(_ failure: StorageError, offset: Int?) {
        if case .system = failure, !isCheckAsked.exchange(true, ordering: .relaxed) { checker.push(.hurry, .urgent) }
        guard case .log(let name, let reason) = failure else { return }
        if case .noSuchRecord = reason { return }
        do throws(StorageError) {
            try reporter.examine(name.number, unreadableAt: offset)
        } catch {
            // The next read tries again.
            logger.debug("cannot examine a segment", metadata: ["segment": "\(name)", "error": "\(error)"])
        }
    }
}
