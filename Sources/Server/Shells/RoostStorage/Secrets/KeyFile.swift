import Glibc
import RoostCore

/// An operator's file with keys or certificates. Calls wait for the disk: never make them on an event loop.
public struct KeyFile: Equatable, Sendable {
    /// Why a file cannot be used. The text contains nothing of the file's contents.
    public struct Failure: Error, Equatable, Sendable, CustomStringConvertible {
        /// The error for the operator.
        public let description: String
    }

    /// A bundle of all public certificate authorities has a quarter of this.
    private static let bytesMax = 1024 * 1024

    /// The file's path.
    public let path: String

    /// Names a file, which need not exist.
    public init(_ path: String) {
        self.path = path
    }

    /// The path for messages. It hides a secret that somebody has given in place of its file.
    public var shownPath: String {
        let isRandom = path.count >= 32 && !path.contains { "/.".contains($0) }
        let isSecret =
            isRandom || path.contains(where: \.isNewline) || ["whsec_", "-----", "{"].contains { path.hasPrefix($0) }
        return isSecret && access(path, F_OK) != 0 ? "(a secret in place of a file's path)" : path
    }

    /// An error about this file.
    public func failure(_ reason: String) -> Failure {
        Failure(description: "cannot use \(shownPath): \(reason)")
    }

    /// Why the file cannot keep a secret, with advice; `nil` if it can, or if it is missing.
    ///
    /// A group may read a file that belongs to root, because systemd and Kubernetes pass secrets on in that way.
    public var exposure: String? {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & (status.st_uid == 0 ? 0o037 : 0o077) != 0 else { return nil }
        // Kubernetes links each file of a secret through this directory.
        let isMounted =
            access("\(parentDirectory(of: path) ?? ".")/..data", F_OK) == 0 || access(path, W_OK) != 0 && errno == EROFS
        return "other users have access to it. Run: chmod \(status.st_uid == 0 && geteuid() != 0 ? 640 : 600) \(path)"
            + (isMounted ? ". In Kubernetes, give the secret's volume defaultMode: 0440, and the pod an fsGroup" : "")
    }

    /// Reads the file as UTF-8 without byte order marks. A secret file is refused if other users have access to it.
    public func read(isSecret: Bool) throws(Failure) -> [UInt8] {
        var status = stat()
        guard stat(path, &status) == 0 else { throw failure(String(cString: strerror(errno))) }
        guard status.st_mode & S_IFMT == S_IFREG, status.st_size <= KeyFile.bytesMax else {
            throw failure("it is not a regular file of at most 1 MiB")
        }
        if isSecret, let exposure { throw failure(exposure) }
        let files = SystemFiles()
        do {
            let bytes = try files.withFile(path, .read) { file throws(StorageError) in try files.contents(of: file) }
            return SavedText.utf8(bytes)
        } catch {
            throw failure("\(error)")
        }
    }

    /// Reads the file's lines, without empty ones and without spaces at their ends.
    public func text(isSecret: Bool) throws(Failure) -> String {
        let lines = String(decoding: try read(isSecret: isSecret), as: UTF8.self).split(whereSeparator: \.isNewline)
        return lines.compactMap { line -> Substring? in
            line.lastIndex { !$0.isWhitespace }.map { line[...$0].drop(while: \.isWhitespace) }
        }.joined(separator: "\n")
    }

    /// Reads the file as a keyring.
    public func keyring() throws(Failure) -> Keyring {
        let bytes = try read(isSecret: true)
        do {
            return try Keyring(decoding: bytes)
        } catch {
            throw failure("\(error)")
        }
    }

    /// Writes a new file that only its owner can read. Never replaces a file.
    public func create(_ keyring: Keyring) throws(Failure) {
        guard !SystemFiles().exists(path) else {
            throw failure("it exists already. To replace its key, begin with: roost key add \(path)")
        }
        try write(keyring, to: path) { temporary throws(StorageError) in
            guard link(temporary.path, path) == 0 else { throw .last("link", path) }
        }
    }

    /// Replaces the file's keys in one step, and keeps its owner and mode.
    public func replace(with keyring: Keyring) throws(Failure) {
        guard let resolved = realpath(path, nil) else { throw failure(String(cString: strerror(errno))) }
        defer { free(resolved) }
        let target = String(cString: resolved)
        try write(keyring, to: target) { temporary throws(StorageError) in
            var old = stat()
            guard stat(target, &old) == 0, fchown(temporary.descriptor, old.st_uid, old.st_gid) == 0,
                fchmod(temporary.descriptor, old.st_mode & 0o777) == 0
            else { throw .last("chown", temporary.path) }
            try SystemFiles().rename(temporary.path, to: target)
        }
    }

    /// Syncs the keys in a temporary file beside `target`, which `publish` gives its final name.
    private func write(
        _ keyring: Keyring, to target: String, publish: (OpenFile) throws(StorageError) -> Void
    ) throws(Failure) {
        let files = SystemFiles()
        let name = "\(target).\(getpid()).new"
        let temporary = OpenFile(descriptor: open(name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600), path: name)
        guard temporary.descriptor >= 0 else { throw failure(String(cString: strerror(errno))) }
        defer {
            files.close(temporary)
            unlink(name)
        }
        do throws(StorageError) {
            try files.write(temporary, at: 0, keyring.encode())
            try files.syncData(temporary)
            try publish(temporary)
            try files.syncDirectory(parentDirectory(of: target) ?? ".")
        } catch {
            throw failure("\(error)")
        }
    }
}
