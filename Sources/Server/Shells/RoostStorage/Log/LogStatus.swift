import RoostCore
import Synchronization

/// The log's status, readable from any thread without waiting.
final class LogStatus: Sendable {
    let isDiskFull = Atomic(false)
    let space = Mutex<(disk: DiskSpace, freeBytesMin: Int)?>(nil)
    let bytesOnDisk = Atomic(0)
    /// All bytes that this process has written to segments, including deleted ones.
    let bytesWritten = Atomic<UInt64>(0)
    /// The sequence number after the last record on stable storage.
    let durableLSN = Atomic<UInt64>(0)
    /// When the last complete pass of the ``LogChecker`` ended.
    let lastCheck = Mutex<WallTime?>(nil)
    /// What keeps the ``LogChecker`` from reading everything.
    let checkFailure = Mutex<StorageError?>(nil)
    let hasFailed = Atomic(false)
    /// Whether shards are asked to append the live records of a segment again.
    let isCleaning = Atomic(false)
    /// The shards whose event loops are mostly idle.
    let idleShards = Atomic(0)
    private let busySinceNanoseconds = Atomic(Instant.distantFuture.nanoseconds)

    /// When the writer began its current group; the distant future while it waits for commands.
    var busySince: Instant {
        get { Instant(nanoseconds: busySinceNanoseconds.load(ordering: .relaxed)) }
        set { busySinceNanoseconds.store(newValue.nanoseconds, ordering: .relaxed) }
    }
}
