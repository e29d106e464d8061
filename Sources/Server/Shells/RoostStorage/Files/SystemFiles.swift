import Glibc
import RoostCore

/// The machine's real file system.
public struct SystemFiles: FileSystem {
    /// Creates the value, which has no state.
    public init() {}

    /// Returns the names in a directory, sorted.
    public func names(in directory: String) throws(StorageError) -> [String] {
        guard let stream = opendir(directory) else { throw .last("opendir", directory) }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names.sorted()
    }

    /// Whether a file or directory exists at this path.
    public func exists(_ path: String) -> Bool {
        access(path, F_OK) == 0
    }

    /// Creates a directory and its parents. An existing directory is fine.
    public func makeDirectory(_ path: String) throws(StorageError) {
        if mkdir(path, 0o700) == 0 || errno == EEXIST { return }
        guard errno == ENOENT, let parent = parentDirectory(of: path), parent != path else {
            throw .last("mkdir", path)
        }
        try makeDirectory(parent)
        if mkdir(path, 0o700) != 0, errno != EEXIST { throw .last("mkdir", path) }
    }

    /// Opens a file.
    public func open(_ path: String, _ mode: OpenMode) throws(StorageError) -> OpenFile {
        let flags =
            switch mode {
            case .read: O_RDONLY
            case .update: O_RDWR
            case .create: O_RDWR | O_CREAT | O_EXCL
            case .replace: O_RDWR | O_CREAT | O_TRUNC
            }
        let descriptor = Glibc.open(path, flags | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw .last("open", path) }
        return OpenFile(descriptor: descriptor, path: path)
    }

    /// Closes a file.
    public func close(_ file: OpenFile) {
        _ = Glibc.close(file.descriptor)
    }

    /// Returns the length of a file in bytes.
    public func size(of file: OpenFile) throws(StorageError) -> Int {
        var status = stat()
        guard fstat(file.descriptor, &status) == 0 else { throw .last("fstat", file.path) }
        return Int(status.st_size)
    }

    /// Reads from `offset` until the buffer is full or the file ends. Returns the number of bytes.
    public func read(
        _ file: OpenFile, at offset: Int, into buffer: UnsafeMutableRawBufferPointer
    ) throws(StorageError) -> Int {
        var done = 0
        while done < buffer.count {
            let rest = UnsafeMutableRawBufferPointer(rebasing: buffer[done...])
            let count = pread(file.descriptor, rest.baseAddress, rest.count, offset + done)
            if count == 0 { break }
            if count < 0 {
                guard errno == EINTR else { throw .last("pread", file.path) }
                continue
            }
            done += count
        }
        return done
    }

    /// Reads a range into the system's cache, without copying it. Returns false if the file ends before.
    public func cache(_ file: OpenFile, _ range: Range<Int>) throws(StorageError) -> Bool {
        let sink = Glibc.open("/dev/null", O_WRONLY | O_CLOEXEC)
        guard sink >= 0 else { throw .last("open", "/dev/null") }
        defer { _ = Glibc.close(sink) }
        var offset = range.lowerBound
        while offset < range.upperBound {
            let count = sendfile(sink, file.descriptor, &offset, range.upperBound - offset)
            if count == 0 { return false }
            if count < 0, errno != EINTR { throw .last("sendfile", file.path) }
        }
        return true
    }

    /// Writes all of `bytes` at `offset`.
    public func write(_ file: OpenFile, at offset: Int, _ bytes: UnsafeRawBufferPointer) throws(StorageError) {
        var done = 0
        while done < bytes.count {
            let rest = UnsafeRawBufferPointer(rebasing: bytes[done...])
            let count = pwrite(file.descriptor, rest.baseAddress, rest.count, offset + done)
            if count < 0 {
                guard errno == EINTR else { throw .last("pwrite", file.path) }
                continue
            }
            done += count
        }
    }

    /// Syncs the file. Returns when its bytes and length are on stable storage.
    public func syncData(_ file: OpenFile) throws(StorageError) {
        guard fdatasync(file.descriptor) == 0 else { throw .last("fdatasync", file.path) }
    }

    /// Syncs a directory. Returns when its entries are on stable storage.
    public func syncDirectory(_ path: String) throws(StorageError) {
        let descriptor = Glibc.open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .last("open", path) }
        defer { _ = Glibc.close(descriptor) }
        guard fsync(descriptor) == 0 else { throw .last("fsync", path) }
    }

    /// Truncates a file.
    public func truncate(_ file: OpenFile, to bytes: Int) throws(StorageError) {
        guard ftruncate(file.descriptor, bytes) == 0 else { throw .last("ftruncate", file.path) }
    }

    /// Deletes a file.
    public func delete(_ path: String) throws(StorageError) {
        guard unlink(path) == 0 else { throw .last("unlink", path) }
    }

    /// Renames a file, and replaces an existing one at the target.
    public func rename(_ path: String, to target: String) throws(StorageError) {
        guard Glibc.rename(path, target) == 0 else { throw .last("rename", path) }
    }

    /// Gives a file a second name on the same file system.
    public func link(_ path: String, to target: String) throws(StorageError) {
        guard Glibc.link(path, target) == 0 else { throw .last("link", path) }
    }

    /// Allocates disk space for a file without writing it.
    public func reserve(_ file: OpenFile, bytes: Int) throws(StorageError) {
        let code = posix_fallocate(file.descriptor, 0, bytes)
        guard code == 0 else { throw .system(call: "posix_fallocate", path: file.path, code: code) }
    }

    /// Returns the free and total space of the file system that holds `path`.
    public func space(at path: String) throws(StorageError) -> DiskSpace {
        var status = statvfs()
        guard statvfs(path, &status) == 0 else { throw .last("statvfs", path) }
        let unit = Int(status.f_frsize)
        let hundredth = status.f_files / 100
        return DiskSpace(
            freeBytes: Int(clamping: status.f_bavail) * unit, totalBytes: Int(clamping: status.f_blocks) * unit,
            freeFilesPercent: hundredth > 0 ? Int(clamping: status.f_favail / hundredth) : 100)
    }
}

extension OpenFile {
    /// Drops the file from the system's cache, so that the next read asks the disk. Unwritten pages stay.
    func dropFromCache() {
        _ = posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
    }
}

/// Whether all users have some right to a file or folder.
func isPublic(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0 && status.st_mode & 0o007 != 0
}

/// Takes all rights from the group and from others. What belongs to another user stays as it is, and so does the target
/// of a symbolic link: an operator has set those up.
func makePrivate(_ path: String) {
    var status = stat()
    guard lstat(path, &status) == 0, status.st_mode & S_IFMT != S_IFLNK, status.st_uid == geteuid(),
        status.st_mode & 0o077 != 0
    else { return }
    // Some file systems have no modes, and the node must start there too.
    _ = chmod(path, status.st_mode & 0o7700)
}

/// The parent directory of a path; `nil` for a name without a directory.
func parentDirectory(of path: String) -> String? {
    guard let slash = path.lastIndex(of: "/") else { return nil }
    return slash == path.startIndex ? "/" : String(path[..<slash])
}
