import Glibc
import RoostCore
import RoostLog
import RoostServerCore

/// Why the disk or its data cannot be used.
public enum StorageError: Error, Equatable, Sendable {
    /// The system refused a call.
    case system(call: String, path: String, code: Int32)
    /// The file system has no room left.
    case noSpace(path: String)
    /// Another process has the data directory open. `process` is its id, if known.
    case directoryInUse(path: String, process: Int32?)
    /// The directory contains a node's data, but the identity file is missing.
    case identityMissing(path: String)
    /// The identity file does not match its checksum.
    case identityDamaged(path: String)
    /// A control file does not match its checksum.
    case controlFileDamaged(path: String)
    /// A control file is longer than allowed.
    case controlFileTooLong(path: String, bytes: Int, limit: Int)
    /// A part of the log is unusable.
    case log(SegmentName, LogError)
    /// A segment was written by another node.
    case foreignSegment(SegmentName, node: NodeID)
    /// Two files have the same segment number.
    case segmentTwice(number: UInt32)
    /// The log has no segment with this number.
    case noSuchSegment(number: UInt32)
    /// New keys lack this one, which segments of the running log need.
    case keyInUse(MasterKey.ID)
    /// The caller rejected a replayed record.
    case replayRefused(at: LogLocation, reason: String)

    /// Whether stored bytes are gone. A lack of descriptors, memory or rights may pass.
    var isLossOfBytes: Bool {
        switch self {
        // File systems report their own wrong checksums and structures with the last two.
        case .system(_, _, let code): [EIO, ENOENT, EBADMSG, EUCLEAN].contains(code)
        case .controlFileDamaged, .controlFileTooLong: true
        default: false
        }
    }

    /// The error of a failed system call, from `errno`. Call it right after the failure.
    static func last(_ call: String, _ path: String) -> StorageError {
        let code = errno
        return code == ENOSPC || code == EDQUOT ? .noSpace(path: path) : .system(call: call, path: path, code: code)
    }
}

/// Runs a read. Returns `nil` if the stored bytes are gone, and throws any other error.
func unlessLost<Value>(_ read: () throws(StorageError) -> Value?) throws(StorageError) -> Value? {
    do throws(StorageError) {
        return try read()
    } catch {
        guard error.isLossOfBytes else { throw error }
        return nil
    }
}

extension StorageError: CustomStringConvertible {
    private static let remedy = """
        restore the file, or replace this node with one that has an empty data directory. If it is the only node, move \
        the directory aside, start the node, and bring back a backup with roost restore
        """

    /// The error message for people.
    public var description: String {
        switch self {
        case .system(let call, let path, let code): "\(call) \(path): \(String(cString: strerror(code)))"
        case .noSpace(let path): "no space left for \(path): free some disk space"
        case .directoryInUse(let path, let process):
            "\(path) is in use by \(process.map { "process \($0)" } ?? "another process"): stop it first"
        case .identityMissing(let path):
            "\(path) is missing, but the directory contains data: \(StorageError.remedy)"
        case .identityDamaged(let path):
            "\(path) is damaged: \(StorageError.remedy)"
        case .controlFileDamaged(let path) where path.hasSuffix("/ring"):
            """
            \(path) is damaged: restore the file, or replace this node with one that has an empty data directory. If \
            it is the only node, delete ring and ring.copy, start it, and follow roost status
            """
        case .controlFileDamaged(let path): "\(path) is damaged: \(StorageError.remedy)"
        case .controlFileTooLong(let path, let bytes, let limit):
            "\(path) has \(bytes) bytes, more than \(limit), so it is damaged: \(StorageError.remedy)"
        case .log(let name, .keyMissing(let id)):
            "\(name) of the log is encrypted with key \(id): use --data-key with a file that contains this key"
        case .log(let name, .keyWrong(let id)):
            """
            key \(id) does not decrypt \(name) of the log: use --data-key with the original key of this id. If it is \
            the original, the segment was altered: replace this node with one that has an empty data directory
            """
        case .keyInUse(let id):
            "the log still needs key \(id): put it back into the file, or the node cannot start again"
        case .log(let name, let error): "\(name): \(error)"
        case .foreignSegment(let name, let node):
            "\(name) was written by node \(node): move it back to that node's data directory"
        case .segmentTwice(let number): "segment \(number) has two files: move the copy out of the data directory"
        case .noSuchSegment(let number): "segment \(number) does not exist"
        case .replayRefused(let location, let reason):
            "the record at \(location.segment)/\(location.blockOffset)/\(location.index) cannot be used: \(reason)"
        }
    }
}
