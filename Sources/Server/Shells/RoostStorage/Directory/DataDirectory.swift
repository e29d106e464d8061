import Logging
import RoostCore
import RoostLog
import Synchronization

/// A node's data directory: its identity, boot counter, control files and log. Only one process can have it open.
public final class DataDirectory: Sendable {
    /// The directory's path.
    public let path: String
    /// The node that owns the data.
    public let nodeID: NodeID
    /// The number of times that the directory was opened, including this one.
    public let boot: BootCounter
    /// Times all reads of the directory's files, for ``LogService/diskWait``.
    public let diskWatch = DiskWatch()
    let files: any FileSystem
    private let controlFiles: ControlFiles
    private let lock: Mutex<DirectoryLock?>
    private let isStartRecorded = Mutex(false)

    private static let identityName = ControlFiles.identityName
    private static let lockName = "lock"

    /// The directory of the log's segments.
    var logPath: String { DataDirectory.logPath(in: path) }

    static func logPath(in path: String) -> String { path + "/log" }

    /// Creates the log's folder if it is missing, but never the data directory: its disk may be gone.
    static func makeLogFolder(in path: String, _ files: any FileSystem) throws(StorageError) {
        guard !files.exists(logPath(in: path)), files.exists(path) else { return }
        try files.makeDirectory(logPath(in: path))
        try files.syncDirectory(path)
    }

    /// Disk space reserved for a start on a full disk. A start writes the boot counter, a segment header and some
    /// control files; the rest is for acknowledgements, with which readers free space.
    static let startReserveBytes = 16 * 1024 * 1024

    /// Opens a directory, creates it if necessary, and durably increments its boot counter. On a full disk, it releases
    /// the space reserved for this.
    ///
    /// A new identity is created only in an empty directory: a directory with data but no readable identity is refused.
    /// - Throws: ``StorageError/directoryInUse(path:process:)``, ``StorageError/identityMissing(path:)``,
    ///   ``StorageError/identityDamaged(path:)``, or the system's error.
    /// - Returns: the open directory.
    public static func open(
        _ path: String, files: any FileSystem = SystemFiles()
    ) throws(StorageError) -> DataDirectory {
        let directory = try inspect(path, files: files)
        try directory.recordStart()
        return directory
    }

    /// Like ``open(_:files:)``, but an existing directory gets its new boot counter only when its log has been read. So
    /// a start that is refused leaves the data as it is. The node must not keep a link before the log is open.
    public static func inspect(
        _ path: String, files: any FileSystem = SystemFiles()
    ) throws(StorageError) -> DataDirectory {
        let directory = try usingReserve(of: path, files) { () throws(StorageError) in
            let isNew = !files.exists(path)
            try files.makeDirectory(path)
            if isNew { try files.syncDirectory(parentDirectory(of: path) ?? ".") }
            let lock = try DirectoryLock.take(path: path + "/" + lockName, directory: path)
            let (id, boots) = try identity(ControlFilePair(directory: path, name: identityName, files: files))
            return DataDirectory(path: path, nodeID: id, boot: boots.next, files: files, lock: lock)
        }
        // A new identity must be stored before any other file.
        if directory.boot == 1 { try directory.recordStart() }
        return directory
    }

    /// Heals the control files and stores the boot counter, once, and closes the directory to other users.
    func recordStart(_ logger: Logger? = nil) throws(StorageError) {
        guard !isStartRecorded.withLock({ $0 }) else { return }
        var writer = ByteWriter()
        writer.write(nodeID)
        writer.writeFixed(boot.rawValue)
        try DataDirectory.usingReserve(of: path, files) { () throws(StorageError) in
            // Release 0.7 deletes files without their rows. Once the identity is healed, nothing shows that it ran.
            if try controlFiles.areCopiesOutdated() { try files.deleteIfPresent(FileList.path(in: path)) }
            try controlFiles.heal(logger)
            try controlFiles.write(DataDirectory.identityName, writer.bytes)
        }
        isStartRecorded.withLock { $0 = true }
        // No release has opened a folder to everybody. An operator has, and may keep other things in it.
        for folder in isPublic(path) ? [logPath] : [path, logPath] where files.exists(folder) {
            makePrivate(folder + "/.")
            for name in try files.names(in: folder) { makePrivate(folder + "/" + name) }
        }
    }

    /// Reads the control files from the disk, and writes those again that are damaged, missing or older.
    func healControlFiles(_ logger: Logger) throws(StorageError) {
        try controlFiles.heal(logger)
    }

    private static func usingReserve<Value>(
        of path: String, _ files: any FileSystem, _ body: () throws(StorageError) -> Value
    ) throws(StorageError) -> Value {
        do throws(StorageError) {
            return try body()
        } catch .noSpace(let file) {
            var reserve = SpaceReserve(directory: path, bytes: startReserveBytes, files: files)
            guard try reserve.release() else { throw .noSpace(path: file) }
            return try body()
        }
    }

    private init(
        path: String, nodeID: NodeID, boot: BootCounter, files: any FileSystem, lock: DirectoryLock
    ) {
        self.path = path
        self.nodeID = nodeID
        self.boot = boot
        self.files = TimedFiles(base: files, watch: diskWatch)
        controlFiles = ControlFiles(directory: path, files: self.files)
        self.lock = Mutex(lock)
    }

    private static func identity(_ pair: ControlFilePair) throws(StorageError) -> (NodeID, boots: BootCounter) {
        let file: ControlFile = pair.first
        let content: [UInt8]?
        do throws(StorageError) {
            content = try pair.read()
        } catch .controlFileDamaged {
            throw .identityDamaged(path: file.path)
        }
        guard let content else {
            // A crash during the very first open leaves a temporary identity file.
            let others = try file.files.names(in: file.directory).filter { $0 != lockName && $0 != "identity.new" }
            guard others.isEmpty else { throw .identityMissing(path: file.path) }
            var random = SystemRandomNumberGenerator()
            return (NodeID.random(using: &random), 0)
        }
        do throws(ByteReaderError) {
            var reader = ByteReader(content)
            let id = try reader.readUniqueID()
            let boots = BootCounter(clamping: try reader.readUInt64())
            try reader.finish()
            // Gossip has only 32 bits for the counter.
            guard boots < .highest else { throw .invalidValue(field: "boot counter") }
            return (id, boots)
        } catch {
            throw .identityDamaged(path: file.path)
        }
    }

    /// Reads a control file or its copy, whichever is whole and newer; `nil` when it was never written.
    /// - Throws: ``StorageError/controlFileDamaged(path:)``, or the system's error.
    /// - Parameter name: the file's name, without a slash.
    /// - Returns: the bytes last written.
    public func read(_ name: String) throws(StorageError) -> [UInt8]? {
        try controlFiles.read(checked(name))
    }

    /// Reads a control file of a directory that need not be open; `nil` when it was never written.
    public static func read(_ name: String, in path: String) throws(StorageError) -> [UInt8]? {
        try ControlFiles(directory: path, files: SystemFiles()).read(name)
    }

    /// Replaces a control file. Returns when the bytes are on stable storage. After a crash, the file has the old or
    /// the new bytes.
    public func write(_ name: String, _ content: [UInt8]) throws(StorageError) {
        try controlFiles.write(checked(name), content)
    }

    /// Whether the file is gone without which the node cannot start again.
    var lacksIdentity: Bool { !files.exists("\(path)/\(DataDirectory.identityName)") }

    /// Releases the directory for other processes.
    public func close() {
        lock.withLock { $0 = nil }
    }

    private func checked(_ name: String) -> String {
        precondition(
            !name.contains("/") && name != DataDirectory.identityName && name != DataDirectory.lockName,
            "'\(name)' is not a valid control file name")
        return name
    }
}
