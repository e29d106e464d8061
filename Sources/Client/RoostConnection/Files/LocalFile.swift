import Foundation
import RoostFiles

/// An open file of this machine. All calls block.
final class LocalFile: Sendable {
    let path: String
    let descriptor: Int32

    /// Opens an ordinary file. `flags` are those of `open(2)`.
    convenience init(_ path: String, _ flags: Int32) throws(TransferFailure) {
        try self.init(bytes: Array(path.utf8), flags)
    }

    /// The same for a path that need not be UTF-8.
    init(bytes: [UInt8], _ flags: Int32) throws(TransferFailure) {
        let path = String(decoding: bytes, as: UTF8.self)
        let terminated: [CChar] = bytes.map { CChar(truncatingIfNeeded: $0) } + [0]
        // A pipe must not block here.
        let descriptor = Foundation.open(terminated, flags | O_CLOEXEC | O_NONBLOCK, 0o600)
        guard descriptor >= 0 else { throw .system(path) }
        self.path = path
        self.descriptor = descriptor
        guard try status().st_mode & S_IFMT == S_IFREG else { throw .notAFile(path: path) }
    }

    deinit {
        Foundation.close(descriptor)
    }

    func size() throws(TransferFailure) -> Int {
        Int(try status().st_size)
    }

    /// Reads these bytes, or fewer if the file ends before.
    func read(_ range: Range<Int>) throws(TransferFailure) -> [UInt8] {
        var hasFailed = false
        let bytes = [UInt8](unsafeUninitializedCapacity: range.count) { buffer, count in
            while count < range.count {
                let place = buffer.baseAddress.map { $0 + count }
                let done = pread(descriptor, place, range.count - count, off_t(range.lowerBound + count))
                hasFailed = done < 0
                guard done > 0 else { break }
                count += done
            }
        }
        guard !hasFailed else { throw .system(path) }
        return bytes
    }

    /// The id that the nodes would give these bytes.
    func id(ofFirst size: Int) throws(TransferFailure) -> FileID {
        var hasher = FileHasher()
        for start in stride(from: 0, to: size, by: FileID.partBytes) {
            hasher.update(try read(start..<min(start + FileID.partBytes, size)))
        }
        return hasher.id()
    }

    func write(_ bytes: [UInt8], at offset: Int) throws(TransferFailure) {
        var count = 0
        while count < bytes.count {
            let done = bytes.withUnsafeBytes {
                pwrite(descriptor, $0.baseAddress.map { $0 + count }, bytes.count - count, off_t(offset + count))
            }
            guard done > 0 else { throw .system(path) }
            count += done
        }
    }

    func sync() throws(TransferFailure) {
        guard fsync(descriptor) == 0 else { throw .system(path) }
    }

    private func status() throws(TransferFailure) -> stat {
        var status = stat()
        guard fstat(descriptor, &status) == 0 else { throw .system(path) }
        return status
    }
}

extension TransferFailure {
    /// The failure of the last system call.
    static func system(_ path: String) -> TransferFailure {
        .local(path: path, reason: String(cString: strerror(errno)))
    }
}
