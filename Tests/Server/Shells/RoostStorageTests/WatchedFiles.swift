import Foundation
import RoostStorage
import Testing

/// The real file system with instrumentation. It knows what is on stable storage, and can delay calls or let them fail.
final class WatchedFiles: FileSystem, @unchecked Sendable {
    // `@unchecked`: all members are protected by `condition`.

    enum Event: Equatable, Sendable {
        case wrote(String, Range<Int>)
        case synced(String)
        case syncedDirectory
        case deleted(String)

        var kind: String {
            switch self {
            case .wrote: "wrote"
            case .synced: "synced"
            case .deleted: "deleted"
            case .syncedDirectory: "synced directory"
            }
        }
    }

    private let system = SystemFiles()
    private let condition = NSCondition()
    private var log: [Event] = []
    private var syncedBytes: [String: Int] = [:]
    private var lengths: [String: Int] = [:]
    private var isHoldingSyncs = false
    private var waitingSyncs = 0
    private var failingSync: StorageError?
    private var isOutOfSpace = false
    private var isOutOfSpaceUntilDeleted: String?
    private var fakeSpace: DiskSpace?
    private var bytesRead = 0
    private var heldPath: String?
    private var badByte: (path: String, offset: Int, code: Int32)?
    private var waitingReads = 0
    private var hasLinks = true
    private var openFiles: Set<OpenFile> = []

    // MARK: Calls for tests

    var events: [Event] { locked { log } }

    /// Returns the number of bytes read since the last call.
    func takeBytesRead() -> Int {
        locked {
            defer { bytesRead = 0 }
            return bytesRead
        }
    }

    func note(_ event: Event) { locked { log.append(event) } }

    /// Blocks all syncs until ``letSyncsGo()``.
    func holdSyncs() { locked { isHoldingSyncs = true } }

    func letSyncsGo() {
        locked {
            isHoldingSyncs = false
            condition.broadcast()
        }
    }

    /// Waits until a sync is blocked.
    func waitForHeldSync() {
        #expect(eventually { locked { waitingSyncs > 0 } }, "no sync began")
    }

    /// Blocks all reads of one file; `nil` lets them go.
    func holdReads(of path: String?) {
        locked {
            heldPath = path
            condition.broadcast()
        }
    }

    /// Each read that includes this byte fails.
    func failReads(of path: String, at offset: Int, code: Int32) { locked { badByte = (path, offset, code) } }

    /// Each link fails like one to another disk.
    func refuseLinks() { locked { hasLinks = false } }

    var heldReads: Int { locked { waitingReads } }

    /// The path of each open descriptor of a segment.
    var openSegments: [String] { locked { openFiles.map(\.path).filter { $0.hasSuffix(".segment") } } }

    func failSyncs(_ error: StorageError) { locked { failingSync = error } }

    func setOutOfSpace(_ isOut: Bool) { locked { isOutOfSpace = isOut } }

    /// Writes to control files fail for lack of space until this file is deleted.
    func setOutOfSpace(untilDeleted path: String) { locked { isOutOfSpaceUntilDeleted = path } }

    func setSpace(_ space: DiskSpace?) { locked { fakeSpace = space } }

    /// Runs `body` while no file changes, so that it can copy the state that a crash would leave. `synced` is the part
    /// of each file that survives any crash.
    func still<Result>(_ body: (_ synced: [String: Int]) throws -> Result) rethrows -> Result {
        condition.lock()
        defer { condition.unlock() }
        return try body(syncedBytes)
    }

    private func locked<Result>(_ body: () -> Result) -> Result {
        condition.lock()
        defer { condition.unlock() }
        return body()
    }

    private func changing<Result>(
        _ body: () throws(StorageError) -> Result
    ) throws(StorageError) -> Result {
        condition.lock()
        defer { condition.unlock() }
        return try body()
    }

    // MARK: FileSystem

    func names(in directory: String) throws(StorageError) -> [String] { try system.names(in: directory) }
    func exists(_ path: String) -> Bool { system.exists(path) }
    func makeDirectory(_ path: String) throws(StorageError) { try system.makeDirectory(path) }
    func size(of file: OpenFile) throws(StorageError) -> Int { try system.size(of: file) }

    func cache(_ file: OpenFile, _ range: Range<Int>) throws(StorageError) -> Bool { try system.cache(file, range) }

    func open(_ path: String, _ mode: OpenMode) throws(StorageError) -> OpenFile {
        try changing { () throws(StorageError) in openFiles.insert(try system.open(path, mode)).memberAfterInsert }
    }

    func close(_ file: OpenFile) {
        locked { _ = openFiles.remove(file) }
        system.close(file)
    }

    func read(_ file: OpenFile, at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(StorageError) -> Int
    {
        locked {
            waitingReads += 1
            while heldPath == file.path { condition.wait() }
            waitingReads -= 1
        }
        if let bad = locked({ badByte }), bad.path == file.path, (offset..<offset + buffer.count).contains(bad.offset) {
            throw .system(call: "pread", path: file.path, code: bad.code)
        }
        let count = try system.read(file, at: offset, into: buffer)
        locked { bytesRead += count }
        return count
    }

    func write(_ file: OpenFile, at offset: Int, _ bytes: UnsafeRawBufferPointer) throws(StorageError) {
        try changing { () throws(StorageError) in
            if isOutOfSpaceUntilDeleted != nil, file.path.hasSuffix(".new") { throw .noSpace(path: file.path) }
            if isOutOfSpace, file.path.hasSuffix(".segment") {
                // A full disk may still write a part.
                try system.write(file, at: offset, UnsafeRawBufferPointer(rebasing: bytes[..<(bytes.count / 2)]))
                throw .noSpace(path: file.path)
            }
            try system.write(file, at: offset, bytes)
            // This note is never synced, and nothing depends on its arrival.
            guard !file.path.hasSuffix("/log-lengths") else { return }
            lengths[file.path] = max(lengths[file.path] ?? 0, offset + bytes.count)
            log.append(.wrote(file.path, offset..<offset + bytes.count))
        }
    }

    func syncData(_ file: OpenFile) throws(StorageError) {
        try changing { () throws(StorageError) in
            let length = lengths[file.path] ?? 0
            waitingSyncs += 1
            while isHoldingSyncs { condition.wait() }
            waitingSyncs -= 1
            if let failingSync { throw failingSync }
            try system.syncData(file)
            syncedBytes[file.path] = length
            log.append(.synced(file.path))
        }
    }

    func syncDirectory(_ path: String) throws(StorageError) {
        try changing { () throws(StorageError) in
            try system.syncDirectory(path)
            log.append(.syncedDirectory)
        }
    }

    func truncate(_ file: OpenFile, to bytes: Int) throws(StorageError) {
        try changing { () throws(StorageError) in try system.truncate(file, to: bytes) }
    }

    func delete(_ path: String) throws(StorageError) {
        try changing { () throws(StorageError) in
            try system.delete(path)
            if isOutOfSpaceUntilDeleted == path { isOutOfSpaceUntilDeleted = nil }
            log.append(.deleted(path))
        }
    }

    func rename(_ path: String, to target: String) throws(StorageError) {
        try changing { () throws(StorageError) in try system.rename(path, to: target) }
    }

    func link(_ path: String, to target: String) throws(StorageError) {
        guard locked({ hasLinks }) else { throw .system(call: "link", path: path, code: EXDEV) }
        try changing { () throws(StorageError) in try system.link(path, to: target) }
    }

    func reserve(_ file: OpenFile, bytes: Int) throws(StorageError) { try system.reserve(file, bytes: bytes) }

    func space(at path: String) throws(StorageError) -> DiskSpace {
        if let space = locked({ fakeSpace }) { return space }
        return try system.space(at: path)
    }
}
