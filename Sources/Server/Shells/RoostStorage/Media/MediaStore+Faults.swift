import Glibc
import RoostCore
import RoostFiles
import RoostMedia
import Synchronization

/// What the checks of a node's files have found.
public struct MediaHealth: Equatable, Sendable {
    /// When a pass last read all files.
    public let checkedAt: WallTime?
    /// Why the current or the last pass has left something unread.
    public let checkFailure: StorageError?
    /// Damaged or missing files that are neither repaired nor recorded as lost.
    public let filesInRepair: Int
    /// Whether files move to an object store, where no pass reads them.
    public let filesMove: Bool
}

/// Damaged and missing files. The calls that wait do nothing once their task is cancelled.
extension MediaStore {
    /// The result of ``examine(_:at:fromDisk:)``.
    public enum Examination: Sendable {
        /// The faults are up to date. The listing is `nil` if the file has no record.
        case done(MediaListing?)
        /// A read has failed for a reason that may pass, such as a lack of rights.
        case failed
    }

    /// For operators.
    public var health: MediaHealth {
        MediaHealth(
            checkedAt: shelf.checkedAt.withLock { $0 }, checkFailure: shelf.checkFailure.withLock { $0 },
            filesInRepair: withFaults { $0.inRepairCount }, filesMove: shelf.filesMove)
    }

    /// Reads the faults, or takes those that are due. Keep `body` short.
    public func withFaults<Result: Sendable>(_ body: (inout FileFaults) -> Result) -> Result { shelf.withFaults(body) }

    /// What is wrong with a file, as far as that is known.
    public func fault(of file: FileID) -> FileFaults.Fault? { shelf.fault(of: file) }

    /// Somebody has read wrong bytes of a file: it is examined before all others.
    public func suspect(_ file: FileID) { shelf.noteRead(of: file, isSuspect: true) }

    /// The places of a file's bytes and of its record.
    public func paths(of file: FileID) -> [String] {
        [shelf.folder.path(of: file), shelf.folder.recordPath(of: file)]
    }

    /// Reads all that the disk has of a file, and notes what is wrong.
    /// - Parameters:
    ///   - file: the file.
    ///   - pace: sets the rest after each step.
    ///   - fromDisk: whether to read past the system's cache.
    /// - Returns: whether all was read.
    public func examine(_ file: FileID, at pace: inout CheckPace, fromDisk: Bool = true) async -> Examination {
        let inspector = FileInspector(shelf: shelf, file: file)
        let found: Examination? = await step(on: writer(of: file), at: &pace) { () throws(MediaRefusal) in
            .done(try inspector.inspect(isCheck: true))
        }
        if case .done(nil) = found, shelf.isListed(file) { return await rebuildRecord(of: file, at: &pace) }
        guard case .done(let listing?) = found, listing.hasBytes else { return found ?? .failed }
        var damaged: Set<Int> = []
        for part in 0..<listing.record.partCount {
            let bytes: Int = listing.record.range(ofPart: part).count
            let isWhole: Bool? = await step(on: checker, reading: bytes, at: &pace) { () throws(MediaRefusal) in
                try inspector.shelf.isWhole(part, of: listing, dropsCache: fromDisk && part == 0)
            }
            guard let isWhole else { return .failed }
            if !isWhole { damaged.insert(part) }
        }
        guard !damaged.isEmpty || fault(of: file) != nil else { return .done(listing) }
        let isJudged: Bool = await change(file) { [damaged] inspector throws(MediaRefusal) in
            try inspector.judge(damaged: damaged)
        }
        return isJudged ? .done(listing) : .failed
    }

    /// Whole bytes and the listed holds make a record again.
    private func rebuildRecord(of file: FileID, at pace: inout CheckPace) async -> Examination {
        let inspector = FileInspector(shelf: shelf, file: file)
        var (length, digests, last): (Int, [UInt8], Int) = (0, [], 0)
        repeat {
            let range: Range<Int> = length..<length + FileID.partBytes
            let part: (Int, [UInt8])? = await step(on: checker, reading: last, at: &pace) { () throws(MediaRefusal) in
                let bytes: [UInt8] = try inspector.shelf.read(range, of: file) ?? []
                return (bytes.count, bytes.isEmpty ? [] : SHA256.hash(bytes))
            }
            guard let (count, digest) = part else { return .failed }
            (length, last) = (length + count, count)
            digests += digest
        } while last == FileID.partBytes
        let bare = StoredFile(length: length, digests: digests, holds: [])
        guard bare.isRecord(of: file) else { return .done(nil) }
        return await step(on: writer(of: file), at: &pace) { () throws(MediaRefusal) in
            Examination.done(try inspector.rebuild(from: bare))
        } ?? .failed
    }

    /// A record that has only the holds in the list of files; `nil` if the list does not ask for the file.
    public func listedHolds(of file: FileID) -> StoredFile? { shelf.isListed(file) ? shelf.list?.holds(of: file) : nil }

    /// Renews or deletes a picture without a record, by holds that were compared with their profiles and groups.
    /// Returns false after a failure.
    public func settle(_ holds: StoredFile, of file: FileID) async -> Bool {
        await change(file) { inspector throws(MediaRefusal) in try inspector.settle(holds) }
    }

    /// The object store has the bytes of a file that are not on this disk, or lacks them.
    public func noteObject(of file: FileID, isThere: Bool) async {
        await change(file) { inspector throws(MediaRefusal) in try inspector.noteObject(isThere: isThere) }
    }

    /// The loss of a file is recorded: readers learn that it is gone. What is left of it stays on the disk.
    public func markLost(_ file: FileID) async {
        await change(file) { inspector throws(MediaRefusal) in inspector.markLost() }
    }

    /// Deletes what is left of a file, if it is still lost.
    public func deleteLost(_ file: FileID) async {
        await change(file) { inspector throws(MediaRefusal) in
            if inspector.shelf.fault(of: file)?.isLost == true { try inspector.delete() }
        }
    }

    @discardableResult
    private func change(_ file: FileID, _ body: @escaping @Sendable (FileInspector) throws(MediaRefusal) -> Void) async
        -> Bool
    {
        let inspector = FileInspector(shelf: shelf, file: file)
        var pace = CheckPace.brisk
        let isDone: Bool? = await step(on: writer(of: file), at: &pace) { () throws(MediaRefusal) in
            try body(inspector)
            return true
        }
        return isDone == true
    }

    /// Runs `body` on a thread of the store, and then rests. Returns `nil` after a failure, which is logged.
    @discardableResult
    func step<Worker, Value: Sendable>(
        on thread: MediaThread<Worker>, reading bytes: Int = 0, at pace: inout CheckPace,
        _ body: @escaping @Sendable () throws(MediaRefusal) -> Value
    ) async -> Value? {
        let done: (value: Value?, work: TimeSpan)? = await thread.resultWhenFree { _ in
            let before = Instant(clock: CLOCK_THREAD_CPUTIME_ID)
            let value: Value?
            do throws(MediaRefusal) {
                value = try body()
            } catch {
                value = nil
            }
            return (value, Instant(clock: CLOCK_THREAD_CPUTIME_ID).since(before))
        }
        guard let (value, work) = done else { return nil }
        let rest: TimeSpan = pace.rest(afterReading: bytes, work: work, now: MonotonicClock.now)
        return await Task.rest(for: .nanoseconds(rest.nanoseconds)) ? value : nil
    }
}
