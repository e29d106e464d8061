import Logging
import RoostLog

/// Disk space reserved in a file of its own. It is released when the disk is full, so that accepted records can still
/// be written and cleaning can continue.
struct SpaceReserve {
    private let path: String
    private let bytes: Int
    private let files: any FileSystem
    private var isHeld: Bool

    init(directory: String, bytes: Int, files: any FileSystem) {
        path = directory + "/reserve"
        self.bytes = bytes
        self.files = files
        isHeld = files.exists(path)
    }

    /// Reserves the space if the disk has plenty. The log works without it, but cannot continue when the disk fills up.
    mutating func take(_ space: DiskSpace, _ logger: Logger) {
        guard !isHeld, space.freeBytes / 4 > bytes else { return }
        do throws(StorageError) {
            try files.withFile(path, .replace) { file throws(StorageError) in
                try files.reserve(file, bytes: bytes)
            }
            isHeld = true
        } catch {
            logger.debug("cannot reserve disk space", metadata: ["error": "\(error)"])
        }
    }

    /// Releases the space. Returns false when none is reserved.
    mutating func release() throws(StorageError) -> Bool {
        guard isHeld else { return false }
        isHeld = false
        try files.deleteIfPresent(path)
        return true
    }
}
