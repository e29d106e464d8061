import Foundation

/// Keeps a second client out of a directory: two would use the same keys and numbers for different messages.
final class DirectoryLock {
    private let file: Int32

    init(_ directory: URL) throws {
        file = try openPrivateFile(directory.appendingPathComponent("lock"))
        guard flock(file, LOCK_EX | LOCK_NB) == 0 else {
            throw RoostClient.Failure.directoryInUse(path: directory.path)
        }
    }

    deinit {
        // A child process shares the lock between its fork and its exec, so closing is not enough.
        flock(file, LOCK_UN)
        close(file)
    }
}

/// Opens a file that only its owner can read, and creates it if it is missing.
func openPrivateFile(_ url: URL, flags: Int32 = 0) throws -> Int32 {
    let file = open(url.path, O_CREAT | O_RDWR | O_CLOEXEC | flags, 0o600)
    guard file >= 0 else {
        throw RoostClient.Failure.storage(reason: "cannot write \(url.path): \(String(cString: strerror(errno)))")
    }
    fchmod(file, 0o600)
    return file
}
