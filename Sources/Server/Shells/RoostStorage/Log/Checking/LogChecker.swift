import Glibc
import Logging
import RoostCore
import RoostLog
import Synchronization

/// The thread that reads the log and the control files from the disk again, to find damage while other copies exist.
final class LogChecker {
    /// What other threads ask for.
    enum Request: Sendable {
        /// Start the slow passes: reports have a receiver now.
        case begin
        /// The system has refused a read: begin the next slow pass now.
        case hurry
        /// Make a quick pass that begins after this request.
        case check(done: @Sendable () -> Void)
    }

    private enum Subject: CaseIterable {
        case segments, openSegment, controlFiles
    }

    /// The shards of a node ask at almost the same time. Requests within this time share a pass.
    static let gatherSpan = TimeSpan.milliseconds(20)
    private static let portionBytes: Int = 64 * 1024
    /// A slow pass reads this much in a second at most. Its first bytes, as many, need no pause.
    private static let bytesPerSecond: Int = 4 * 1024 * 1024
    /// A slow pass rests at least this many times as long as it has used a core.
    private static let restFactor: UInt64 = 200
    private static let glanceInterval = TimeSpan.seconds(1)
    private static let retryPause = TimeSpan.seconds(1)
    private static let warningInterval = TimeSpan.seconds(60)

    private let directory: DataDirectory
    private let reading: ReaderPool
    private let reader: LogReader
    private let reporter: DamageReporter
    private let queue: CommandQueue<Request>
    private let log: CommandQueue<LogCommand>
    private let status: LogStatus
    private let options: LogOptions
    private let logger: Logger
    /// Those who wait for the next pass.
    private var waiting: [@Sendable () -> Void] = []
    private var isQuick: Bool = false
    private var isClosed: Bool = false
    private var passBytes: Int = 0
    private var nextPass = Instant.distantFuture
    private var nextGlance = Instant.distantFuture
    private var nextWarning = Instant.zero
    private var failures: [Subject: StorageError] = [:] {
        didSet {
            let first: StorageError? = Subject.allCases.compactMap { failures[$0] }.first
            status.checkFailure.withLock { $0 = first }
        }
    }

    init(
        directory: DataDirectory, reading: ReaderPool, queue: CommandQueue<Request>, status: LogStatus,
        options: LogOptions, logger: Logger
    ) {
        self.directory = directory
        self.reading = reading
        reader = reading.reader
        reporter = reading.reporter
        log = reading.log
        self.queue = queue
        self.status = status
        self.options = options
        self.logger = logger
    }

    func run() {
        while !isClosed {
            guard !waiting.isEmpty || MonotonicClock.now >= nextPass else {
                takeRequests(until: nextPass)
                continue
            }
            let served: [@Sendable () -> Void] = exchange(&waiting, with: [])
            isQuick = !served.isEmpty
            if nextPass < .distantFuture { nextPass = MonotonicClock.now + options.checkInterval }
            reading.isCheckAsked.store(false, ordering: .relaxed)
            guard pass() else { continue }
            failures[.segments] = nil
            let now: WallTime = options.wallTime()
            status.lastCheck.withLock { $0 = now }
            for done in served { done() }
        }
    }

    /// A slow pass gives way to a quick one.
    private var isInterrupted: Bool { isClosed || !isQuick && !waiting.isEmpty }

    /// Returns whether it has read everything.
    private func pass() -> Bool {
        passBytes = 0
        healControlFiles()
        log.push(.renewLists, .urgent)
        var left: [UInt32] = reader.snapshot.keys.sorted()
        while !left.isEmpty, !isInterrupted {
            left.removeAll { number in
                let failure: StorageError? = attempt { () throws(StorageError) in
                    if !isInterrupted, try looksDamaged(number) { try reporter.examine(number) }
                }
                if let failure { failures[.segments] = failure }
                return failure == nil
            }
            if !left.isEmpty { rest(LogChecker.retryPause) }
        }
        return !isInterrupted
    }

    private func healControlFiles() {
        let failure: StorageError? = attempt { () throws(StorageError) in try directory.healControlFiles(logger) }
        // A full disk is a problem of its own.
        if case .noSpace? = failure { failures[.controlFiles] = nil } else { failures[.controlFiles] = failure }
    }

    private func looksDamaged(_ number: UInt32) throws(StorageError) -> Bool {
        guard let (segment, extent) = try reader.openAgain(number) else { return false }
        defer { segment.close() }
        segment.dropFromCache()
        do throws(StorageError) {
            _ = try segment.header()
            var next: Int? = 0
            while let offset = next, !isInterrupted {
                let before: Instant = LogChecker.processorTime
                next = try segment.walk(from: offset, bytes: LogChecker.portionBytes, of: extent.bytes) { _ in true }
                let bytes: Int = (next ?? extent.bytes) - offset
                passBytes += bytes
                let forDisk = TimeSpan(nanoseconds: UInt64(bytes * (1_000_000_000 / LogChecker.bytesPerSecond)))
                let forCore: TimeSpan = LogChecker.processorTime.since(before) * LogChecker.restFactor
                rest(isQuick || passBytes < LogChecker.bytesPerSecond ? .seconds(0) : max(forDisk, forCore))
            }
            return false
        } catch .log {
            return true
        }
    }

    private func rest(_ span: TimeSpan) {
        let end: Instant = MonotonicClock.now + span
        repeat { takeRequests(until: end) } while MonotonicClock.now < end && !isInterrupted
    }

    private func takeRequests(until deadline: Instant) {
        var requests: [Request] = []
        isClosed = !queue.take(into: &requests, until: min(deadline, nextGlance))
        let now: Instant = MonotonicClock.now
        for request in requests {
            switch request {
            case .begin: (nextPass, nextGlance) = (now + options.firstCheckDelay, now)
            case .hurry: if nextPass < .distantFuture { nextPass = min(nextPass, now + LogChecker.retryPause) }
            case .check(let done): waiting.append(done)
            }
        }
        guard now >= nextGlance, !isClosed else { return }
        nextGlance = now + LogChecker.glanceInterval
        failures[.openSegment] = attempt { () throws(StorageError) in try glanceAtOpenSegment() }
        if failures[.controlFiles] != nil || directory.lacksIdentity { healControlFiles() }
    }

    /// Writes to a removed or replaced file succeed, so that must not go on until the next pass.
    private func glanceAtOpenSegment() throws(StorageError) {
        guard let number = reader.newest, let (segment, extent) = try reader.openAgain(number) else { return }
        defer { segment.close() }
        if try segment.size() < extent.bytes { try reporter.examine(number, unreadableAt: extent.bytes - 1) }
    }

    /// Returns the failure of `body`, if there is one.
    private func attempt(_ body: () throws(StorageError) -> Void) -> StorageError? {
        do throws(StorageError) {
            try body()
            return nil
        } catch {
            guard MonotonicClock.now >= nextWarning else { return error }
            nextWarning = MonotonicClock.now + LogChecker.warningInterval
            logger.warning("cannot check the data directory for damage", metadata: ["error": "\(error)"])
            return error
        }
    }

    private static var processorTime: Instant { Instant(clock: CLOCK_THREAD_CPUTIME_ID) }
}
