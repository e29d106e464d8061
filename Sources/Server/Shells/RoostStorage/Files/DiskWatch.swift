import RoostCore
import Synchronization

/// The calls that wait for the disk at this moment. A thread that hangs cannot report it, so another one asks here.
public final class DiskWatch: Sendable {
    /// When each call began. There is at most one for each thread.
    private let calls = Mutex<[Instant]>([])

    /// How long the oldest call has taken so far; zero without any.
    public var longestWait: TimeSpan { MonotonicClock.now.since(calls.withLock { $0.min() } ?? .distantFuture) }

    /// Runs a call that a sound disk answers within a moment.
    public func timing<Value, Failure: Error>(_ call: () throws(Failure) -> Value) throws(Failure) -> Value {
        let begun: Instant = MonotonicClock.now
        calls.withLock { $0.append(begun) }
        defer {
            calls.withLock { calls in
                if let place = calls.firstIndex(of: begun) { calls.remove(at: place) }
            }
        }
        return try call()
    }
}

/// A file system whose reads a ``DiskWatch`` times. The sync of a large file may take long, so writers time themselves.
struct TimedFiles: FileSystem {
    let base: any FileSystem
    let watch: DiskWatch

    func open(_ path: String, _ mode: OpenMode) throws(StorageError) -> OpenFile {
        try watch.timing { () throws(StorageError) in try base.open(path, mode) }
    }

    func read(_ file: OpenFile, at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(StorageError) -> Int
    {
        try watch.timing { () throws(StorageError) in try base.read(file, at: offset, into: buffer) }
    }

    func cache(_ file: OpenFile, _ range: Range<Int>) throws(StorageError) -> Bool {
        try watch.timing { () throws(StorageError) in try base.cache(file, range) }
    }

    func write(_ file: OpenFile, at offset: Int, _ bytes: UnsafeRawBufferPointer) throws(StorageError) {
        try base.write(file, at: offset, bytes)
    }

    func names(in directory: String) throws(StorageError) -> [String] { try base.names(in: directory) }
    func exists(_ path: String) -> Bool { base.exists(path) }
    func makeDirectory(_ path: String) throws(StorageError) { try base.makeDirectory(path) }
    func close(_ file: OpenFile) { base.close(file) }
    func size(of file: OpenFile) throws(StorageError) -> Int { try base.size(of: file) }
    func syncData(_ file: OpenFile) throws(StorageError) { try base.syncData(file) }
    func syncDirectory(_ path: String) throws(StorageError) { try base.syncDirectory(path) }
    func truncate(_ file: OpenFile, to bytes: Int) throws(StorageError) { try base.truncate(file, to: bytes) }
    func delete(_ path: String) throws(StorageError) { try base.delete(path) }
    func rename(_ path: String, to target: String) throws(StorageError) { try base.rename(path, to: target) }
    func link(_ path: String, to target: String) throws(StorageError) { try base.link(path, to: target) }
    func reserve(_ file: OpenFile, bytes: Int) throws(StorageError) { try base.reserve(file, bytes: bytes) }
    func space(at path: String) throws(StorageError) -> DiskSpace { try base.space(at: path) }
}
