import Glibc

/// Plain text files in the directory, for people and other programs.
extension DataDirectory {
    private static let textBytesMax = 4096

    /// Reads a text file; `nil` when it does not exist.
    /// - Parameter name: the file's name, without a slash.
    /// - Throws: ``StorageError/system(call:path:code:)``.
    /// - Returns: the text, at most 4 KiB of it.
    public func readText(_ name: String) throws(StorageError) -> String? {
        let path = "\(path)/\(name)"
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            guard errno == ENOENT else { throw .last("open", path) }
            return nil
        }
        defer { _ = Glibc.close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: DataDirectory.textBytesMax)
        let count = pread(descriptor, &bytes, bytes.count, 0)
        guard count >= 0 else { throw .last("read", path) }
        return String(decoding: bytes[..<count], as: UTF8.self)
    }

    /// Writes a text file that only the node's own user and root may access. An existing file is overwritten in place,
    /// so that this works even on a full disk.
    public func writeText(_ name: String, _ text: String) throws(StorageError) {
        let path = "\(path)/\(name)"
        let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else { throw .last("open", path) }
        defer { _ = Glibc.close(descriptor) }
        let bytes = Array(text.utf8)
        guard pwrite(descriptor, bytes, bytes.count, 0) == bytes.count, ftruncate(descriptor, bytes.count) == 0 else {
            throw .last("write", path)
        }
    }
}
