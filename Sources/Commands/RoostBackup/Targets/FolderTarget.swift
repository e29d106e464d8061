import Glibc
import RoostStorage

/// Backups in a folder. Only their owner can read the files.
public actor FolderTarget: BackupTarget {
    /// The folder's path.
    public nonisolated let description: String
    private let files = SystemFiles()
    private let part: TargetPart
    private var held: OpenFile?
    /// The folder at the first try for the lock. Pruning goes on if a full disk refuses that.
    private var claimed: stat?
    /// Whether the lock was left by a run that did not end.
    public private(set) var followsKilledRun: Bool = false
    private var nodeDirectory: String?

    /// Names a folder. The first backup creates it.
    public init(_ path: String, part: TargetPart = .backup) {
        self.part = part
        description = path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path
    }

    /// Names the data directory of a node, whose disk a backup must not fill. Throws if this folder is the node's.
    public func spare(_ directory: String?) throws {
        nodeDirectory = directory
        var own: stat = stat()
        guard let directory, stat(description, &own) == 0 else { return }
        for folder in ["", "/log", "/media"] where leads(directory + folder, to: own) {
            throw BackupError.target(description, reason: "it has the node's data. Name the folder for the backups")
        }
    }

    /// Whether the folder is on that disk; `nil` if that is not known.
    public var sharesDisk: Bool? {
        var (own, other) = (stat(), stat())
        guard let nodeDirectory, stat(nodeDirectory, &other) == 0, stat(description, &own) == 0 else { return nil }
        return own.st_dev == other.st_dev
    }

    /// The lengths of the files, by name.
    public func list() throws -> [String: Int] {
        var lengths: [String: Int] = [:]
        guard access(description, F_OK) == 0 || errno != ENOENT else {
            throw BackupError.noFolder(description)
        }
        for name in try explained({ try files.names(in: description) }) where name.hasPrefix(part.rawValue) {
            lengths[name] = try length(of: name)
        }
        return lengths
    }

    /// The length of a file; `nil` if it is missing.
    public func length(of name: String) throws -> Int? {
        var status = stat()
        if stat(path(name), &status) != 0, errno != ENOENT { throw failure(path(name), errno) }
        return status.st_mode & S_IFMT == S_IFREG ? Int(status.st_size) : nil
    }

    /// A part of a file; `nil` if the file is missing.
    public func read(_ name: String, _ range: Range<Int>) throws -> [UInt8]? {
        do {
            let file: OpenFile = try files.open(path(name), .read)
            defer { files.close(file) }
            return try [UInt8](unsafeUninitializedCapacity: range.count) { buffer, count in
                let room = UnsafeMutableRawBufferPointer(start: buffer.baseAddress, count: range.count)
                count = try files.read(file, at: range.lowerBound, into: room)
            }
        } catch StorageError.system(_, let path, let code) {
            guard code == ENOENT || code == EIO else { throw failure(path, code) }
            return code == ENOENT ? nil : []
        }
    }

    /// Syncs the bytes under another name, and then renames them.
    public func write(_ name: String, _ bytes: [UInt8]) throws {
        let unfinished: String = path("\(part.rawValue).unfinished")
        try requireSameDisk()
        // A new file, so that neither the mode nor the target of a leftover counts.
        unlink(unfinished)
        defer { unlink(unfinished) }
        try explained {
            if sharesDisk == true { try checkRoom(for: bytes.count) }
            let file: OpenFile = try files.open(unfinished, .create)
            defer { files.close(file) }
            try bytes.withUnsafeBytes { try files.write(file, at: 0, $0) }
            try files.syncData(file)
            // If the disk is swapped after this, there is nothing to rename.
            try requireSameDisk()
            try files.rename(unfinished, to: path(name))
            try files.syncDirectory(description)
        }
    }

    /// Deletes a file. It may be missing.
    public func delete(_ name: String) throws {
        try requireSameDisk()
        guard unlink(path(name)) == 0 || errno == ENOENT else { throw failure(path(name), errno) }
    }

    /// Locks a file, which the system lets go however the process ends.
    public func lock() throws {
        guard held == nil else { return }
        try requireSameDisk()
        try explained { try files.makeDirectory(description) }
        var folder: stat = stat()
        if stat(description, &folder) == 0 { claimed = folder }
        let name: String = path(part.lockPrefix)
        let existed: Bool = files.exists(name)
        let descriptor: Int32 = open(name, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else { throw failure(description, errno) }
        let code: Int32 = flock(descriptor, LOCK_EX | LOCK_NB) == 0 ? 0 : errno
        let file: OpenFile = OpenFile(descriptor: descriptor, path: name)
        // The last holder may have deleted the file since it was opened.
        guard code == 0, isInPlace(file) else {
            close(descriptor)
            throw code == 0 || code == EWOULDBLOCK ? BackupError.busy(lock: name) : failure(name, code)
        }
        held = file
        followsKilledRun = existed
    }

    /// Throws if the locked folder is no longer at its path.
    public func renewLock() async throws { try requireSameDisk() }

    /// Lets others write again.
    public func unlock() throws {
        claimed = nil
        guard let file = held.take() else { return }
        defer { files.close(file) }
        // While its disk was away, another process may have made a lock of this name.
        if isInPlace(file) { try delete(part.lockPrefix) }
    }

    private func isInPlace(_ file: OpenFile) -> Bool {
        var opened: stat = stat()
        return fstat(file.descriptor, &opened) == 0 && leads(file.path, to: opened)
    }

    private func leads(_ path: String, to known: stat) -> Bool {
        var named: stat = stat()
        return stat(path, &named) == 0 && (named.st_dev, named.st_ino) == (known.st_dev, known.st_ino)
    }

    /// Another disk at this path has files of the same names, which belong to other backups.
    private func requireSameDisk() throws {
        guard let claimed, !leads(description, to: claimed) else { return }
        throw BackupError.target(description, reason: "it is gone or replaced. Check that the disk is mounted")
    }

    /// By default, a node refuses files while less than a tenth of its disk is free. Backups that are tiny beside
    /// the free space make no difference to that.
    private func checkRoom(for bytes: Int) throws {
        let space: DiskSpace = try files.space(at: description)
        guard space.freeBytes - bytes < space.totalBytes / 10,
            try list().values.reduce(bytes, +) > space.freeBytes / 100
        else { return }
        throw BackupError.target(
            description,
            reason: "the node needs the space that is left on this disk. Use another disk, or roost backup prune")
    }

    private func path(_ name: String) -> String { "\(description)/\(name)" }

    private func explained<Result>(_ body: () throws -> Result) throws -> Result {
        do {
            return try body()
        } catch StorageError.system(_, _, let code) {
            throw failure(description, code)
        } catch StorageError.noSpace {
            throw failure(description, ENOSPC)
        }
    }

    private func failure(_ path: String, _ code: Int32) -> BackupError {
        let reason: String =
            switch code {
            case ENOSPC, EDQUOT:
                "no space is left on its disk. Earlier backups are unchanged. Free some space, or delete older ones: "
                    + "roost backup prune \(description) --keep N"
            case ENOTDIR: "it is not a folder. Name the folder of the backups"
            case EACCES: "permission denied. Run this command as root or as the owner"
            default: String(cString: strerror(code))
            }
        return .target(path, reason: reason)
    }
}
