import Glibc
import RoostCore

/// The file system calls of the storage code, so that tests can observe their order and inject failures.
public protocol FileSystem: Sendable {
    /// Returns the names in a directory, sorted.
    func names(in directory: String) throws(StorageError) -> [String]
    /// Whether a file or directory exists at this path.
    func exists(_ path: String) -> Bool
    /// Creates a directory and its parents. An existing directory is fine.
    func makeDirectory(_ path: String) throws(StorageError)
    /// Opens a file.
    func open(_ path: String, _ mode: OpenMode) throws(StorageError) -> OpenFile
    /// Closes a file.
    func close(_ file: OpenFile)
    /// Returns the length of a file in bytes.
    func size(of file: OpenFile) throws(StorageError) -> Int
    /// Reads from `offset` until the buffer is full or the file ends. Returns the number of bytes.
    func read(_ file: OpenFile, at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(StorageError) -> Int
    /// Reads a range into the system's cache, without copying it. Returns false if the file ends before.
    func cache(_ file: OpenFile, _ range: Range<Int>) throws(StorageError) -> Bool
    /// Writes all of `bytes` at `offset`.
    func write(_ file: OpenFile, at offset: Int, _ bytes: UnsafeRawBufferPointer) throws(StorageError)
    /// Syncs the file. Returns when its bytes and length are on stable storage.
    func syncData(_ file: OpenFile) throws(StorageError)
    /// Syncs a directory. Returns when its entries are on stable storage.
    func syncDirectory(_ path: String) throws(StorageError)
    /// Truncates a file.
    func truncate(_ file: OpenFile, to bytes: Int) throws(StorageError)
    /// Deletes a file.
    func delete(_ path: String) throws(StorageError)
    /// Renames a file, and replaces an existing one at the target.
    func rename(_ path: String, to target: String) throws(StorageError)
    /// Gives a file a second name on the same file system.
    func link(_ path: String, to target: String) throws(StorageError)
    /// Allocates disk space for a file without writing it.
    func reserve(_ file: OpenFile, bytes: Int) throws(StorageError)
    /// Returns the free and total space of the file system that holds `path`.
    func space(at path: String) throws(StorageError) -> DiskSpace
}

/// The mode in which a file is opened.
public enum OpenMode: Sendable {
    /// Read only.
    case read
    /// Read and write an existing file.
    case update
    /// Read and write a new file; fails if the file exists.
    case create
    /// Read and write; an existing file is emptied.
    case replace
}

/// An open file.
public struct OpenFile: Hashable, Sendable {
    /// The system's file descriptor.
    public let descriptor: Int32
    /// The path that the file was opened with.
    public let path: String

    /// Wraps a file descriptor from the system.
    public init(descriptor: Int32, path: String) {
        self.descriptor = descriptor
        self.path = path
    }
}

/// The free and total space of a file system.
public struct DiskSpace: Equatable, Sendable {
    /// Free bytes that an unprivileged process may use.
    public var freeBytes: Int
    /// The size of the file system in bytes.
    public var totalBytes: Int
    /// How many more files fit, in percent of all that the file system can hold; 100 if it has no such limit.
    public var freeFilesPercent: Int

    /// Creates a value.
    public init(freeBytes: Int, totalBytes: Int, freeFilesPercent: Int = 100) {
        self.freeBytes = freeBytes
        self.totalBytes = totalBytes
        self.freeFilesPercent = freeFilesPercent
    }
}

extension FileSystem {
    /// Reads a whole file.
    func contents(of file: OpenFile) throws(StorageError) -> [UInt8] {
        try read(file, in: 0..<(try size(of: file)))
    }

    /// Reads a range of a file. The result is shorter if the file ends before.
    func read(_ file: OpenFile, in range: Range<Int>) throws(StorageError) -> [UInt8] {
        var failure: StorageError?
        let bytes = [UInt8](unsafeUninitializedCapacity: range.count) { buffer, count in
            do throws(StorageError) {
                let target = UnsafeMutableRawBufferPointer(start: buffer.baseAddress, count: range.count)
                count = try read(file, at: range.lowerBound, into: target)
            } catch {
                failure = error
                count = 0
            }
        }
        if let failure { throw failure }
        return bytes
    }

    /// Reads a small file; `nil` if it is missing, or the disk has lost its bytes.
    func contentsUnlessLost(at path: String) throws(StorageError) -> [UInt8]? {
        try unlessLost { () throws(StorageError) in
            try withFile(path, .read) { file throws(StorageError) in
                try read(file, in: 0..<min(try size(of: file), ControlFile.bytesMax))
            }
        }
    }

    func write(_ file: OpenFile, at offset: Int, _ bytes: [UInt8]) throws(StorageError) {
        try bytes.withUnsafeBufferPointer { bytes throws(StorageError) in
            try write(file, at: offset, UnsafeRawBufferPointer(bytes))
        }
    }

    /// Deletes a file, unless somebody else has.
    func deleteIfPresent(_ path: String) throws(StorageError) {
        do throws(StorageError) {
            try delete(path)
        } catch .system(_, _, ENOENT) {
            return
        }
    }

    /// Opens a file, runs `body` and closes the file again.
    func withFile<Result>(
        _ path: String, _ mode: OpenMode, _ body: (OpenFile) throws(StorageError) -> Result
    ) throws(StorageError) -> Result {
        let file = try open(path, mode)
        defer { close(file) }
        return try body(file)
    }
}
